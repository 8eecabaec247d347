import type { LabView } from '../../../../shared/model/lab.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';

/**
 * What was working in a lab when a snapshot was taken. It is stored with the snapshot, and a restore waits until all of
 * it works again.
 */
export interface SettledState {
  /** The ids of the databases that had a leader, or a primary in the case of a database without voting. */
  readonly leading: readonly string[];
  /** The number of servers that responded, by the id of their database. */
  readonly answering: Readonly<Record<string, number>>;
  /** The status that the product reported for each member on a running node, e.g. `ONLINE`, by member name. */
  readonly members: Readonly<Record<string, string>>;
  /** The names of the OVN chassis that were connected. Absent in snapshots from earlier versions. */
  readonly chassis?: readonly string[];
}

/** Captures from a view what is currently working in a lab. */
export function captureSettledState(view: LabView): SettledState {
  const quorums = view.databases.map((database) => [database.id, getQuorum(database)] as const);
  // Ignore members whose node is not running or is disconnected, so that a restore does not wait for the product to
  // notice that they are gone.
  const unavailableNodes = view.nodes.filter(({ state, cut }) => state !== 'running' || cut).map(({ name }) => name);
  const availableMembers = view.members.filter(({ name, answers }) => answers && !unavailableNodes.includes(name));
  return {
    leading: quorums.filter(([, { leader }]) => leader !== null).map(([id]) => id),
    answering: Object.fromEntries(quorums.map(([id, { answering }]) => [id, answering])),
    members: Object.fromEntries(
      availableMembers.flatMap(({ name, status }) => (status === null ? [] : [[name, status]])),
    ),
    chassis: listConnectedChassis(view),
  };
}

const listConnectedChassis = ({ logical }: LabView) =>
  logical.chassis.filter(({ connected }) => connected).map(({ name }) => name);

/**
 * Describes the first thing that worked when the snapshot was taken and does not work yet. Returns null once everything
 * does.
 */
export function describeUnsettledState(settled: SettledState, view: LabView): string | null {
  const {
    leading: databasesWithLeader,
    answering: respondingCountByDatabase,
    members: statusByMember,
    chassis: connectedChassis = [],
  } = settled;
  for (const database of view.databases) {
    const quorum = getQuorum(database);
    if (databasesWithLeader.includes(database.id) && quorum.leader === null)
      return `${database.short} has no leader yet`;
    const respondingBefore = respondingCountByDatabase[database.id] ?? 0;
    if (quorum.answering < respondingBefore)
      return `${database.short}: ${quorum.answering} of ${respondingBefore} servers respond`;
  }
  for (const [name, expectedStatus] of Object.entries(statusByMember)) {
    const member = view.members.find((one) => one.name === name);
    const currentStatus = member?.answers === true ? member.status : null;
    if (currentStatus !== expectedStatus)
      return `${name} is ${currentStatus ?? 'not listed yet'}, expected ${expectedStatus}`;
  }
  // A chassis that is not connected has no flows, and forwards no packets.
  const unconnectedChassis = connectedChassis.filter((name) => !listConnectedChassis(view).includes(name));
  if (unconnectedChassis.length > 0) return `the chassis is not connected yet on ${unconnectedChassis.join(', ')}`;
  const unobservedDatabaseIds = databasesWithLeader.filter(
    (id) => !view.databases.some((database) => database.id === id),
  );
  return unobservedDatabaseIds.length === 0 ? null : `no response yet from ${unobservedDatabaseIds.join(', ')}`;
}
