import type { LabState, LabView, RecoveringNode } from '../../../../../shared/model/lab.ts';
import type { NodeView } from '../../../../../shared/model/node.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import {
  hasTrait,
  listSubjects,
  type RecoveryCause,
  type Warning,
  isSameProblem,
} from '../../../../../shared/model/warning.ts';
import { omitKeys } from '../../../../../shared/omit-keys.ts';
import { isLinkSymptom } from '../../../../../shared/verdict/link-warnings.ts';
import { computeVerdict } from '../../../../../shared/verdict/verdict.ts';
import type { FoundNode } from '../../../../engines/found-resources.ts';
import type { Excuse } from './excuse.ts';

/** For how long after its return a node explains a warning. The times are longer for slow nodes. */
const periodsMs = {
  /** A mere symptom. A failover manager may first restart a server, or rewind its data. */
  symptom: 60_000,
  /** A lost connection, even if the lab was healthy in between. TCP backs off, and so do servers. */
  reconnect: 30_000,
  /** A warning with a cause of its own, since a node's programs start one after the other. */
  other: 15_000,
  /** A client's failure on any server. Its attempt may have begun during the fault, and waited for that node. */
  clientFailure: 10_000,
  /** Anything, if the node was not seen down. It may have been healthy since, and then have got a real fault. */
  unseenStart: 15_000,
};
/** A container that starts this soon after its creation has not been down before. */
const firstStartMs = 5000;

const adviceByCause: Readonly<Record<RecoveryCause, string>> = {
  links: 'Links were faulty until a moment ago. Wait until the servers have connected again.',
  start: 'A node was started a moment ago. Wait until its servers have caught up.',
  return: 'A node was paused or disconnected until a moment ago. Wait until its servers have connected again.',
};

interface Return extends RecoveringNode {
  readonly timeoutFactor: number;
  hasCaughtUp: boolean;
}

/** Follows the nodes whose fault has just ended, because servers show its effects for a while. */
export class Recovery {
  /** Each node in the last view: when it was started, and the fault that it had. */
  #lastSeen = new Map<string, Pick<NodeView, 'id' | 'since'> & { fault: RecoveryCause | null; at: Millis }>();
  readonly #returns = new Map<string, Return>();
  #stateBefore: LabState = 'unknown';
  /** The warnings that have waited for an absent node, and have lasted since. */
  #waiting: readonly Warning[] = [];

  /**
   * Returns the excuse of the nodes that have just come back, or null. The warnings that it explains stay, but only
   * advise waiting, since a repair would undo the recovery.
   * @param isCertain false while a source has not responded yet, or a warning may follow soon
   */
  findExcuse(view: LabView, containers: readonly FoundNode[], isCertain: boolean): Excuse | null {
    this.#recordReturns(view, containers);
    this.#waiting = view.warnings.flatMap((warning) =>
      warning.waitsFor === undefined ? this.#waiting.filter((one) => isSameProblem(one, warning)) : [warning],
    );
    const hasWaitedFor = ({ node }: Return, warning: Warning) =>
      this.#waiting.some((one) => isSameProblem(one, warning) && one.waitsFor?.includes(node) === true);
    for (const [node, one] of this.#returns) if (view.at > one.until) this.#returns.delete(node);
    const returns = [...this.#returns.values()];
    if (returns.some(({ hasCaughtUp }) => !hasCaughtUp) && isCertain) {
      const isHealthy = computeVerdict(view, view.at).healthy;
      for (const one of returns) one.hasCaughtUp ||= isHealthy || worksInDegradedLab(view, one.node);
    }
    const canCause = (one: Return, warning: Warning) =>
      isLateResult(view, one, warning) ||
      (one.hasCaughtUp
        ? one.from === 'links' && isLinkSymptom(warning) && getAgeMs(view, one) <= periodsMs.reconnect
        : isSymptom(warning) ||
          hasWaitedFor(one, warning) ||
          (getAgeMs(view, one) <= periodsMs.other && !isStandingWarning(warning)));
    const active = returns.filter((one) => !one.hasCaughtUp || view.warnings.some((warning) => canCause(one, warning)));
    if (active.length === 0) {
      if (view.state === 'complete' || view.state === 'incomplete') this.#stateBefore = view.state;
      return null;
    }
    const nodes = active.map(({ node }) => node);
    const hasServer = view.databases.some(({ replicas }) =>
      replicas.some((one) => nodes.includes(one.node) && one.kind !== 'none'),
    );
    return {
      nodes,
      announce: (shown) => ({
        ...(isOnlyIncompleteBy(shown, nodes) ? withState(shown, this.#stateBefore) : shown),
        // A line that was logged during the fault shows no cause of its own.
        warnings: shown.warnings.map((warning) =>
          hasServer && active.some((one) => isLateResult(view, one, warning))
            ? { ...warning, isCauseUnknown: true }
            : warning,
        ),
        recovering: active.map(({ node, from, since, until }) => ({ node, from, since, until })),
      }),
      explains: (warning, isCausedByNodes) =>
        active.some(
          (one) =>
            (isCausedByNodes ||
              hasWaitedFor(one, warning) ||
              (hasServer &&
                (seeksLeader(warning) || isDatabaseSymptom(warning) || isLateResult(view, one, warning)))) &&
            canCause(one, warning),
        ),
      reword: (warning) => {
        const { from = 'start' } = active.find(({ node }) => listSubjects(warning).includes(node)) ?? active[0] ?? {};
        return adviseWaiting(warning, from, nodes.includes(warning.node ?? '') ? view : null);
      },
    };
  }

  #recordReturns({ nodes, networks, at }: LabView, containers: readonly FoundNode[]): void {
    const linkEnds = networks.flatMap(({ links = [] }) => links).flatMap(({ from, to }) => [from, to]);
    const lastSeen = this.#lastSeen;
    this.#lastSeen = new Map();
    for (const { name: node, id, state, cut, since } of nodes) {
      const nodeFault = state === 'stopped' ? 'start' : state === 'paused' || cut ? 'return' : null;
      const fault = nodeFault ?? (linkEnds.includes(node) ? 'links' : null);
      this.#lastSeen.set(node, { id, since: state === 'running' ? since : null, fault, at });
      if (fault !== null || state !== 'running') {
        this.#returns.delete(node);
        continue;
      }
      const { createdAt = Infinity, timeoutFactor = 1 } = containers.find((one) => one.id === id) ?? {};
      const record = (from: RecoveryCause, returnedAt: Millis, periodMs = periodsMs.symptom) =>
        this.#returns.set(node, {
          node,
          from,
          since: returnedAt,
          until: returnedAt + periodMs * timeoutFactor,
          timeoutFactor,
          hasCaughtUp: false,
        });
      const before = lastSeen.get(node);
      const hasRestarted = before?.id === id && since !== null && since > (before.since ?? before.at);
      if (before === undefined && since !== null && since - createdAt > firstStartMs)
        record('start', since, periodsMs.unseenStart);
      else if (hasRestarted && (before.since !== null || before.fault !== null)) record('start', since);
      // The lab may not have been observed since the last view.
      else if (before?.fault != null) record(before.fault, before.at);
    }
  }
}

const getAgeMs = ({ at }: LabView, { since, timeoutFactor }: Return): number => (at - since) / timeoutFactor;

/**
 * Whether a warning can be the result of an attempt that began during a node's fault, and has only ended after it: a
 * client's request, a ping, or a round of heartbeats, which can mark any member as offline. It has no cause of its own,
 * can be about any server, and can appear after the lab was healthy.
 */
function isLateResult(view: LabView, one: Return, warning: Warning): boolean {
  const { code, node, isCauseUnknown, quote } = warning;
  if (isCauseUnknown !== true && (quote?.log?.at ?? Infinity) >= one.since) return false;
  if (code === 'replica/offline' || code === 'traffic/lost') return getAgeMs(view, one) <= periodsMs.reconnect;
  // An offline member refuses its clients for as long as it is marked so.
  const followsLateResult = () =>
    view.warnings.some((other) => other.node === node && !hasTrait(other, 'client') && isLateResult(view, one, other));
  return hasTrait(warning, 'client') && (getAgeMs(view, one) <= periodsMs.clientFailure || followsLateResult());
}

/**
 * Whether a warning is about a daemon that looks for the leader. It tries one server after the other, with growing
 * pauses, so the absence of any server can still hold it up.
 */
const seeksLeader = ({ code, peers }: Warning): boolean => peers?.length === 0 && !code.startsWith('replica/');

/** Whether a warning is about a whole database. Any of its servers can hold it up. */
const isDatabaseSymptom = ({ node, database }: Warning): boolean => node === undefined && database !== undefined;

/** Whether a warning only says that something does not work yet. */
const isSymptom = (warning: Warning): boolean =>
  !isStandingWarning(warning) &&
  (warning.isCauseUnknown === true ||
    warning.unfinished === true ||
    warning.code.startsWith('daemon/') ||
    hasTrait(warning, 'server-down', 'effect') ||
    isLinkSymptom(warning));

/** Whether a warning is about how the lab is built, and not about how it works at the moment. */
const isStandingWarning = (warning: Warning): boolean =>
  warning.informational === true || hasTrait(warning, 'standing');

/** Whether a node works again, in a lab that cannot be healthy because another node is down. */
function worksInDegradedLab({ nodes, databases, warnings }: LabView, node: string): boolean {
  const replicas = databases.flatMap((database) => database.replicas).filter((one) => one.node === node);
  return (
    nodes.some(({ state, cut }) => state !== 'running' || cut) &&
    warnings.every((warning) => warning.node !== node) &&
    replicas.every(
      ({ answers, kind, impaired }) => answers && !['joining', 'candidate'].includes(kind) && impaired === undefined,
    )
  );
}

/**
 * Whether a lab is only `incomplete` because of these nodes. They may not look like finished members yet. While their
 * servers replay their logs, they may also report an old list of members, which is too brief for a warning.
 */
function isOnlyIncompleteBy({ state, nodes, warnings }: LabView, names: readonly string[]): boolean {
  const lacking = nodes.filter((node) => node.outside === true || node.unfinished === true || node.state === 'created');
  const isExplained = ({ name, state: nodeState }: NodeView) =>
    names.includes(name) || (nodeState === 'running' && warnings.every(({ node }) => node !== name));
  const hasOtherReason = warnings.some(({ code }) => code === 'proof/interrupted' || code === 'member/no-container');
  return state === 'incomplete' && !hasOtherReason && lacking.every(isExplained);
}

/** Returns a view with this state. In a complete lab, no node is outside the cluster. */
const withState = (view: LabView, state: LabState): LabView => ({
  ...view,
  state,
  nodes: state === 'complete' ? view.nodes.map((node) => omitKeys(node, 'outside')) : view.nodes,
});

/** @param view null unless the warning is about the very node that has come back */
function adviseWaiting(warning: Warning, cause: RecoveryCause, view: LabView | null): Warning {
  const server = view?.databases.find(({ id }) => id === warning.database)?.short;
  const isStarting = cause === 'start' && hasTrait(warning, 'server-down') && server !== undefined;
  // Without a known cause, the quote was only a guess at it.
  const explained = warning.isCauseUnknown === true ? omitKeys(warning, 'isCauseUnknown', 'quote') : warning;
  return {
    ...omitKeys(explained, 'remedies'),
    ...(isStarting && { message: `${server} has not come up on ${warning.node ?? ''} yet.` }),
    fix: adviceByCause[cause],
    recoversFrom: cause,
  };
}
