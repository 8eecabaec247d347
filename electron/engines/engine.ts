import type { EngineHealth, EngineNote } from '../../shared/model/engine.ts';
import type { LinkState, Millis, NodeState } from '../../shared/model/lab.ts';
import type { NodeLines } from '../../shared/node-lines.ts';

/**
 * What a node needs, named by purpose. Engines translate it to capabilities, devices and writable paths (`docker/needs.ts`).
 * - `net-admin`: create bridges, set addresses. `net-settings`: write `/proc/sys/net` of its own network.
 * - `net-raw`: raw and packet sockets. `tun`: tun devices. `low-ports`: listen on ports below 1024.
 * - `all-files`: change owners, and read and write files of other users. `file-modes`: change modes of other users' files.
 * - `become-users`: run programs as other users. `other-users`: also send signals to them.
 * - `shared-memory`: more `/dev/shm` than an engine gives by default.
 * - `containers`: run containers inside the node. Root in such a node can take over the host.
 * - `other-roots`: map root to a user of a container. LXC does that if it can write cgroups.
 */
export type Need =
  | 'net-admin'
  | 'net-raw'
  | 'tun'
  | 'net-settings'
  | 'low-ports'
  | 'all-files'
  | 'become-users'
  | 'other-users'
  | 'file-modes'
  | 'shared-memory'
  | 'containers'
  | 'other-roots';

/** What Quorate expects of every engine: to grant each need of a node, and these. */
export type Ability = Need | 'networks' | 'pause' | 'memory-limit' | 'process-limit';

/** Something that an engine cannot do as it is set up. The same words are a note of its health, and the refusal. */
export interface Lack extends EngineNote {
  readonly abilities: readonly Ability[];
}

export interface NetworkSpec {
  /** Full name, unique in the engine, e.g. `microovn-1-mgmt`. */
  readonly name: string;
  readonly lab: string;
  /** `mgmt`, `underlay`. */
  readonly role: string;
  /** CIDR, e.g. `172.28.31.0/24`. */
  readonly subnet: string;
  /** Has no route to the outside. */
  readonly internal: boolean;
  readonly labels: Readonly<Record<string, string>>;
}

export interface NodeSpec {
  /** Container name, unique in the engine, e.g. `microovn-1-node-1`. */
  readonly name: string;
  readonly lab: string;
  /** Short name and host name, e.g. `node-1`. */
  readonly node: string;
  /** Host name, if it is different, e.g. `openattic01.yourdomain.com`. */
  readonly hostname?: string;
  /** Addresses of other hosts by name, for `/etc/hosts`. */
  readonly hosts?: Readonly<Record<string, string>>;
  readonly image: string;
  /** In the order of the interfaces (eth0, eth1). Every address is static. */
  readonly networks: readonly { readonly name: string; readonly address: string }[];
  readonly needs: readonly Need[];
  readonly memoryMiB: number;
  readonly pids: number;
  /** See `LabRequest.vm`. */
  readonly vm?: true;
  /** Folders that outlive the container, e.g. `/var/lib/lxd`, so that the node's image can be replaced and its data kept. */
  readonly volumes?: readonly VolumeSpec[];
  /**
   * Reuses the volumes of this node's previous container with their data, and its `label.added`. Otherwise leftover volumes are
   * deleted and created empty.
   */
  readonly takesOver?: boolean;
  /** Name of a snapshot of this lab. The node starts from the disk and volumes saved there instead of from `image`. */
  readonly snapshot?: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly labels: Readonly<Record<string, string>>;
}

export interface VolumeSpec {
  /** Full name, unique in the engine, e.g. `lxd-1-node-1-data`. */
  readonly name: string;
  /** Mount point in the node. */
  readonly path: string;
}

export interface FoundNode {
  readonly id: string;
  readonly name: string;
  readonly lab: string;
  readonly node: string;
  readonly state: NodeState;
  readonly since: Millis | null;
  readonly exitCode: number | null;
  readonly createdAt: Millis;
  readonly memoryMiB: number;
  readonly labels: Readonly<Record<string, string>>;
  /** `EngineTraits.timeoutFactor` of its engine, for those who watch the node. Default 1. */
  readonly timeoutFactor?: number;
  /** Only set while several engines are in use. */
  readonly place?: PlaceInUse;
  /** The member of a cluster that it runs on, e.g. `m2`. Missing if the engine is a single machine. */
  readonly host?: string;
  /** Its current networks and its address in each, also while it is stopped. */
  readonly attached: readonly { readonly network: string; readonly address: string }[];
}

/** Where a lab runs. */
export interface PlaceInUse {
  /** `Place.name`, e.g. `podman`. */
  readonly name: string;
  /** `EngineTraits.cli`; null while its engine does not respond. */
  readonly cli: string | null;
}

export interface FoundNetwork {
  readonly id: string;
  readonly name: string;
  readonly lab: string;
  readonly subnet: string;
  readonly labels: Readonly<Record<string, string>>;
  /** Links that `setLink` made worse. Missing if there are none. */
  readonly links?: readonly LinkState[];
  /** See `FoundNode.place`. */
  readonly place?: PlaceInUse;
}

/** The result of a listing. `missing` says why an engine could not be asked, since an unreachable engine is not an empty one. */
export interface Found {
  readonly nodes: readonly FoundNode[];
  readonly networks: readonly FoundNetwork[];
  readonly missing: readonly string[];
}

export interface ExecResult {
  /** Exit code of the command; 124 or 137 with `timedOut` when it was killed at its deadline. */
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
  readonly timedOut: boolean;
}

export interface ExecOptions {
  /** Milliseconds; the command is killed in the node at this deadline. */
  readonly timeout: number;
  readonly signal?: AbortSignal;
  readonly stdin?: string;
  /** Called with each chunk of stdout and stderr as it arrives. */
  readonly onOutput?: (text: string) => void;
}

/** A running command in a node, with its streams. */
export interface Attached {
  write(bytes: Uint8Array): void;
  /** Closes stdin: the command sees end of file. */
  endInput(): void;
  /** Stdout, or with a tty everything the terminal prints. */
  onData(listener: (bytes: Uint8Array) => void): void;
  /** Stderr; never called with a tty. */
  onError(listener: (bytes: Uint8Array) => void): void;
  /** Called once. `exitCode` is null when the node died or the connection broke. */
  onEnd(listener: (exitCode: number | null) => void): void;
  /** Stops reading, which blocks the command once the buffers are full. */
  pause(): void;
  resume(): void;
  resize(cols: number, rows: number): Promise<void>;
  /** Ends the command in the node (SIGHUP, then SIGKILL) and closes the streams. */
  kill(): Promise<void>;
}

export interface AttachOptions {
  readonly tty: boolean;
  readonly cols?: number;
  readonly rows?: number;
  readonly environment?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
}

export interface EngineEvent {
  readonly at: Millis;
  readonly kind: 'node' | 'network';
  /**
   * `create` `start` `die` `kill` `stop` `pause` `unpause` `destroy` `oom` `connect` `disconnect`. The last two are events of the
   * node (kind `node`) and also occur each time it starts and ends. `unreachable` and `reachable`: the host of a node was lost or is back.
   * Podman reports no `stop`, and no `create` or `destroy` of networks.
   */
  readonly action: string;
  readonly lab: string;
  /** Short node name, or full network name. */
  readonly name: string;
  readonly id: string;
  readonly exitCode: number | null;
}

/** Seconds that a node has to shut down its daemons. Most need less than one, some on a busy machine more than five. */
export const graceSeconds = 10;

/** What a user would type to do what the engine does. Nodes have their full names. */
export interface EngineLines {
  readonly actions: NodeLines;
  /** Fails if the image is missing. */
  findImage(tag: string, vm: true | undefined): string;
  createNetwork(network: NetworkSpec): string;
  /** Creates a node without starting it, and connects it to all its networks. */
  createNode(node: NodeSpec): readonly string[];
  copyFile(from: string, to: string, path: string): string;
  removeNode(node: string, keepVolumes: boolean): string;
  removeNetwork(network: string): string;
  removeVolume(volume: string): string;
  /** Copies all files from one volume to another. @param image any image with `cp` */
  copyVolume(from: string, to: string, image: string): string;
  saveDisk(node: Pick<FoundNode, 'name' | 'node'>, snapshot: SnapshotId): string;
  /** Creates or removes the object that holds a record of a snapshot. */
  record(change: 'create' | 'remove', name: string): string;
}

/** What a script needs to deploy a lab without Quorate. */
export interface ScriptLines extends EngineLines {
  readonly loadImage: string;
  startAll(nodes: readonly string[]): string;
  /** What comes before a command in a node. */
  exec(node: string, hasInput: boolean): string;
  removeLab(lab: string, hasVolumes: boolean): readonly string[];
}

/** What engines differ in. */
export interface EngineTraits {
  readonly kind: 'docker' | 'podman' | 'vm' | 'incus' | 'fake';
  /** The command a user would type, with its options, e.g. `docker` or `docker --context far`. */
  readonly cli: string;
  readonly lines: EngineLines;
  /** For exported scripts. Those of another engine if its own command cannot deploy a lab. */
  readonly script: ScriptLines;
  /** How many times as long as in containers on this computer work can take. Limits are multiplied by this. Default 1. */
  readonly timeoutFactor?: number;
  /** What users should know while nodes start, e.g. `emulated: slow`. */
  readonly note?: string;
  /** What it cannot do as it is set up. Calls that need one of these are refused, and limits are left out. */
  readonly lacks?: readonly Lack[];
}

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

/** An image that Quorate built. */
export interface FoundImage {
  /** E.g. `quorate/ovn:3f2a9c81`. */
  readonly tag: string;
  /** Names of all containers and snapshots based on it, running or not, also those that Quorate did not create. */
  readonly usedBy: readonly string[];
}

export interface SnapshotId {
  readonly lab: string;
  /** Unique in its lab. */
  readonly name: string;
}

/** An operation that moves data between a lab and a snapshot. */
export type SnapshotWork = 'take' | 'restore';

/** A snapshot as the engine holds it. */
export interface FoundSnapshot extends SnapshotId {
  /** The text passed to `snapshots.begin`; null if only parts of the snapshot are left. */
  readonly record: string | null;
  /** Saved nodes, with the disk space that each one uses. With `unmeasured`, their volumes use more than that. */
  readonly saved: readonly { readonly node: string; readonly bytes: number; readonly unmeasured?: true }[];
  /** The operation that has started and not finished. */
  readonly underWay: SnapshotWork | null;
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
  /** Delays, loses or cuts what one node sends to another. Only virtual machines have this. */
  setLink?(network: string, link: LinkState): Promise<void>;
}

/** The life of nodes, from outside. */
export interface EngineNodes {
  /** Creates a node without starting it. Returns its id. @throws LabError 'engine/conflict' */
  create(spec: NodeSpec, signal: AbortSignal): Promise<string>;
  /** Resolves when the first process runs. Starting a running node succeeds. */
  start(id: string): Promise<void>;
  /** SIGTERM, then SIGKILL after `graceSeconds`. */
  stop(id: string, graceSeconds: number): Promise<void>;
  kill(id: string): Promise<void>;
  pause(id: string): Promise<void>;
  unpause(id: string): Promise<void>;
  /** Removes the node, running or not, with its volumes. `keepVolumes` keeps those of `NodeSpec.volumes` for the next container. */
  remove(id: string, options?: { readonly keepVolumes?: boolean }): Promise<void>;
  /** Attaches the node to a network with this static address. Succeeds if it is already attached. */
  connect(id: string, network: string, address: string): Promise<void>;
  disconnect(id: string, network: string): Promise<void>;
  /** Only engines with both kinds of nodes have this. @throws LabError 'input/invalid' if it cannot run virtual machines */
  checkMachines?(): Promise<void>;
}

/** Volumes are created with their nodes (`NodeSpec.volumes`), and can outlive them. */
export interface EngineVolumes {
  /** Names of the volumes of a lab. */
  list(lab: string): Promise<readonly string[]>;
  remove(name: string): Promise<void>;
}

export interface EngineSnapshots {
  /** Begins a snapshot and stores `record`, which only the caller reads. @throws LabError 'engine/conflict' when the name is taken */
  begin(snapshot: SnapshotId, record: string): Promise<void>;
  /** Saves the disk and the volumes of a node in any state. Its memory is not saved. */
  save(id: string, snapshot: SnapshotId, signal: AbortSignal): Promise<void>;
  /** Snapshots of one lab or of all, including labs that no longer exist. `measure`: also try to measure their volumes, which can take long. */
  list(lab?: string, options?: { readonly measure?: boolean }): Promise<readonly FoundSnapshot[]>;
  /** Nodes that were restored from it keep their disks. */
  remove(snapshot: SnapshotId): Promise<void>;
  /** Records that an operation has started, or with null that it has finished. The record is a volume of the lab and removed with it. */
  note(snapshot: SnapshotId, work: SnapshotWork | null): Promise<void>;
}

/** The way into a node, by its id. Observers, terminals and logs need nothing else. */
export interface NodeAccess {
  /** Returns non-zero exit codes instead of throwing. @throws LabError 'node/not-running' */
  exec(id: string, command: readonly string[], options: ExecOptions): Promise<ExecResult>;
  attach(id: string, command: readonly string[], options: AttachOptions): Promise<Attached>;
  /** Writes files owned by root. Not below `/run`, which is a tmpfs. */
  copyInto(
    id: string,
    files: readonly { readonly path: string; readonly content: string | Uint8Array; readonly mode: number }[],
  ): Promise<void>;
  /** Contents of one file; null if there is no such file. */
  copyFrom(id: string, path: string): Promise<Uint8Array | null>;
  /**
   * The regular files directly in a folder, by name; null if nothing is at that path. Like `copyFrom`, it also works while the node is stopped.
   * @throws LabError 'input/invalid' if it is a file or a link
   */
  copyFolderFrom(id: string, path: string): Promise<ReadonlyMap<string, Uint8Array> | null>;
  stats(id: string): Promise<{ readonly cpuPercent: number; readonly memoryMiB: number }>;
}

/** What exists, and when that changes. */
export interface LabListing {
  health(): Promise<EngineHealth>;
  /** Everything with Quorate's labels, of one lab or of all. Does not throw for an unreachable engine: see `missing`. */
  list(lab?: string): Promise<Found>;
  /** The current state of one node; null when it is gone or is not a node of Quorate. @throws LabError 'engine/unreachable' */
  look(id: string): Promise<FoundNode | null>;
  /** Events of nodes and networks with Quorate's labels, until the signal fires or the connection ends (`onEnd`). */
  events(onEvent: (event: EngineEvent) => void, onEnd: () => void, signal: AbortSignal): Promise<void>;
}

/**
 * What labs run on. It knows nodes and networks, but no products, and never changes objects without Quorate's labels.
 * Every call has a deadline or takes a signal. Errors are LabErrors `engine/*`. Removing something that does not exist
 * succeeds.
 */
export interface Engine extends LabListing, NodeAccess {
  readonly traits: EngineTraits;
  readonly images: EngineImages;
  readonly networks: EngineNetworks;
  readonly nodes: EngineNodes;
  readonly volumes: EngineVolumes;
  readonly snapshots: EngineSnapshots;
  close(): void;
}

/** All engines in use. They are read together. What creates or changes a lab takes that lab's own engine. */
export interface Engines extends LabListing, NodeAccess {
  readonly networks: Pick<EngineNetworks, 'subnets'>;
  readonly snapshots: Pick<EngineSnapshots, 'list'>;
  /**
   * The engine at a place (`Place.name`), by default the one that was found first. Connects to it if necessary.
   * @throws LabError 'input/unknown' | 'engine/*' with the field `on`
   */
  at(place?: string): Promise<Engine>;
  /** The engine that has this lab or its snapshots; the default one if there is no such lab. */
  of(lab: string): Promise<Engine>;
}
