import type { Readable } from 'node:stream';
import type { EngineHealth } from '../../shared/model/engine.ts';
import type {
  EngineEvent,
  Found,
  FoundImage,
  FoundNetwork,
  FoundNode,
  FoundSnapshot,
  SnapshotId,
  SnapshotWork,
} from './found.ts';
import type { EngineLinks, EngineSidecars, LinkWork } from './links.ts';
import type { NodeAccess } from './node-access.ts';
import type { NetworkSpec, NodeSpec } from './specs.ts';
import type { EngineTraits } from './traits.ts';

/** Seconds that a node has to shut down its daemons. Most need less than one, some on a busy machine more than five. */
export const graceSeconds = 10;

export interface ImageSource {
  /** Full tag, e.g. `quorate/ovn:3f2a9c81`. */
  readonly tag: string;
  /** Tar of a build context with a plain Dockerfile, or of a root file system. */
  readonly tar: NodeJS.ReadableStream;
}

/** What a virtual machine needs of a container image. */
export interface ImageFiles {
  /** Changes with the content. */
  readonly id: string;
  /** Of its programs, e.g. `amd64`. An engine on another machine can have another one than this computer. */
  readonly architecture: string;
  /** The OCI image configuration: `Env`, `Entrypoint`, `Cmd` and so on. */
  readonly config: object;
  /** Writes all files as a tar. */
  writeTo(target: NodeJS.WritableStream, signal: AbortSignal): Promise<void>;
}

/** The node images of an engine. */
export interface EngineImages {
  has(tag: string): Promise<boolean>;
  /** @throws LabError 'image/unavailable' when no registry has it or none can be reached */
  pull(tag: string, onLine: (line: string) => void, signal: AbortSignal): Promise<void>;
  import(source: ImageSource, signal: AbortSignal): Promise<void>;
  /** @throws LabError 'image/build-failed' with the end of the log */
  build(source: ImageSource, onLine: (line: string) => void, signal: AbortSignal): Promise<void>;
  /** @throws LabError 'engine/conflict' while a container uses it */
  remove(tag: string): Promise<void>;
  /** All images named `quorate/…`. */
  list(): Promise<readonly FoundImage[]>;
  /** Only container engines have this. @throws LabError 'image/unavailable' */
  files?(tag: string): Promise<ImageFiles>;
  /** Makes what nodes with `NodeSpec.vm` start from, of an image in the container engine. */
  prepareDisk?(tag: string, onLine: (line: string) => void, signal: AbortSignal): Promise<void>;
}

export interface EngineNetworks {
  /** @throws LabError 'engine/subnet-taken' | 'engine/conflict' */
  create(spec: NetworkSpec, signal: AbortSignal): Promise<FoundNetwork>;
  remove(name: string): Promise<void>;
  /** Subnets of all the engine's networks, also those that Quorate did not create. */
  subnets(): Promise<readonly { readonly subnet: string; readonly name: string }[]>;
  /** The networks of all labs, in one request. Only `Engine.list` has all their `links`. */
  list(): Promise<readonly FoundNetwork[]>;
  /**
   * The frames from and to a node, before faults of links act, until the stream is destroyed. It has the format of
   * `commands/demux.ts`: pcap as stdout, and as stderr the running total of `N packets dropped by switch`. Only virtual
   * machines have this.
   */
  tap?(network: string, node: string): Promise<Readable | undefined>;
}

/** The life of nodes, from outside. */
export interface EngineNodes {
  /** Creates a node without starting it. Returns its id. @throws LabError 'engine/conflict' */
  create(spec: NodeSpec, signal: AbortSignal): Promise<string>;
  /**
   * Resolves when the first process runs. Starting a running node succeeds.
   * @param onCommand gets the further calls that give the node its faults of links again
   */
  start(id: string, onCommand?: LinkWork['onCommand']): Promise<void>;
  /** SIGTERM, then SIGKILL after `graceSeconds`. */
  stop(id: string, graceSeconds: number): Promise<void>;
  kill(id: string): Promise<void>;
  pause(id: string): Promise<void>;
  unpause(id: string): Promise<void>;
  /**
   * Removes the node, running or not, with its volumes. `keepVolumes` keeps those of `NodeSpec.volumes` for the next
   * container.
   */
  remove(id: string, options?: { readonly keepVolumes?: boolean }): Promise<void>;
  /** Attaches the node to a network with this static address. Succeeds if it is already attached. */
  connect(id: string, network: string, address: string): Promise<void>;
  disconnect(id: string, network: string): Promise<void>;
  /**
   * Only engines with both kinds of nodes have this.
   * @throws LabError 'input/invalid' if it cannot run virtual machines
   */
  checkMachines?(): Promise<void>;
}

/** Volumes are created with their nodes (`NodeSpec.volumes`), and can outlive them. */
export interface EngineVolumes {
  /** Names of the volumes of a lab. */
  list(lab: string): Promise<readonly string[]>;
  remove(name: string): Promise<void>;
}

export interface EngineSnapshots {
  /**
   * Begins a snapshot and stores `record`, which only the caller reads.
   * @throws LabError 'engine/conflict' when the name is taken
   */
  begin(snapshot: SnapshotId, record: string): Promise<void>;
  /** Saves the disk and the volumes of a node in any state. Its memory is not saved. */
  save(id: string, snapshot: SnapshotId, signal: AbortSignal): Promise<void>;
  /**
   * Snapshots of one lab or of all, including labs that no longer exist.
   * @param options `measure`: also try to measure their volumes, which can take long. `onlyRecords`: `saved` may stay
   *   empty, which is faster
   */
  list(
    lab?: string,
    options?: { readonly measure?: boolean; readonly onlyRecords?: boolean },
  ): Promise<readonly FoundSnapshot[]>;
  /** Nodes that were restored from it keep their disks. */
  remove(snapshot: SnapshotId): Promise<void>;
  /**
   * Records that an operation has started, or with null that it has finished. The record is a volume of the lab and
   * removed with it.
   */
  note(snapshot: SnapshotId, work: SnapshotWork | null): Promise<void>;
}

/** What exists, and when that changes. */
export interface LabListing {
  health(): Promise<EngineHealth>;
  /**
   * Everything with Quorate's labels, of one lab or of all. Does not throw for an unreachable engine: see `missing`.
   */
  list(lab?: string): Promise<Found>;
  /**
   * The current state of one node; null when it is gone or is not a node of Quorate.
   * @throws LabError 'engine/unreachable'
   */
  look(id: string): Promise<FoundNode | null>;
  /** Events of nodes and networks with Quorate's labels, until the signal fires or the connection ends (`onEnd`). */
  events(onEvent: (event: EngineEvent) => void, onEnd: () => void, signal: AbortSignal): Promise<void>;
}

/**
 * What labs run on. It knows nodes and networks, but no products, and never changes objects without Quorate's labels.
 * Every call has a deadline or takes a signal. Errors are LabErrors `engine/*`. Removing something that does not exist
 * succeeds. A method is optional if only one kind of engine has a use for it. `traits.lacks` is something else: what an
 * engine could do, but not as it is set up.
 */
export interface Engine extends LabListing, NodeAccess {
  readonly traits: EngineTraits;
  readonly images: EngineImages;
  readonly networks: EngineNetworks;
  readonly nodes: EngineNodes;
  readonly links: EngineLinks;
  readonly sidecars: EngineSidecars;
  readonly volumes: EngineVolumes;
  readonly snapshots: EngineSnapshots;
  close(): void;
}

/** Container engines other than the default one. */
export interface Alternatives {
  /** Those that respond, best first. */
  readonly others: readonly Engine[];
  /** If Docker is installed but cannot be used, the command that changes this, in backticks. */
  readonly dockerFix: string | null;
}

/** All engines in use. They are read together. What creates or changes a lab takes that lab's own engine. */
export interface Engines extends LabListing, NodeAccess {
  readonly networks: Pick<EngineNetworks, 'subnets' | 'list'>;
  readonly snapshots: Pick<EngineSnapshots, 'list'>;
  /**
   * The engine of a target (`EngineTarget.name`), by default the one that was found first. Connects to it if necessary.
   * @throws LabError 'input/unknown' | 'engine/*' with the field `on`
   */
  at(target?: string): Promise<Engine>;
  /** What could run a lab that the default engine cannot. Nothing if the user has chosen that engine. */
  alternatives(): Promise<Alternatives>;
  /** The engine that has this lab or its snapshots; the default one if there is no such lab. */
  of(lab: string): Promise<Engine>;
}
