import type { ImageState } from './recipe.ts';
import type { Snapshot } from './snapshot.ts';

/** The state of the container engine. Each failure has a reason and a fix. */
export interface EngineHealth {
  /**
   * `looking`: the first search for the engine's socket is running. `missing`: no socket was found. `denied`: the user
   * may not open the socket. `stopped`: the socket exists, but nothing responds.
   */
  readonly state: 'looking' | 'ready' | 'missing' | 'denied' | 'stopped';
  /** `docker` or `podman`. Null if none was found. */
  readonly engine: string | null;
  readonly version: string | null;
  readonly apiVersion: string | null;
  readonly cores: number | null;
  readonly memoryMiB: number | null;
  /** Set if the engine runs containers with an AppArmor profile. A recipe's privileges say if its nodes are exempt. */
  readonly appArmor?: true;
  /** The sockets that were tried, each with its result, e.g. `/var/run/docker.sock: no such file`. */
  readonly tried: readonly string[];
  readonly message: string;
  /** A command that fixes the problem. Empty if there is none. */
  readonly fix: string;
  /** Known problems that affect labs although the engine responds. Missing if there are none. */
  readonly notes?: readonly EngineNote[];
}

/** A known problem of an engine. */
export interface EngineNote {
  readonly message: string;
  readonly why: string;
  /** A command that fixes the problem. Empty if there is none. */
  readonly fix: string;
  /** Set if all or most labs are refused because of the problem, although the engine's `state` is `ready`. */
  readonly blocksLabs?: true;
}

/** An engine target: a container engine on which labs can run. */
export interface EnginePlace {
  /** What `--on` takes, e.g. `docker`, `podman` or the name of a Docker context. */
  readonly name: string;
  /** The name to display, e.g. `Docker`. */
  readonly title: string;
  /** Whether labs run there if nothing else is chosen. */
  readonly isDefault: boolean;
  /** Missing unless the command has checked the engine's health. */
  readonly health?: EngineHealth;
}

/** A node image from another version of Quorate, e.g. `quorate/ovn:3f2a9c81`, and the containers that use it. */
export interface OldImage {
  readonly tag: string;
  readonly usedBy: readonly string[];
  /** Its disk space. A layer that several images share counts for only one of them. Null if it is unknown. */
  readonly bytes: number | null;
  /** The engine target that stores the image. Missing for the engine that Quorate found first. */
  readonly place?: string;
}

/** The result of removing an old image. */
export interface RemovedImage {
  readonly tag: string;
  /** Why it could not be removed. Empty if it was removed. */
  readonly why: string;
  /** The engine target that stores the image. Missing for the engine that Quorate found first. */
  readonly place?: string;
}

/** The preflight check of a container engine: what a container with the settings of a node could do. */
export interface Kernel {
  /** The engine target, as `--on` names it. */
  readonly place: string;
  /** What nodes need. Null if nothing was tested, because the engine has no image yet or the check could not run. */
  readonly nodeChecks: readonly NodeCheck[] | null;
  /** What link faults and captures need. Null if that was not tested, usually because their image is not built. */
  readonly checks: readonly KernelCheck[] | null;
  /** Why the check could not run. */
  readonly whyNotRun?: string;
}

/**
 * The result of testing something that nodes need.
 * - `start`: a container starts with the settings of a node.
 * - `signal`: its processes can signal each other.
 * - `unconfined-signal`: they can without an AppArmor profile. Only tested if `signal` has failed with one.
 * - `tun`: it can use /dev/net/tun.
 * - `packet-socket`: it can open a packet socket.
 */
export interface NodeCheck {
  readonly ability: 'start' | 'signal' | 'unconfined-signal' | 'tun' | 'packet-socket';
  readonly works: boolean;
  /** The error message of the test, if it failed. */
  readonly why?: string;
}

/**
 * The result of testing a kernel feature.
 * - `drop` is needed for cuts and packet loss.
 * - `delay` is needed for delays, rate limits and all faults on an underlay.
 * - `capture` is needed for packet captures.
 */
export interface KernelCheck {
  readonly ability: 'drop' | 'delay' | 'capture';
  readonly works: boolean;
  /** The error message of the test command, if it failed. */
  readonly why?: string;
}

/** The report of `quorate doctor`: whether labs can run on this machine. */
export interface Diagnosis {
  readonly engine: EngineHealth;
  readonly images: readonly { readonly recipe: string; readonly image: ImageState }[];
  readonly oldImages: readonly OldImage[];
  /** The disk space of all node images, old and current. Null if it is unknown. */
  readonly imageBytes: number | null;
  readonly snapshots: readonly Snapshot[];
  readonly kernels: readonly Kernel[];
  /** The engine targets. Missing if there is only one. */
  readonly places?: readonly EnginePlace[];
  /** Only with `--clean`: the old images that Quorate has tried to remove. */
  readonly removed?: readonly RemovedImage[];
  /** Only with `--clean`: the disk space that the removal has freed. Null if it is unknown. */
  readonly freedBytes?: number | null;
  /** Only with `--clean`: the labs that Quorate has forgotten, because their engine no longer exists. */
  readonly forgotten?: readonly string[];
}

/** An Incus cluster that labs can run on. */
export interface Remote extends Pick<EngineHealth, 'state' | 'message'> {
  readonly name: string;
  /** The engine target, as `--on` names it, e.g. `incus:lab`. */
  readonly place: string;
  readonly project: string;
  readonly addresses: readonly string[];
}
