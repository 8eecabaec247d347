import type { ActionInfo } from '../model/recipe.ts';
import { plural } from '../text/sentences.ts';
import { getTally } from '../verdict/quorum.ts';
import type { Remedy } from '../verdict/remedy.ts';
import type { VerdictInput } from '../verdict/verdict-types.ts';

/** Says in a sentence what a safe repair will do. Null for a command to type, which is shown instead. */
export function describeRepairEffect(lab: VerdictInput, remedy: Remedy, actions: readonly ActionInfo[]): string | null {
  switch (remedy.do) {
    case 'start':
    case 'resume':
    case 'reconnect':
      return describeReturn(lab, remedy.nodes);
    case 'restart':
      return 'All programs start again, and the data is kept.';
    case 'kill':
      return 'All programs end at once, and the data is kept.';
    case 'heal':
      return remedy.of === 'disks' ? 'The disks will work normally again.' : 'All links will work normally again.';
    case 'replace-member':
      return 'An empty node takes its place, and copies the data from the others.';
    case 'remove-member':
      return 'The cluster no longer counts it, and its data is deleted.';
    case 'add-member':
      return 'A new node joins the cluster.';
    case 'finish':
      if (remedy.form) return 'Quorate runs the remaining steps of forming the cluster.';
      return 'Quorate completes what was interrupted.';
    case 'action':
      return actions.find(({ id }) => id === remedy.action)?.help.split(/(?<=\.) (?=[A-Z])/)[0] ?? null;
    default:
      return null;
  }
}

function describeReturn({ databases }: VerdictInput, nodes: readonly string[]): string {
  const choose = (one: string, many: string) => plural(nodes.length, one, many);
  const tallies = databases
    .map((one) => getTally(one))
    .filter(({ members }) => members.some((node) => nodes.includes(node)));
  if (tallies.length > 0 && tallies.every(({ state, leader }) => state === 'quorum' && !nodes.includes(leader ?? '')))
    return choose('It rejoins the cluster and catches up.', 'They rejoin the cluster and catch up.');
  if (tallies.some(({ state }) => state === 'lost'))
    return `${choose('Its vote counts', 'Their votes count')} towards the quorum again.`;
  return choose('It comes back with the data that it had.', 'They come back with the data that they had.');
}
