import type { Lasts } from '../../../observe/lasting.ts';
import type { AddressBook, ServerFacts } from './database-view.ts';

/** Milliseconds. A working standby confirms a write within a few, but a slow link must not count as a broken one. A primary has already missed its time limit before this begins. */
const limits = { standby: 4000, primary: 2000 };

/**
 * Marks servers that hang: a primary that no longer responds, and standbys that confirm none of its new writes. Both sides call such a connection
 * `streaming` for another minute (`wal_sender_timeout`).
 */
export function withStalls(all: readonly ServerFacts[], { nodeAt }: AddressBook, lasts: Lasts): readonly ServerFacts[] {
  const standbys = all.flatMap(({ answers, report }) => (answers ? (report?.standbys ?? []) : []));
  const isStalled = ({ node, answers, absence, report, startsAsPrimary, refusal }: ServerFacts) => {
    // That the superuser is locked out says nothing about clients.
    if (node.state !== 'running' || /pg_hba\.conf|authentication failed/.test(refusal ?? '')) return false;
    if (startsAsPrimary ?? report?.recovery === false)
      return !answers && absence === 'unknown' && lasts(node.name, limits.primary);
    if (report === null) return false;
    if (answers && report.isDeaf) return true;
    // After a restart, the primary lists the old connection beside the new one.
    const own = standbys.filter(
      ({ address, state }) => address !== null && state !== 'backup' && nodeAt(address) === node.name,
    );
    const positions = own.map(({ behindAt }) => behindAt);
    return (
      own.length > 0 &&
      positions.every((one) => one != null) &&
      lasts(`${node.name} ${positions.join()}`, limits.standby)
    );
  };
  return all.map((facts) => (isStalled(facts) ? { ...facts, isStalled: true } : facts));
}
