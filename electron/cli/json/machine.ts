import type { EngineHealth, EngineTargetInfo, NodeCheck } from '../../../shared/model/engine.ts';
import type { KernelCheck } from '../../../shared/model/link.ts';
import type { ImageState } from '../../../shared/model/recipe.ts';
import type { Snapshot } from '../../../shared/model/snapshot.ts';
import type { RemovedImage, StoredImage } from '../../../shared/model/stored-image.ts';
import type * as Json from '../../../shared/public/index.ts';
import type { JsonKeys } from '../../core/public-json/keys.ts';
import { snapshotKeys } from './labs.ts';

/** The preflight check of one engine target, as `quorate doctor` reports it. */
export interface TargetPreflight {
  /** The name of the engine target (`EngineTargetInfo.name`). */
  readonly place: string;
  /** What was tried for nodes, or null if nothing was. */
  readonly nodeChecks: readonly NodeCheck[] | null;
  /** What was tried for link faults and captures, or null if nothing was. */
  readonly checks: readonly KernelCheck[] | null;
  readonly whyNotRun?: string;
  /** The target's health with this result. */
  readonly health: EngineHealth;
}

/**
 * The findings of `quorate doctor` about the engine, its images and snapshots, and the preflight check of each engine
 * target (`place`).
 */
export interface DoctorFindings {
  readonly engine: EngineHealth;
  readonly images: readonly { readonly recipe: string; readonly image: ImageState }[];
  readonly oldImages: readonly StoredImage[];
  readonly imageBytes: number | null;
  readonly snapshots: readonly Snapshot[];
  readonly kernels: readonly TargetPreflight[];
  /** All engine targets. */
  readonly places?: readonly EngineTargetInfo[];
  /** With `--clean`: the old images that Quorate has tried to remove. */
  readonly removed?: readonly RemovedImage[];
  /** With `--clean`: the disk space that the removal has freed. */
  readonly freedBytes?: number | null;
  /** With `--clean`: the labs that Quorate has forgotten, because their engine no longer exists. */
  readonly forgotten?: readonly string[];
}

const engineHealthKeys: JsonKeys<EngineHealth, Json.EngineHealth> = {
  state: 'text',
  engine: 'text',
  version: 'text',
  apiVersion: 'text',
  cores: 'number',
  memoryMiB: 'number',
  appArmor: 'flag',
  tried: ['text'],
  message: 'text',
  fix: 'text',
  notes: [{ message: 'text', why: 'text', fix: 'text', blocksLabs: 'flag' }],
};

const checkKeys = { ability: 'text', works: 'boolean', why: 'text' } as const;

/** The keys that `quorate doctor --json` prints, with the type of each. */
export const diagnosisKeys: JsonKeys<DoctorFindings, Json.Diagnosis> = {
  engine: engineHealthKeys,
  images: [{ recipe: 'text', image: 'text' }],
  oldImages: [{ tag: 'text', usedBy: ['text'], bytes: 'number', place: 'text' }],
  imageBytes: 'number',
  snapshots: [snapshotKeys],
  kernels: [{ place: 'text', nodeChecks: [checkKeys], checks: [checkKeys], whyNotRun: 'text' }],
  places: [{ name: 'text', title: 'text', isDefault: 'boolean', health: engineHealthKeys }],
  removed: [{ tag: 'text', why: 'text', place: 'text' }],
  freedBytes: 'number',
  forgotten: ['text'],
};

/** The keys that `quorate remote --json` prints for a registered Incus cluster. */
export const remoteKeys: JsonKeys<Json.Remote, Json.Remote> = {
  name: 'text',
  place: 'text',
  project: 'text',
  addresses: ['text'],
  state: 'text',
  message: 'text',
};
