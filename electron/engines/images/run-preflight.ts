import type { PreflightResult } from '../../../shared/model/engine.ts';
import type { Engine } from '../engine.ts';
import { findBaseImage } from './base-image.ts';
import { sidecarImageName, type Images } from './images.ts';

/**
 * Runs an engine's preflight check in the best image that it has, without building one: the sidecar image, in which
 * link faults are tried too, or else Debian's base image or a node image.
 * @returns null if the engine has no such check, or no image
 * @throws LabError 'cancelled' | 'engine/*'
 */
export async function runPreflight(
  { engine, images }: { readonly engine: Engine; readonly images: Pick<Images, 'tag'> },
  signal: AbortSignal,
): Promise<PreflightResult | null> {
  const { preflight } = engine;
  if (preflight === undefined) return null;
  const sidecarTag = await images.tag(sidecarImageName);
  if (await engine.images.exists(sidecarTag)) return preflight.run(sidecarTag, signal);
  const tag = (await findBaseImage(engine, 'trixie')) ?? (await engine.images.list())[0]?.tag;
  return tag === undefined ? null : preflight.run(tag, signal);
}
