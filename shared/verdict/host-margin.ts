import type { Judged } from './judged.ts';
import { listed } from '../text/sentences.ts';
import type { StripCell } from './strip-cell.ts';

/**
 * Says whether the lab can lose one of its hosts with all nodes on it, e.g. `, or host m2`. Empty if all nodes are on one machine. Only for labs whose
 * databases work.
 */
export function hostMargin({ nodes }: Pick<Judged, 'nodes'>, cells: readonly StripCell[]): string {
  const hosts = [...new Set(nodes.flatMap(({ host }) => host ?? []))].toSorted();
  if (hosts.length < 2) return '';
  const expendable = hosts.filter((host) => {
    const lost = new Set(nodes.filter((node) => node.host === host).map(({ name }) => name));
    const hasEntry = nodes.some(({ name, entry }) => entry === true && lost.has(name));
    return !hasEntry && cells.every((cell) => survives(cell, lost));
  });
  if (expendable.length === 0) return ', but no host';
  return expendable.length === hosts.length ? ' or any 1 host' : `, or host ${listed(expendable, 'or')}`;
}

/** Whether clients can still write to a database without these nodes. */
function survives({ quorum, withoutQuorum }: StripCell, lost: ReadonlySet<string>): boolean {
  const left = quorum.voting.filter((node) => !lost.has(node)).length;
  if (quorum.votes) return withoutQuorum === 'continues' ? left > 0 : left >= quorum.needed;
  if (!quorum.leaders.some((node) => lost.has(node))) return true;
  // `canLose` counts the backups that would be promoted. All that are lost with the host could be among them.
  const lostBackups = quorum.voting.filter((node) => lost.has(node) && !quorum.leaders.includes(node)).length;
  return quorum.canLose > lostBackups;
}
