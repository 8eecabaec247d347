import * as v from 'valibot';
import type { Millis } from './observed.ts';
import type { WithChangedTimers } from './timer.ts';

/**
 * How a drill breaks its target. `process`: only the database server is killed (SIGKILL), and its node keeps
 * running.
 */
export const drillFaults = ['kill', 'pause', 'cut', 'process'] as const;
export type DrillFault = (typeof drillFaults)[number];

/** The range and the default of a drill's timeout, in seconds after the fault. */
export const drillTimeoutSeconds = { unit: 's', min: 5, usual: 120, max: 600 } as const;

/** The input of a drill. `target` is the name of a node, or a role (`role-words.ts`). */
export const drillInput = {
  fault: v.picklist(drillFaults),
  target: v.optional(v.pipe(v.string(), v.maxLength(63)), 'leader'),
  /** Whether to bring the broken node back at the end, and to check the writes again. */
  restore: v.optional(v.boolean(), false),
  /** Whether to continue even if the user's data would be lost. */
  force: v.optional(v.boolean()),
  limit: v.optional(
    v.pipe(v.number(), v.integer(), v.minValue(drillTimeoutSeconds.min), v.maxValue(drillTimeoutSeconds.max)),
    drillTimeoutSeconds.usual,
  ),
} as const;

/** The validated input of a drill, with its defaults filled in. `limit` is its timeout in seconds. */
export interface DrillParameters {
  readonly fault: DrillFault;
  readonly target: string;
  readonly restore: boolean;
  readonly limit: number;
  readonly force?: boolean | undefined;
}

/** An event during a drill. */
export interface DrillEvent {
  /**
   * Which event this is:
   * - `last-write`, `first-write`: the last good write before the outage, and the first one after it.
   * - `broken`: the fault was applied.
   * - `closed`: the canary's connection to the target was closed.
   * - `candidate`, `leader`: a candidate appeared; a new leader was elected or promoted.
   * - `promote`: a promotion by hand started.
   * - `address`: the address that clients write to has moved.
   * - `gateway`: one of OVN's gateways has moved.
   * - `settled`: the roles are stable again.
   * - `other-1`, `other-2` and so on: a node or a link has changed, and not through the drill.
   */
  readonly id: string;
  readonly title: string;
  /** Milliseconds after the fault was started. Negative for events before it, e.g. the last good write. */
  readonly ms: number;
}

/** One write of the canary (the drill's test client), or one ping. */
export interface DrillSample {
  /** When it was sent, in milliseconds after the fault. */
  readonly ms: number;
  /** Milliseconds until the response or the timeout. Null while there is no response. */
  readonly took: number | null;
  /** Whether the server acknowledged it. Null while there is no response. */
  readonly ok: boolean | null;
}

/** An acknowledged write whose row does not exist any more. */
export interface LostWrite {
  /** The write's number in its series. */
  readonly n: number;
  /** When it was acknowledged, in milliseconds after the fault. */
  readonly ms: number;
  /** The node of its client (`DrillView.clients`). Missing if the canary wrote it. */
  readonly node?: string;
}

/** The counts of the writes of the client on one node. */
export interface DrillClient {
  readonly node: string;
  readonly acknowledged: number;
  readonly refused: number;
  /** Writes that got no response in time. */
  readonly unknown: number;
  /** Null until the writes were checked. */
  readonly lost: number | null;
}

/**
 * Whether a server has the canary's last acknowledged row. `stale`: the server responds, but lacks that row. `silent`:
 * the server does not respond.
 */
export interface ReadState {
  readonly node: string;
  readonly state: 'current' | 'stale' | 'silent';
}

/**
 * `recovered`: writes failed and work again. `uninterrupted`: no write failed. `limit`: writes did not work again, or
 * the roles were not stable, before the timeout.
 */
export type DrillOutcome = 'recovered' | 'uninterrupted' | 'limit';

/** Pings between two logical ports on surviving nodes. They show whether traffic flows while the databases are down. */
export interface PathView {
  /** Ports, e.g. `vm2` and `vm3`. */
  readonly from: string;
  readonly to: string;
  /** The number of pings since the fault. */
  readonly sent: number;
  /** The number of those whose response arrived before the next ping was sent. */
  readonly answered: number;
  /**
   * The longest outage since the fault, in milliseconds: the time between the answered pings before and after it.
   * Missing if no ping was missed, or the outage has not ended.
   */
  readonly gap?: number;
  /** All pings, including those before the fault. */
  readonly ticks: readonly DrillSample[];
}

/** The state or the result of a drill. Printed by `quorate drill --json`. Times are relative to the fault. */
export interface DrillView extends WithChangedTimers {
  readonly lab: string;
  /** Kind of the recipe, so that drills of different recipes can be compared. */
  readonly recipe: string;
  /** How clients reach the servers, if the recipe has several routes, e.g. `vip` or `haproxy`. */
  readonly way?: string;
  readonly fault: DrillFault;
  /**
   * `asked` is the name or role that was requested, `node` is what it resolved to, and `led` says whether that node was
   * the leader.
   */
  readonly target: { readonly asked: string; readonly node: string; readonly led: boolean };
  /** Title of the database that the canary writes to. */
  readonly database: string;
  /** When the fault was started. Null before that. */
  readonly at: Millis | null;
  /** Null until the drill has ended. */
  readonly outcome: DrillOutcome | null;
  /** With the outcome `limit`, if writes worked: what else had not settled, as a sentence. */
  readonly unsettled?: string;
  /** The time at which the drill was cancelled or failed. Set only if it ended without an outcome. */
  readonly stoppedAt?: Millis;
  /** The events of the drill, in chronological order. */
  readonly laps: readonly DrillEvent[];
  /** The counts of the canary's writes. */
  readonly writes: {
    readonly attempted: number;
    readonly acknowledged: number;
    /** Refused, timed out, or there was no server to write to. */
    readonly failed: number;
    /** The lost writes of the canary and of all `clients`. Null until the writes were checked. */
    readonly lost: readonly LostWrite[] | null;
    /** When the writes were checked. */
    readonly checkedAt?: Millis;
    /** Rows whose write was never acknowledged. They show that a write without a response can still succeed. */
    readonly unacknowledged: number | null;
    /**
     * Longest time between two acknowledged writes, in milliseconds. Null until a write is acknowledged after
     * the fault.
     */
    readonly longestGap: number | null;
    /** Why the last failed write failed. */
    readonly why: string | null;
  };
  /** The client on each node, which only uses the server there. Missing in results of earlier versions. */
  readonly clients?: readonly DrillClient[];
  /** For each server, whether it has the canary's last acknowledged row. */
  readonly reads: readonly ReadState[];
  readonly canary: {
    /** The node that it writes from. */
    readonly from: string;
    /** Time between two writes, in ms. */
    readonly every: number;
    /** Its writes. */
    readonly ticks: readonly DrillSample[];
  };
  /** The pings that ran during the drill. Null if the lab has no suitable ports, or `ping` printed nothing. */
  readonly path: PathView | null;
  /**
   * Why the canary's rows could not be removed, or null. Such rows stay until the next drill, or until the lab is
   * destroyed.
   */
  readonly left: string | null;
  /** Whether the broken node was brought back. */
  readonly restored: boolean;
  /** When it was brought back. */
  readonly restoredAt?: Millis;
  /** The commands that bring the node back. `on` is `engine` or a node. Empty if a supervisor restarts the server. */
  readonly remedy: readonly { readonly on: string; readonly line: string }[];
}

/**
 * Whether simply starting the broken node would bring it back as a second primary. That happens if another node was
 * promoted by hand.
 */
export function willReturnAsSecondPrimary({
  fault,
  restored,
  remedy,
}: Pick<DrillView, 'fault' | 'restored' | 'remedy'>): boolean {
  // Only after such a promotion does the repair need commands in a node, besides those of the engine.
  const wasOtherNodePromoted = remedy.some(({ on }) => on !== 'engine');
  return fault !== 'process' && !restored && wasOtherNodePromoted;
}

/** Counts the acknowledged writes of all clients. */
export function countAcknowledgedWrites({ writes, clients = [] }: Pick<DrillView, 'writes' | 'clients'>): number {
  return clients.reduce((sum, { acknowledged }) => sum + acknowledged, writes.acknowledged);
}

/** Finds an event by its id. */
export function findDrillEvent(drill: Pick<DrillView, 'laps'>, id: string): DrillEvent | undefined {
  return drill.laps.find((event) => event.id === id);
}

const nullableNumber = v.nullable(v.number());

/** The stored result of a drill, to compare it with others. The lab may not exist any more. */
export const storedDrill = v.object({
  lab: v.string(),
  recipe: v.string(),
  /** How clients reached the servers, e.g. `vip`. */
  way: v.exactOptional(v.string()),
  fault: v.picklist(drillFaults),
  /** The broken node. */
  node: v.string(),
  /** Whether that node was the leader. */
  led: v.boolean(),
  at: v.number(),
  outcome: v.picklist(['recovered', 'uninterrupted', 'limit']),
  /** Milliseconds from the fault to the new leader. Null if there was none. */
  leader: nullableNumber,
  /** Milliseconds from the fault to the first good write. Null if there was none. */
  write: nullableNumber,
  /** Longest time between two acknowledged writes, in milliseconds. Missing in results of earlier versions. */
  gap: v.exactOptional(nullableNumber),
  /** Number of lost writes. Null if they could not be checked. */
  lost: nullableNumber,
});
export type StoredDrill = v.InferOutput<typeof storedDrill>;

/** Builds the result to store for a drill. Null if it did not finish. */
export function toStoredDrill(drill: DrillView): StoredDrill | null {
  const { lab, recipe, way, fault, target, at, outcome, writes } = drill;
  if (at === null || outcome === null) return null;
  const getEventMs = (id: string) => findDrillEvent(drill, id)?.ms ?? null;
  return {
    lab,
    recipe,
    ...(way === undefined ? {} : { way }),
    fault,
    node: target.node,
    led: target.led,
    at,
    outcome,
    leader: getEventMs('leader'),
    write: getEventMs('first-write'),
    gap: writes.longestGap,
    lost: writes.lost?.length ?? null,
  };
}
