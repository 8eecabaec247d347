import type { DatabaseView, DatabaseOutage } from '../../../../shared/model/database.ts';
import type { AddressBook, PostgresServerFacts } from './database-view.ts';
import { describeLowDisk } from './low-disk.ts';
import { getCommitMode, countRequiredStandbys, waitsForStandbys, type ServerReport } from './report.ts';

type CommitStatus = Pick<DatabaseView, 'commitsNeed' | 'needsFollowers' | 'outage'>;

/** Returns the servers that respond and are not in recovery, which a standby always is. */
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
    readConfirmations(servers, node.name, report, addressBook).outage !== undefined;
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
  const hungPrimary = servers.find(
    ({ isStalled, startsAsPrimary, report }) => isStalled === true && (startsAsPrimary ?? report?.recovery === false),
  );
  if (primary === undefined && hungPrimary !== undefined)
    return {
      outage: {
        why: `${hungPrimary.node.name} is the primary, but ${hungPrimary.refusal === null ? 'does not respond' : 'accepts no sessions'}`,
      },
    };
  if (primaries.length !== 1 || primary?.report == null) return {};
  const { node, report, lowDisk } = primary;
  // A full data disk is only a partial outage, because rows still fit into pages that have free space.
  const diskOutage: CommitStatus =
    lowDisk?.holds === 'data'
      ? { outage: { why: `Tables on ${node.name} cannot grow: ${describeLowDisk(lowDisk)}`, partly: true } }
      : {};
  return {
    ...diskOutage,
    ...(waitsForStandbys(report) ? readConfirmations(servers, node.name, report, addressBook) : {}),
  };
}

/**
 * Compares the number of standbys that `synchronous_standby_names` requires with those that can confirm a commit now.
 * Returns an `outage` if commits wait. Otherwise `needsFollowers` says how many of which nodes must confirm, and
 * `commitsNeed` lists these nodes if none of them can be spared.
 */
function readConfirmations(
  servers: readonly PostgresServerFacts[],
  primary: string,
  report: ServerReport,
  { nodeAt, isCut }: AddressBook,
): CommitStatus {
  const requiredCount = countRequiredStandbys(report.synchronous);
  if (requiredCount === 0) return {};
  // The standbys that take part in synchronous commits. `node` is null for a standby outside the lab. With the commit
  // mode `remote_apply`, a standby must also apply each commit, and `applyBlocker` says why it does not.
  const syncStandbys = report.standbys.flatMap(({ state, sync, address }) => {
    const node = address === null ? null : nodeAt(address);
    if (state !== 'streaming' || sync === null || sync === 'async') return [];
    const applyBlocker = getCommitMode(report) === 'remote_apply' ? findApplyBlocker(servers, node) : null;
    const isCutOff = node !== null && isCut?.(primary, node) === true;
    return [{ node, sync, applyBlocker, isAvailable: !isCutOff && isReachable(servers, node) }];
  });
  const confirming = syncStandbys.filter(({ applyBlocker, isAvailable }) => isAvailable && applyBlocker === null);
  const confirmingNodes = confirming.flatMap(({ node }) => node ?? []);
  const externalStandbyCount = confirming.length - confirmingNodes.length;
  // A confirming standby outside the lab is not lost with any node, so it reduces the number that is needed within the
  // lab.
  const needsFollowers = { count: Math.max(0, requiredCount - externalStandbyCount), among: confirmingNodes };
  const outageBecause = (why: DatabaseOutage['why']): CommitStatus => ({ outage: { why } });
  // A standby that does not apply commits blocks them even if others could confirm: a `potential` standby only replaces
  // a `sync` one that has lost its connection.
  const blocking = syncStandbys.find(
    ({ sync, applyBlocker, isAvailable }) =>
      isAvailable && applyBlocker !== null && (sync === 'sync' || confirming.length < requiredCount),
  );
  if (blocking !== undefined)
    return outageBecause(
      `Commits wait until ${blocking.node} has applied them (remote_apply), but ${blocking.applyBlocker}`,
    );
  if (confirming.length < requiredCount)
    return outageBecause(
      `Commits wait for ${requiredCount === 1 ? 'a synchronous standby' : `${requiredCount} synchronous standbys`}: ${confirming.length} connected`,
    );
  const unreachable = syncStandbys.find(({ sync, isAvailable }) => sync === 'sync' && !isAvailable);
  if (unreachable !== undefined)
    return outageBecause(`Commits wait for ${unreachable.node} until the primary gives up on it (wal_sender_timeout)`);
  return confirming.length === requiredCount ? { needsFollowers, commitsNeed: confirmingNodes } : { needsFollowers };
}

/** An apply delay of this length or more counts as blocking commits. */
const blockingDelayMs = 5000;

/** Describes why a standby does not apply commits promptly, or returns null if it does. */
function findApplyBlocker(servers: readonly PostgresServerFacts[], name: string | null): string | null {
  const report = servers.find(({ node }) => node.name === name)?.report;
  if (report?.paused === true) return 'its replay is paused';
  const applyDelayMs = report?.applyDelay ?? 0;
  return applyDelayMs >= blockingDelayMs ? `its replay is delayed by ${Math.round(applyDelayMs / 1000)} s` : null;
}

/**
 * Whether a standby's node is running, connected and not stalled. A standby outside the lab counts as reachable. The
 * engine's state is used because the primary notices only after a minute that a standby is gone.
 */
function isReachable(servers: readonly PostgresServerFacts[], name: string | null): boolean {
  const facts = servers.find(({ node }) => node.name === name);
  return (
    facts === undefined ||
    (facts.node.state === 'running' && facts.node.detached.length === 0 && facts.isStalled !== true)
  );
}
