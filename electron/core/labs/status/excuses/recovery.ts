import type { LabView } from '../../../../../shared/model/lab.ts';
import type { NodeView } from '../../../../../shared/model/node.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import type { RecoveryCause, Warning } from '../../../../../shared/model/warning.ts';
import { omitKeys } from '../../../../../shared/omit-keys.ts';
import { isLinkSymptom } from '../../../../../shared/verdict/link-warnings.ts';
import { computeVerdict } from '../../../../../shared/verdict/verdict.ts';
import { isServerDownWarning } from '../../../../../shared/verdict/warning-kinds.ts';

/**
 * How long servers can take to reconnect after a link is healed, even if the lab seems healthy in between. TCP backs
 * off after each lost packet, and so do servers after each failed connection.
 */
const reconnectPeriodMs = 30_000;

/** How long a server can take to work again. A failover manager may first restart it, or rewind its data. */
const recoveryPeriodMs = 60_000;

const adviceByCause: Readonly<Record<RecoveryCause, string>> = {
  links: 'Links were faulty until a moment ago. Wait until the servers have connected again.',
  start: 'The node was started a moment ago. Wait until its servers are up.',
  return: 'The node was paused or disconnected until a moment ago. Wait until its servers have connected again.',
};

interface PastFault {
  readonly cause: RecoveryCause;
  readonly lastSeenAt: Millis;
}

/** Remembers the faults of nodes and links that have just ended, because servers show their effects for a while. */
export class RecoveringNodes {
  readonly #lastFaultByNode = new Map<string, PastFault>();
  #healthyAt: Millis = -Infinity;

  /**
   * Records the view's faults, and returns the view with `recoversFrom` set on each warning that has no known cause,
   * and that a fault which ended a moment ago can explain. Such a warning advises waiting, and has no remedy, since a
   * repair would undo the recovery.
   */
  explainWarnings(view: LabView): LabView {
    const faultyNodes = this.#recordFaults(view);
    const recentNodes = view.nodes.filter(
      (node) => !faultyNodes.has(node.name) && view.at - this.#getReturnTime(node) <= recoveryPeriodMs,
    );
    if (recentNodes.length === 0) return view;
    if (computeVerdict(view, view.at).healthy) this.#healthyAt = view.at;
    const warnings = view.warnings.map((warning) => {
      const node = recentNodes.find(({ name }) => name === warning.node);
      const cause = node === undefined ? null : this.#findRecoveryCause(warning, node, view.at);
      return cause === null ? warning : adviseWaiting(warning, cause, view);
    });
    return { ...view, warnings };
  }

  /** Records the faults that the nodes have now, and returns the names of those nodes. */
  #recordFaults({ nodes, networks, at }: LabView): ReadonlySet<string> {
    const causeByNode = new Map<string, RecoveryCause>();
    for (const { from, to } of networks.flatMap(({ links = [] }) => links))
      causeByNode.set(from, 'links').set(to, 'links');
    for (const { name, state, cut } of nodes) {
      if (state === 'stopped') causeByNode.set(name, 'start');
      else if (state === 'paused' || cut) causeByNode.set(name, 'return');
    }
    for (const [node, cause] of causeByNode) this.#lastFaultByNode.set(node, { cause, lastSeenAt: at });
    return new Set(causeByNode.keys());
  }

  /** Returns when a node was last started, or when its last fault ended if that was later. */
  #getReturnTime({ name, since }: NodeView): Millis {
    return Math.max(since ?? -Infinity, this.#lastFaultByNode.get(name)?.lastSeenAt ?? -Infinity);
  }

  #findRecoveryCause(warning: Warning, node: NodeView, now: Millis): RecoveryCause | null {
    const fault = this.#lastFaultByNode.get(node.name);
    // A node that was not seen down may just have been deployed, and then have got a real fault.
    if (fault === undefined || warning.isCauseUnknown !== true || warning.code === 'replica/crashing') return null;
    const isReconnecting = fault.cause === 'links' && now - fault.lastSeenAt <= reconnectPeriodMs;
    if (isReconnecting && isLinkSymptom(warning)) return 'links';
    const returnedAt = this.#getReturnTime(node);
    if (this.#healthyAt >= returnedAt) return null;
    if (!isLinkSymptom(warning) && !isServerDownWarning(warning)) return null;
    return returnedAt > fault.lastSeenAt ? 'start' : fault.cause;
  }
}

function adviseWaiting(warning: Warning, cause: RecoveryCause, { databases }: LabView): Warning {
  const server = databases.find(({ id }) => id === warning.database)?.short;
  const isStarting = cause === 'start' && isServerDownWarning(warning) && server !== undefined;
  return {
    ...omitKeys(warning, 'isCauseUnknown', 'remedies'),
    ...(isStarting && { message: `${server} has not come up on ${warning.node ?? ''} yet.` }),
    fix: adviceByCause[cause],
    recoversFrom: cause,
  };
}
