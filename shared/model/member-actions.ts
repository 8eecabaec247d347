import type { FlowInfo, RecipeInfo } from './recipe.ts';

/**
 * The flows that add and remove nodes in the `then:` list of a lab file. The command line has `member add` and
 * `member remove` for this, and the app has buttons.
 */
export const memberFlows = {
  add: {
    id: 'add-member',
    title: 'Add a node',
    help: "Adds a node with the next free name, with the product's own commands.",
    group: 'Members',
    on: 'lab',
    parameters: [],
  },
  remove: {
    id: 'remove-member',
    title: 'Remove a node',
    help: "Removes a node from the cluster with the product's own commands, and deletes it with its data.",
    group: 'Members',
    on: 'node',
    parameters: [
      {
        key: 'force',
        title: 'Force',
        help: 'Remove the node even if it does not respond, or has writes that no other node has.',
        type: 'boolean',
        default: false,
      },
    ],
    loses: 'The node and its data are deleted.',
  },
} as const satisfies Readonly<Record<string, FlowInfo>>;

/** The flows that a lab file can run after a deploy: those that add and remove nodes, and the flows of the recipe. */
export const flowsToFollow = ({ canResize, flows }: Pick<RecipeInfo, 'canResize' | 'flows'>): readonly FlowInfo[] =>
  canResize ? [memberFlows.add, memberFlows.remove, ...flows] : flows;
