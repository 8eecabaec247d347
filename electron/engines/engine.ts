import type { Readable } from 'node:stream';
import type { EngineHealth } from '../../shared/model/engine.ts';
import type { EngineClients } from './clients.ts';
import type {
  EngineEvent,
  FoundResources,
  FoundImage,
  FoundNetwork,
  FoundNode,
  FoundSnapshot,
  SnapshotId,
  SnapshotOperation,
} from './found-resources.ts';
import type { EngineLinks, EngineSidecars, LinkChangeOptions } from './links.ts';
import type { NodeAccess } from './node-access.ts';
import type { EnginePreflight } from './preflight.ts';
import type { NetworkSpec, NodeSpec } from './specs.ts';
import type { EngineTraits } from './traits.ts';

/**
 * Seconds that a node gets to shut down its daemons before it is killed. Most nodes need less than one second, but on a
 * busy machine some need more than five.
 */
export const stopGraceSeconds = 10;

/** The input from which an engine builds or imports an image. */
export interface ImageSource {
  /** Full tag, e.g. `quorate/ovn:3f2a9c81`. */
  readonly tag: string;
  /** A tar archive of either a build context with a plain Dockerfile or a root file system. */
  readonly tar: NodeJS.ReadableStream;
  /**
   * For a build: leaves no image without a tag. If it fails or is cancelled, the images of its steps are removed.
   * Otherwise its earlier stages get tags, so that they serve as a cache until unused images are cleaned up.
   */
  readonly tidiesSteps?: true;
}

/** The parts of a container image that are needed to boot a virtual machine from it. */
export interface ImageFiles {
  /** The image id, which changes whenever the content does. */
  readonly id: string;
  /** The CPU architecture of the image, e.g. `amd64`. For a remote engine it can differ from that of this computer. */
  readonly architecture: string;
  /** The OCI image configuration: `Env`, `Entrypoint`, `Cmd` and so on. */
  readonly config: object;
  /** Writes the image's root file system to `target` as a tar archive. */
  writeTo(target: NodeJS.WritableStream, signal: AbortSignal): Promise<void>;
}

/** The node images of an engine. */
export interface EngineImages {
  exists(tag: string): Promise<boolean>;
  /** Whether the engine has this image, but for another processor. Only container engines implement it. */
  hasOtherArchitecture?(tag: string): Promise<boolean>;
  /** @throws LabError 'image/unavailable' when no registry has it or none can be reached */
  pull(tag: string, onLine: (line: string) => void, signal: AbortSignal): Promise<void>;
  import(source: ImageSource, signal: AbortSignal): Promise<void>;
  /** @throws LabError 'image/build-failed' with the end of the log */
  build(source: ImageSource, onLine: (line: string) => void, signal: AbortSignal): Promise<void>;
  /** @throws LabError 'engine/conflict' while a container uses it */
  remove(tag: string): Promise<void>;
  /** All images named `quorate/…`. */
  list(): Promise<readonly FoundImage[]>;
  /**
   * Returns the disk space in bytes of each image that this engine itself stores, by tag. A shared layer counts once.
   * @param removalGroups groups of tags in the order in which they might be removed. The sizes within a group add up
   *   to what its removal frees once the earlier groups are gone
   */
  measure?(removalGroups: readonly (readonly string[])[]): Promise<ReadonlyMap<string, number>>;
  /** Whether the engine can keep the space of these images for up to 8 hours after their removal. */
  delaysFreeing?(tags: readonly string[]): Promise<boolean>;
  /**
   * Gives access to the contents of an image. Only container engines implement it.
   * @throws LabError 'image/unavailable'
   */
  openFiles?(tag: string): Promise<ImageFiles>;
  /** Converts an image in the container engine into the disk from which nodes with `NodeSpec.vm` boot. */
  prepareDisk?(tag: string, onLine: (line: string) => void, signal: AbortSignal): Promise<void>;
}

/** The networks of an engine. */
export interface EngineNetworks {
  /** @throws LabError 'engine/subnet-taken' | 'engine/conflict' */
  create(spec: NetworkSpec, signal: AbortSignal): Promise<FoundNetwork>;
  remove(name: string): Promise<void>;
  /** Lists the subnets of all the engine's networks, including those that Quorate did not create. */
  listSubnets(): Promise<readonly { readonly subnet: string; readonly name: string }[]>;
  /**
   * Lists the networks of all labs in one request. Their link faults can be incomplete; `Engine.list` returns all of
   * them.
   */
  list(): Promise<readonly FoundNetwork[]>;
  /**
   * Lists the *leftovers* of earlier labs with this name: unused networks that `remove` could only hide from all other
   * listings. They keep their names and subnets until the engine restarts. Missing if the engine has no such fault.
   */
  listLeftovers?(lab: string): Promise<readonly FoundNetwork[] | undefined>;
  /**
   * Captures the Ethernet frames from and to a node, before link faults are applied, until the stream is destroyed. The
   * stream multiplexes two channels, as Docker does for a command: stdout carries pcap data, and stderr the running
   * total `N packets dropped by switch`. Only the engine for virtual machines implements it.
   */
  tap?(network: string, node: string): Promise<Readable | undefined>;
}

/** Lifecycle operations on nodes. */
export interface EngineNodes {
  /** Creates a node without starting it. Returns its id. @throws LabError 'engine/conflict' */
  create(spec: NodeSpec, signal: AbortSignal): Promise<string>;
  /**
   * Starts a node and resolves when its first process runs. Starting a running node succeeds.
   * @param onCommand is called for each command with which the engine reapplies the node's link faults
   */
  start(id: string, onCommand?: LinkChangeOptions['onCommand']): Promise<void>;
  /** SIGTERM, then SIGKILL after `graceSeconds`. */
  stop(id: string, graceSeconds: number): Promise<void>;
  kill(id: string): Promise<void>;
  pause(id: string): Promise<void>;
  unpause(id: string): Promise<void>;
  /**
   * Removes the node, running or not, with its volumes. With `keepVolumes`, the volumes in `NodeSpec.volumes` remain
   * for the container that replaces it.
   */
  remove(id: string, options?: { readonly keepVolumes?: boolean }): Promise<void>;
  /** Attaches the node to a network with this static address. Succeeds if it is already attached. */
  connect(id: string, network: string, address: string): Promise<void>;
  disconnect(id: string, network: string): Promise<void>;
  /**
   * Checks that the engine can run virtual machines. Only engines that run both containers and virtual machines
   * implement it.
   * @throws LabError 'input/invalid' if it cannot run virtual machines
   */
  checkVmSupport?(): Promise<void>;
}

/** Volumes are created with their nodes (`NodeSpec.volumes`), and can outlive them. */
export interface EngineVolumes {
  /** Names of the volumes of a lab. */
  list(lab: string): Promise<readonly string[]>;
  remove(name: string): Promise<void>;
}

/**
 * A copy of a running node's disk and volumes, from which the node is saved. The node only has to be paused for the
 * last update of the copy. Call either `save` or `discard` in the end.
 */
export interface StagedNode {
  /**
   * Copies what has changed since the last update. If the node is paused, the copy is exact afterwards.
   * @throws LabError 'engine/refused' if it cannot be made exact
   */
  update(nodeState: 'running' | 'paused', signal: AbortSignal): Promise<void>;
  /** Adds the copy to the snapshot. The node may run again meanwhile. */
  save(signal: AbortSignal): Promise<void>;
  /** Removes the copy. Does nothing once it has been saved. */
  discard(): Promise<void>;
}

/** A saved node whose files are to be put on another image. */
export interface NodeCarry {
  readonly node: string;
  /** The snapshot that has the node, and one that has begun and gets the result. The node's volumes are left out. */
  readonly from: SnapshotId;
  readonly to: SnapshotId;
  readonly image: string;
  /** The absolute paths of folders that are carried as a whole, whatever the new image has there. */
  readonly dataFolders: readonly string[];
}

/** A file that both a node and its new image have changed. The node's version hides that of the image. */
export interface HiddenFile {
  readonly path: string;
  readonly isProgram: boolean;
}

/** Stores the disks and volumes of a lab's nodes as named snapshots. */
export interface EngineSnapshots {
  /**
   * Begins a snapshot.
   * @param record the caller's description of the snapshot, which the engine stores without reading it
   * @throws LabError 'engine/conflict' when the name is taken
   */
  begin(snapshot: SnapshotId, record: string): Promise<void>;
  /** Replaces the record that was passed to `begin`. The saved nodes stay. */
  replaceRecord(snapshot: SnapshotId, record: string): Promise<void>;
  /** Saves the disk and the volumes of a node in any state. Its memory is not saved. */
  save(id: string, snapshot: SnapshotId, signal: AbortSignal): Promise<void>;
  /**
   * Begins to save a running node without pausing it, by making a first copy. Returns null if the engine cannot.
   * @throws LabError 'engine/refused' if this node cannot be copied, which `save` may still be able to do
   */
  stage(id: string, snapshot: SnapshotId, signal: AbortSignal): Promise<StagedNode | null>;
  /**
   * Saves a disk that consists of another image and all that a saved node has changed in its own. It only works on
   * container engines.
   * @throws LabError 'engine/refused' if the files cannot be copied
   */
  carry?(carry: NodeCarry, signal: AbortSignal): Promise<readonly HiddenFile[]>;
  /**
   * Lists the snapshots of one lab or of all labs, including labs that no longer exist. Measuring the size of their
   * volumes can be slow. Skipping the list of their saved nodes is faster.
   */
  list(
    lab?: string,
    options?: { readonly measuresVolumes?: boolean; readonly skipsSavedNodes?: boolean },
  ): Promise<readonly FoundSnapshot[]>;
  /** Removes a snapshot. Nodes that were restored from it keep their disks. */
  remove(snapshot: SnapshotId): Promise<void>;
  /**
   * Sets a marker while a snapshot operation runs. Null clears the marker. It is stored as a volume of the lab, and is
   * removed with the lab.
   */
  markOperation(snapshot: SnapshotId, operation: SnapshotOperation | null): Promise<void>;
}

/** The read-only part of an engine: its health, the nodes and networks that exist, and their events. */
export interface LabListing {
  health(): Promise<EngineHealth>;
  /**
   * Lists the nodes and networks that have Quorate's labels, for one lab or all labs. If an engine is unreachable, this
   * does not throw, but says so in `FoundResources.listingErrors`.
   */
  list(lab?: string): Promise<FoundResources>;
  /**
   * Returns the current state of one node, or null if it is gone or was not created by Quorate.
   * @throws LabError 'engine/unreachable'
   */
  inspectNode(id: string): Promise<FoundNode | null>;
  /**
   * Subscribes to the events of nodes and networks that have Quorate's labels, until the signal aborts or the
   * connection closes (`onEnd`).
   */
  events(onEvent: (event: EngineEvent) => void, onEnd: () => void, signal: AbortSignal): Promise<void>;
}

/**
 * A runtime on which labs run: Docker, Podman, Incus, LXD or QEMU. An engine knows nodes and networks but no products,
 * and never changes objects that lack Quorate's labels. Every call has a deadline or takes a signal, and fails with a
 * LabError `engine/*`. Removing an object that does not exist succeeds.
 * A method that applies to only one kind of engine is optional. A feature that only the engine's present configuration
 * lacks is listed in `traits.unsupportedFeatures`.
 */
export interface Engine extends LabListing, NodeAccess {
  readonly traits: EngineTraits;
  readonly images: EngineImages;
  readonly networks: EngineNetworks;
  readonly nodes: EngineNodes;
  readonly links: EngineLinks;
  readonly sidecars: EngineSidecars;
  readonly clients: EngineClients;
  readonly volumes: EngineVolumes;
  readonly snapshots: EngineSnapshots;
  /** Only container engines have one. */
  readonly preflight?: EnginePreflight | undefined;
  close(): void;
}

/** Container engines other than the default one. */
export interface AlternativeEngines {
  /** The engines that respond, in order of preference. */
  readonly respondingEngines: readonly Engine[];
  /** If Docker is installed but unusable, the command that repairs it, in backticks. */
  readonly dockerFix: string | null;
}

/**
 * All engines in use, merged for reading. Code that creates or changes a lab gets that lab's own engine from
 * `getByTarget` or `getForLab`.
 */
export interface Engines extends LabListing, NodeAccess {
  readonly networks: Pick<EngineNetworks, 'listSubnets' | 'list'>;
  readonly snapshots: Pick<EngineSnapshots, 'list'>;
  /**
   * Returns the engine of a target (`EngineTarget.name`), and connects to it if necessary. Without a target, returns
   * the default engine, which is the one that was discovered first.
   * @throws LabError 'input/unknown' | 'engine/*' with the field `on`
   */
  getByTarget(target?: string): Promise<Engine>;
  /**
   * Finds other engines that could run a lab which the default engine cannot. Finds none if the user chose the default
   * engine explicitly.
   */
  findAlternatives(): Promise<AlternativeEngines>;
  /** Returns the engine that has this lab or its snapshots, or the default engine if there is no such lab. */
  getForLab(lab: string): Promise<Engine>;
}
