import type { LabView } from '../../../../shared/model/lab.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';

/** What worked in a lab when the snapshot was taken. A restore waits until all of this works again. */
export interface Settled {
  /** Ids of databases that had a leader, or an active copy if the database has no votes. */
  readonly leading: readonly string[];
  /** Number of servers that responded, by the id of their database. */
  readonly answering: Readonly<Record<string, number>>;
  /** The product's status of each member on a running node, e.g. `ONLINE`, by name. */
  readonly members: Readonly<Record<string, string>>;
  /** Names of OVN's chassis that were connected. Missing in snapshots of earlier versions. */
  readonly chassis?: readonly string[];
}

export function settledIn(view: LabView): Settled {
  const quorums = view.databases.map((database) => [database.id, quorumOf(database)] as const);
  // Ignore members that do not run: a restore does not wait until the product notices that they are gone.
  const away = view.nodes.filter(({ state, cut }) => state !== 'running' || cut).map(({ name }) => name);
  const present = view.members.filter(({ name, answers }) => answers && !away.includes(name));
  return {
    leading: quorums.filter(([, { leader }]) => leader !== null).map(([id]) => id),
    answering: Object.fromEntries(quorums.map(([id, { answering }]) => [id, answering])),
    members: Object.fromEntries(present.flatMap(({ name, status }) => (status === null ? [] : [[name, status]]))),
    chassis: connectedIn(view),
  };
}

const connectedIn = ({ logical }: LabView) =>
  logical.chassis.filter(({ connected }) => connected).map(({ name }) => name);

/** What does not work yet, in words. Null once everything works that worked when the snapshot was taken. */
export function missingAfterSnapshotRestore(settled: Settled, view: LabView): string | null {
  const { leading, answering, members, chassis = [] } = settled;
  for (const database of view.databases) {
    const quorum = quorumOf(database);
    if (leading.includes(database.id) && quorum.leader === null) return `${database.short} has no leader yet`;
    const before = answering[database.id] ?? 0;
    if (quorum.answering < before) return `${database.short}: ${quorum.answering} of ${before} servers respond`;
  }
  for (const [name, status] of Object.entries(members)) {
    const member = view.members.find((one) => one.name === name);
    const now = member?.answers === true ? member.status : null;
    if (now !== status) return `${name} is ${now ?? 'not listed yet'}, expected ${status}`;
  }
  // Until then it has no flows, and passes no packets.
  const waiting = chassis.filter((name) => !connectedIn(view).includes(name));
  if (waiting.length > 0) return `the chassis is not connected yet on ${waiting.join(', ')}`;
  const unseen = leading.filter((id) => !view.databases.some((database) => database.id === id));
  return unseen.length === 0 ? null : `no response yet from ${unseen.join(', ')}`;
}
