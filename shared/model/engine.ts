import type { KernelCheck } from './link.ts';

/** The state of an engine. Each failure has a reason and a fix. */
export interface EngineHealth {
  /**
   * Whether the engine is usable.
   * - `looking`: the first search for it is still running.
   * - `missing`: no socket was found.
   * - `denied`: this user may not use the socket.
   * - `stopped`: the socket exists, but nothing responds.
   */
  readonly state: 'looking' | 'ready' | 'missing' | 'denied' | 'stopped';
  /** The kind of engine: `docker`, `podman`, `vm` or `incus`. Null if none was found. */
  readonly engine: string | null;
  readonly version: string | null;
  readonly apiVersion: string | null;
  readonly cores: number | null;
  readonly memoryMiB: number | null;
  /**
   * Set if the engine runs containers with an AppArmor profile. A recipe's privileges say whether its nodes are exempt.
   */
  readonly appArmor?: true;
  /**
   * How far the engine's clock is ahead of this computer's, in milliseconds; negative if it is behind. Missing if the
   * difference is too small to measure, or the engine does not report its time.
   */
  readonly clockOffsetMs?: number;
  /** The addresses that were tried, each with its result, e.g. `/var/run/docker.sock: no such file`. */
  readonly tried: readonly string[];
  readonly message: string;
  /** A command that fixes the problem. Empty if there is none. */
  readonly fix: string;
  /** Problems that can hinder labs even though the engine responds. Missing if there are none. */
  readonly notes?: readonly EngineNote[];
}

export interface EngineNote {
  readonly message: string;
  readonly why: string;
  /** A command that fixes the problem. Empty if there is none. */
  readonly fix: string;
  /** Set if all or most labs are refused because of the problem. */
  readonly blocksLabs?: true;
  /** Set if the preflight check has found the problem. */
  readonly isFromPreflight?: true;
  /** The error that the preflight check got. */
  readonly detail?: string;
}

/** Returns the problem because of which an engine that responds refuses all or most labs, if it has one. */
export const findBlockingNote = ({ notes }: Pick<EngineHealth, 'notes'>): EngineNote | undefined =>
  notes?.find(({ blocksLabs }) => blocksLabs);

/**
 * What the preflight check tries for nodes. `unconfined-signal` is a signal without an AppArmor profile, which is only
 * tried if `signal` has failed with one.
 */
export const nodeAbilities = ['start', 'signal', 'unconfined-signal', 'tun', 'packet-socket'] as const;

/** The result of trying one of the {@link nodeAbilities}. */
export interface NodeCheck extends Omit<KernelCheck, 'ability'> {
  readonly ability: (typeof nodeAbilities)[number];
}

/** The result of trying one thing that labs need. */
export type PreflightCheck = NodeCheck | KernelCheck;

/** What a container with the settings of a node could do on an engine. */
export interface PreflightResult {
  /** Leaves out what was not tried. */
  readonly checks: readonly PreflightCheck[];
  /** Why the check could not run. It then says nothing about labs. */
  readonly whyNotRun?: string;
}

/** An engine target: one place where labs can run. */
export interface EngineTargetInfo {
  /** What `--on` takes, e.g. `docker`, `podman` or the name of a Docker context. */
  readonly name: string;
  /** The name to display, e.g. `Docker`. */
  readonly title: string;
  /** Whether labs run on this target unless another is chosen. */
  readonly isDefault: boolean;
  /** Only set if the caller has asked for the health of the targets. */
  readonly health?: EngineHealth;
}
