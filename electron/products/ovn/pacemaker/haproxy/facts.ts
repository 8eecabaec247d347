import type { NodeState } from '../../../../../shared/model/node.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import type { WatchedBackend } from './balancer-source.ts';

/** A backend of HAProxy's configuration, and the database behind it. */
export interface HaproxyBackend {
  /** The name in haproxy.cfg, e.g. `nb`. */
  readonly name: string;
  /** The id of the database, e.g. `nb`. */
  readonly database: string;
  /** The short name of the database, e.g. `OVN NB`. */
  readonly databaseShortName: string;
}

/** Everything that is known about the node that runs HAProxy in front of OVN's databases. */
export interface BalancerFacts {
  readonly node: string;
  /** The node's state as the engine reports it, or null if there is no such container. */
  readonly state: NodeState | null;
  /** Whether the node is disconnected from the clients' network. */
  readonly cut: boolean;
  /** Whether HAProxy responds. */
  readonly answers: boolean;
  /** Whether the first response is outstanding, or a response is late. */
  readonly asking: boolean;
  /** Whether the node responds, but HAProxy does not run on it. */
  readonly isHaproxyStopped: boolean;
  /** The error in the configuration of a stopped HAProxy, if it has one. */
  readonly configError?: Quote | null;
  /** The command that starts HAProxy on the node. */
  readonly startCommand: string;
  readonly lastAnswerAt: Millis | null;
  /** The backends in HAProxy's last response. */
  readonly lastKnownBackends: readonly WatchedBackend[];
}

/**
 * Describes why the balancer cannot serve clients, as a phrase that follows its name, e.g. `is paused`. Returns null if
 * it can, or if that is not known yet.
 */
export function describeBalancerProblem({
  state,
  cut,
  answers,
  asking,
  isHaproxyStopped,
}: BalancerFacts): string | null {
  if (state === null || state === 'gone') return 'is gone';
  if (state === 'paused') return 'is paused';
  if (state === 'stopped' || state === 'created') return 'does not run';
  // The engine cannot reach the node, so the state of HAProxy is unknown.
  if (state === 'unreachable') return null;
  if (cut) return 'is cut off';
  if (answers || asking) return null;
  return isHaproxyStopped ? 'runs, but HAProxy on it does not' : 'does not respond';
}
