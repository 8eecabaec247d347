import type { ActionInfo, RecipeInfo } from './recipe.ts';

/**
 * The actions that add and remove nodes in the `then:` list of a lab file. The command line has `member add` and
 * `member remove` for this, and the app has buttons.
 */
export const memberActions = {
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
} as const satisfies Readonly<Record<string, ActionInfo>>;

/**
 * Lists the actions that a lab file can run after a deploy: those that add and remove nodes, and the actions of the
 * recipe.
 */
export const listLabFileActions = ({
  canResize,
  actions,
}: Pick<RecipeInfo, 'canResize' | 'actions'>): readonly ActionInfo[] =>
  canResize ? [memberActions.add, memberActions.remove, ...actions] : actions;
