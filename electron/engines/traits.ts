import type { NodeLines } from '../../shared/node-lines.ts';
import type { FoundNode, SnapshotId } from './found.ts';
import type { Lack, NetworkSpec, NodeSpec } from './specs.ts';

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
  /**
   * How many times as long as in containers on this computer work can take. Limits are multiplied by this. Default 1.
   */
  readonly timeoutFactor?: number;
  /** Whether `Engine.sidecars` can run any. */
  readonly hasSidecars?: true;
  /** What users should know while nodes start, e.g. `emulated: slow`. */
  readonly note?: string;
  /** What it cannot do as it is set up. Calls that need one of these are refused, and limits are left out. */
  readonly lacks?: readonly Lack[];
}

/** Whether an engine builds images and runs containers from them itself. */
export const runsContainers = ({ kind }: Pick<EngineTraits, 'kind'>): boolean =>
  kind === 'docker' || kind === 'podman' || kind === 'fake';
