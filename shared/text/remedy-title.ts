import { formatActionTitleWithNode, formatBringBackTitle } from './action-title.ts';
import { nodeVerbs } from './node-verbs.ts';
import type { ActionInfo } from '../model/recipe.ts';
import type { Remedy } from '../verdict/remedy.ts';
import { formatList } from './sentences.ts';

/**
 * Whether the user has to confirm a remedy, in a dialog or by pressing Enter after a typed command. A remedy that only
 * brings something back needs no confirmation, unless it has a caution.
 * @param actions the actions of the lab's recipe
 */
export function needsConfirmation(remedy: Remedy, actions: readonly ActionInfo[]): boolean {
  if (remedy.do === 'action') return !canRunWithoutDialog(remedy, actions);
  if ('nodes' in remedy) return remedy.caution !== undefined || remedy.do === 'restart' || remedy.do === 'kill';
  if (remedy.do === 'snapshots') return remedy.remove !== undefined;
  return remedy.do !== 'heal' && remedy.do !== 'finish';
}

/**
 * Whether an action runs without opening its dialog. All of these must hold:
 * - The remedy brings back an old primary in a new role.
 * - The remedy has no settings.
 * - The action has a `force` parameter. Such an action refuses to erase writes unless forced, so running it is safe.
 */
export const canRunWithoutDialog = (
  { action, backAs: newRole, settings }: Extract<Remedy, { do: 'action' }>,
  actions: readonly ActionInfo[],
): boolean =>
  newRole !== undefined &&
  settings === undefined &&
  actions.some(({ id, parameters }) => id === action && parameters.some(({ key }) => key === 'force'));

/**
 * Returns the title of a remedy's button, e.g. `Start node-1` or `Promote node-2…`. An ellipsis means that a dialog
 * follows.
 * @param actions the actions of the lab's recipe
 */
export function formatRemedyTitle(remedy: Remedy, actions: readonly ActionInfo[]): string {
  switch (remedy.do) {
    case 'action': {
      const action = actions.find(({ id }) => id === remedy.action) ?? { title: remedy.action };
      const isForced = String(remedy.settings?.['force']) === 'true';
      const { node = null, backAs: newRole } = remedy;
      const bringsBackOldPrimary = node !== null && newRole !== undefined;
      const title = bringsBackOldPrimary
        ? formatBringBackTitle(node, newRole)
        : formatActionTitleWithNode(action, node);
      return `${title}${isForced ? ' by force' : ''}${canRunWithoutDialog(remedy, actions) ? '' : '…'}`;
    }
    case 'type':
      return `Type ${remedy.command}`;
    case 'finish':
      if (remedy.form) return 'Run all remaining';
      return remedy.from === undefined ? 'Finish lab' : `Finish from action ${remedy.from}`;
    case 'add-member':
      return 'Add node…';
    case 'heal':
      return remedy.of === 'disks' ? 'Heal disks' : `Heal links${remedy.caution === undefined ? '' : '…'}`;
    case 'remove-member':
      return `Remove ${remedy.node}${remedy.force === true ? ' by force' : ''}…`;
    case 'replace-member':
      return `Replace ${remedy.node}${remedy.force === true ? ' by force' : ''}…`;
    case 'snapshots':
      return 'Snapshots…';
    default: {
      const { nodes } = remedy;
      const nodesText = nodes.length > 2 ? `${nodes.length} nodes` : formatList(nodes);
      return `${nodeVerbs[remedy.do]} ${nodesText}${needsConfirmation(remedy, actions) ? '…' : ''}`;
    }
  }
}
