import type { NodeCommandTemplates } from '../../shared/node-command-templates.ts';
import type { FoundNode, SnapshotId } from './found-resources.ts';
import type { UnsupportedFeature, NetworkSpec, NodeSpec } from './specs.ts';

/**
 * Formats the shell commands that are equivalent to the engine's API calls, for showing to the user. Nodes are given by
 * their full names.
 */
export interface EngineCommandLines {
  /** The commands that start, stop, cut etc. a node, with placeholders such as `{node}`. */
  readonly nodeActionTemplates: NodeCommandTemplates;
  /** Returns a command that fails if the image is missing. */
  findImage(tag: string, isVm: true | undefined): string;
  createNetwork(network: NetworkSpec): string;
  /** Returns the commands that create a node without starting it and connect it to all its networks. */
  createNode(node: NodeSpec): readonly string[];
  copyFile(from: string, to: string, path: string): string;
  removeNode(node: string, keepVolumes: boolean): string;
  removeNetwork(network: string): string;
  removeVolume(volume: string): string;
  /** Returns a command that copies all files from one volume to another. @param image any image with `cp` */
  copyVolume(from: string, to: string, image: string): string;
  saveDisk(node: Pick<FoundNode, 'name' | 'node'>, snapshot: SnapshotId): string;
  /** Returns a command that creates or removes the object that holds a snapshot's record. */
  changeSnapshotRecord(change: 'create' | 'remove', name: string): string;
}

/** The additional shell commands that an exported script needs to deploy a lab without Quorate. */
export interface ScriptCommandLines extends EngineCommandLines {
  readonly loadImage: string;
  startAll(nodes: readonly string[]): string;
  /** Returns the prefix that runs a command in a node. */
  execPrefix(node: string, hasInput: boolean): string;
  removeLab(lab: string, hasVolumes: boolean): readonly string[];
}

/** The properties in which engines differ. */
export interface EngineTraits {
  readonly kind: 'docker' | 'podman' | 'vm' | 'incus' | 'fake';
  /** The engine's CLI as a user would type it, with options, e.g. `docker` or `docker --context far`. */
  readonly cli: string;
  readonly commandLines: EngineCommandLines;
  /** The commands for exported scripts. They are another engine's if this engine's CLI cannot deploy a lab. */
  readonly scriptCommandLines: ScriptCommandLines;
  /** How much slower the engine can be than local containers. Timeouts are multiplied by this. Default 1. */
  readonly timeoutFactor?: number;
  /** Whether `Engine.sidecars` is supported. */
  readonly hasSidecars?: true;
  /** A short notice shown while nodes start, e.g. `emulated: slow`. */
  readonly nodeStartNotice?: string;
  /**
   * The features that the engine does not support in its present configuration. Calls that need one are refused, except
   * that unsupported resource limits are omitted.
   */
  readonly unsupportedFeatures?: readonly UnsupportedFeature[];
}

/** Checks whether an engine itself builds images and runs containers from them. */
export const isContainerEngine = ({ kind }: Pick<EngineTraits, 'kind'>): boolean =>
  kind === 'docker' || kind === 'podman' || kind === 'fake';
