import type { ActionInfo, RecipeInfo } from './recipe.ts';
import type { NextAction } from './request.ts';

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
    parameters: [
      {
        key: 'zone',
        title: 'Zone',
        help: 'An existing zone, or a new one. By default, a lab that was deployed with zones chooses one of them.',
        type: 'text',
        default: '',
        max: 63,
      },
    ],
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

/** Returns the zone that an `add-member` action names, as a field of the call `member.add`. */
export const pickRequestedZone = ({ zone }: NextAction['with'] = {}): { readonly zone?: string } =>
  zone === undefined || zone === '' ? {} : { zone: String(zone) };
