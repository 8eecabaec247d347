import type { DatabaseView, DatabaseOutage } from '../../../../shared/model/database.ts';
import type { AddressBook, PostgresServerFacts } from './database-view.ts';
import { describeLowDisk } from './low-disk.ts';
import { getCommitMode, countRequiredStandbys, waitsForStandbys, type ServerReport } from './report.ts';

type CommitStatus = Pick<DatabaseView, 'commitsNeed' | 'needsFollowers' | 'outage'>;

/** Returns the responsive primaries. In PostgreSQL, a server is a primary if it is not in recovery. */
const listPrimaries = (servers: readonly PostgresServerFacts[]) =>
  servers.filter(({ node, answers, report }) => node.state === 'running' && answers && report?.recovery === false);

/**
 * In a split brain, returns the primaries that acknowledge no commits because their synchronous standbys are missing.
 * Returns none if there are fewer than two primaries.
 */
export function listWaitingPrimaries(
  servers: readonly PostgresServerFacts[],
  addressBook: AddressBook,
): readonly string[] {
  const primaries = listPrimaries(servers);
  const hasWaitingCommits = ({ node, report }: PostgresServerFacts) =>
    report !== null &&
    waitsForStandbys(report) &&
    assessSynchronousCommits(servers, node.name, report, addressBook).outage !== undefined;
  return primaries.length < 2 ? [] : primaries.filter(hasWaitingCommits).map(({ node }) => node.name);
}

/**
 * Determines whether commits on the PostgreSQL primary work. Returns the standbys that they depend on, or the outage if
 * they already wait or fail.
 */
export function assessCommits(servers: readonly PostgresServerFacts[], addressBook: AddressBook): CommitStatus {
  const primaries = listPrimaries(servers);
  const [primary] = primaries;
  // The role of a stalled server is taken from its files (`startsAsPrimary`), or else from its last report.
  const stalledPrimary = servers.find(
    ({ isStalled, startsAsPrimary, report }) => isStalled === true && (startsAsPrimary ?? report?.recovery === false),
  );
  if (primary === undefined && stalledPrimary !== undefined)
    return {
      outage: {
        why: `${stalledPrimary.node.name} is the primary, but ${stalledPrimary.sessionRefusal === null ? 'does not respond' : 'accepts no sessions'}`,
      },
    };
  if (primaries.length !== 1 || primary?.report == null) return {};
  const { node, report, lowDisk } = primary;
  // A full data disk is only a partial outage, because rows still fit into pages that have free space.
  const isDataDiskFull = lowDisk?.content === 'data';
  const diskOutage: CommitStatus = isDataDiskFull
    ? { outage: { why: `Tables on ${node.name} cannot grow: ${describeLowDisk(lowDisk)}`, partly: true } }
    : {};
  return {
    ...diskOutage,
    ...(waitsForStandbys(report) ? assessSynchronousCommits(servers, node.name, report, addressBook) : {}),
  };
}

/**
 * Compares the number of standbys that `synchronous_standby_names` requires with those that can confirm a commit now.
 * Returns an `outage` if commits wait. Otherwise it returns how many of which nodes must confirm (`needsFollowers`). If
 * all of them must, they are also in `commitsNeed`.
 */
function assessSynchronousCommits(
  servers: readonly PostgresServerFacts[],
  primary: string,
  report: ServerReport,
  { findNodeByHost, isCut }: AddressBook,
): CommitStatus {
  const requiredCount = countRequiredStandbys(report.synchronous);
  if (requiredCount === 0) return {};
  // `node` is null for a standby outside the lab.
  const syncStandbys = report.standbys.flatMap(({ state, sync: syncState, address }) => {
    const node = address === null ? null : findNodeByHost(address);
    if (state !== 'streaming' || syncState === null || syncState === 'async') return [];
    const mustApplyCommits = getCommitMode(report) === 'remote_apply';
    const applyBlocker = mustApplyCommits ? findApplyBlocker(servers, node) : null;
    const isCutOff = node !== null && isCut?.(primary, node) === true;
    return [{ node, syncState, applyBlocker, isAvailable: !isCutOff && isReachable(servers, node) }];
  });
  const confirmingStandbys = syncStandbys.filter(
    ({ applyBlocker, isAvailable }) => isAvailable && applyBlocker === null,
  );
  const confirmingNodes = confirmingStandbys.flatMap(({ node }) => node ?? []);
  const externalStandbyCount = confirmingStandbys.length - confirmingNodes.length;
  // A standby outside the lab survives the loss of any node, so fewer standbys are needed within the lab.
  const needsFollowers = { count: Math.max(0, requiredCount - externalStandbyCount), among: confirmingNodes };
  const outageBecause = (why: DatabaseOutage['why']): CommitStatus => ({ outage: { why } });
  // A standby that does not apply commits blocks them if too few others confirm. If its `syncState` is `sync`, it
  // always blocks them, because PostgreSQL only replaces it when it loses its connection.
  const blockingStandby = syncStandbys.find(
    ({ syncState, applyBlocker, isAvailable }) =>
      isAvailable && applyBlocker !== null && (syncState === 'sync' || confirmingStandbys.length < requiredCount),
  );
  if (blockingStandby !== undefined)
    return outageBecause(
      `Commits wait until ${blockingStandby.node} has applied them (remote_apply), but ${blockingStandby.applyBlocker}`,
    );
  if (confirmingStandbys.length < requiredCount)
    return outageBecause(
      `Commits wait for ${requiredCount === 1 ? 'a synchronous standby' : `${requiredCount} synchronous standbys`}: ${confirmingStandbys.length} connected`,
    );
  const unreachableStandby = syncStandbys.find(({ syncState, isAvailable }) => syncState === 'sync' && !isAvailable);
  if (unreachableStandby !== undefined)
    return outageBecause(
      `Commits wait for ${unreachableStandby.node} until the primary gives up on it (wal_sender_timeout)`,
    );
  return confirmingStandbys.length === requiredCount
    ? { needsFollowers, commitsNeed: confirmingNodes }
    : { needsFollowers };
}

/** An apply delay of this length or more counts as blocking commits. */
const blockingDelayMs = 5000;

/** Describes why a standby does not apply commits promptly, or returns null if it does. */
function findApplyBlocker(servers: readonly PostgresServerFacts[], nodeName: string | null): string | null {
  const report = servers.find(({ node }) => node.name === nodeName)?.report;
  if (report?.paused === true) return 'its replay is paused';
  const applyDelayMs = report?.applyDelay ?? 0;
  return applyDelayMs >= blockingDelayMs ? `its replay is delayed by ${Math.round(applyDelayMs / 1000)} s` : null;
}

/**
 * Whether a standby's node is running, connected and not stalled. A standby outside the lab counts as reachable. The
 * engine's state is used because the primary notices only after a minute that a standby is gone.
 */
function isReachable(servers: readonly PostgresServerFacts[], nodeName: string | null): boolean {
  const facts = servers.find(({ node }) => node.name === nodeName);
  return (
    facts === undefined ||
    (facts.node.state === 'running' && facts.node.disconnectedAddresses.length === 0 && facts.isStalled !== true)
  );
}
