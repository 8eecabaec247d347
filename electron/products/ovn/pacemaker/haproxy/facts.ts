import type { NodeState } from '../../../../../shared/model/node.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import type { WatchedBackend } from './balancer-source.ts';

/** A backend of the balancer's configuration, and the database behind it. */
export interface Backend {
  /** As in haproxy.cfg, e.g. `nb`. */
  readonly name: string;
  /** Id of the database, e.g. `nb`. */
  readonly database: string;
  /** E.g. `OVN NB`. */
  readonly short: string;
}

/** Everything that is known about the balancer. */
export interface BalancerFacts {
  readonly node: string;
  /** As the engine reports it; null if there is no such container. */
  readonly state: NodeState | null;
  /** The engine has disconnected it from the network of the clients. */
  readonly cut: boolean;
  /** HAProxy responds. */
  readonly answers: boolean;
  /** There is no first response yet, or a response is late. */
  readonly asking: boolean;
  /** The node responds, but HAProxy does not run on it. */
  readonly absent: boolean;
  readonly lastAnswerAt: Millis | null;
  /** From the last response, also while there are no new ones. */
  readonly stats: readonly WatchedBackend[];
}

/** Why clients cannot be served, e.g. `is paused`. Null if they can, and before the first response. */
export function balancerProblemOf({ state, cut, answers, asking, absent }: BalancerFacts): string | null {
  if (state === null || state === 'gone') return 'is gone';
  if (state === 'paused') return 'is paused';
  if (state === 'stopped' || state === 'created') return 'does not run';
  if (state === 'unreachable') return null;
  if (cut) return 'is cut off';
  if (answers || asking) return null;
  return absent ? 'runs, but HAProxy on it does not' : 'does not respond';
}
