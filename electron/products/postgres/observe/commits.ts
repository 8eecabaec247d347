import type { DatabaseView } from '../../../../shared/model/database.ts';
import { type AddressBook, isPrimaryServer } from './database-view.ts';
import type { PostgresServerFacts } from './server-facts.ts';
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
  const stalledPrimary = servers.find(isStalledPrimary);
  if (primary === undefined && stalledPrimary !== undefined) {
    const symptom = stalledPrimary.sessionRefusal === null ? 'does not respond' : 'accepts no sessions';
    return { outage: { why: `${stalledPrimary.node.name} is the primary, but ${symptom}` } };
  }
  // Commits are not assessed without a primary, or in a split brain.
  if (primaries.length !== 1 || primary?.report == null) return {};
  const { node, report } = primary;
  const diskStatus = assessDataDisk(primary);
  if (!waitsForStandbys(report)) return diskStatus;
  // If commits also wait for standbys, that complete outage replaces the partial one of a full disk.
  return { ...diskStatus, ...assessSynchronousCommits(servers, node.name, report, addressBook) };
}

/** Whether a server is a primary that has stopped responding. */
const isStalledPrimary = (server: PostgresServerFacts): boolean =>
  server.isStalled === true && isPrimaryServer(server) === true;

/**
 * Returns an outage if the data disk is full. It is partial, because rows still fit into pages that have free space.
 */
function assessDataDisk({ node, lowDisk }: PostgresServerFacts): CommitStatus {
  if (lowDisk?.content !== 'data') return {};
  return { outage: { why: `Tables on ${node.name} cannot grow: ${describeLowDisk(lowDisk)}`, partly: true } };
}

/**
 * Determines whether enough standbys can confirm a commit for `synchronous_standby_names`. If not, returns an `outage`.
 * Otherwise it returns how many of which nodes must confirm (`needsFollowers`). If none of them can be spared, they are
 * also in `commitsNeed`.
 */
function assessSynchronousCommits(
  servers: readonly PostgresServerFacts[],
  primary: string,
  report: ServerReport,
  addressBook: AddressBook,
): CommitStatus {
  const requiredCount = countRequiredStandbys(report.synchronous);
  if (requiredCount === 0) return {};
  const standbys = listSynchronousStandbys(servers, primary, report, addressBook);
  const why = explainWaitingCommits(standbys, requiredCount);
  if (why !== null) return { outage: { why } };
  const confirmingStandbys = standbys.filter(canConfirm);
  const confirmingNodes = confirmingStandbys.flatMap(({ node }) => node ?? []);
  // A standby outside the lab survives the loss of any node, so fewer standbys are needed within the lab.
  const externalStandbyCount = confirmingStandbys.length - confirmingNodes.length;
  const needsFollowers = { count: Math.max(0, requiredCount - externalStandbyCount), among: confirmingNodes };
  return confirmingStandbys.length === requiredCount
    ? { needsFollowers, commitsNeed: confirmingNodes }
    : { needsFollowers };
}

/** A standby that the primary lists as streaming, and that commits may wait for. */
interface SynchronousStandby {
  /** Null for a standby outside the lab. */
  readonly node: string | null;
  /**
   * Whether every commit waits for this very standby (its `sync_state` is `sync`). PostgreSQL only replaces it when it
   * loses its connection. Other standbys are substitutes (`potential`) or interchangeable (`quorum`).
   */
  readonly isChosen: boolean;
  /** Why it does not apply commits promptly. Only set with `remote_apply`, where commits wait until it has. */
  readonly applyBlocker: string | null;
  /** Whether it is reachable, and not cut from the primary. */
  readonly isAvailable: boolean;
}

const canConfirm = ({ isAvailable, applyBlocker }: SynchronousStandby): boolean => isAvailable && applyBlocker === null;

function listSynchronousStandbys(
  servers: readonly PostgresServerFacts[],
  primary: string,
  report: ServerReport,
  { findNodeByHost, isCut }: AddressBook,
): readonly SynchronousStandby[] {
  return report.standbys.flatMap(({ state, sync, address }) => {
    const node = address === null ? null : findNodeByHost(address);
    if (state !== 'streaming' || sync === null || sync === 'async') return [];
    const mustApplyCommits = getCommitMode(report) === 'remote_apply';
    const applyBlocker = mustApplyCommits ? findApplyBlocker(servers, node) : null;
    const isCutOff = node !== null && isCut?.(primary, node) === true;
    return [{ node, isChosen: sync === 'sync', applyBlocker, isAvailable: !isCutOff && isReachable(servers, node) }];
  });
}

/**
 * Describes why commits wait, or returns null if they do not. They wait if too few standbys can confirm them, or if a
 * chosen standby cannot.
 */
function explainWaitingCommits(standbys: readonly SynchronousStandby[], requiredCount: number): string | null {
  const confirmingCount = standbys.filter(canConfirm).length;
  const areTooFew = confirmingCount < requiredCount;
  const blockingStandby = standbys.find(
    ({ isChosen, applyBlocker, isAvailable }) => isAvailable && applyBlocker !== null && (isChosen || areTooFew),
  );
  if (blockingStandby !== undefined)
    return `Commits wait until ${blockingStandby.node} has applied them (remote_apply), but ${blockingStandby.applyBlocker}`;
  if (areTooFew)
    return `Commits wait for ${requiredCount === 1 ? 'a synchronous standby' : `${requiredCount} synchronous standbys`}: ${confirmingCount} connected`;
  const unreachableStandby = standbys.find(({ isChosen, isAvailable }) => isChosen && !isAvailable);
  if (unreachableStandby !== undefined)
    return `Commits wait for ${unreachableStandby.node} until the primary gives up on it (wal_sender_timeout)`;
  return null;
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
 * Whether a standby's node is running and connected, and its server is not stalled, i.e. still confirms new writes. A
 * standby outside the lab counts as reachable. The engine's state is used because the primary notices only after a
 * minute that a standby is gone.
 */
function isReachable(servers: readonly PostgresServerFacts[], nodeName: string | null): boolean {
  const facts = servers.find(({ node }) => node.name === nodeName);
  return (
    facts === undefined ||
    (facts.node.state === 'running' && facts.node.disconnectedAddresses.length === 0 && facts.isStalled !== true)
  );
}
