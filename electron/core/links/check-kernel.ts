import type { KernelCheck } from '../../../shared/model/link.ts';
import type { Engine } from '../../engines/engine.ts';
import { sidecarImageName, type Images } from '../../engines/images/images.ts';

/**
 * Tests whether an engine's kernel has the features that link faults and packet captures need. The test runs in the
 * sidecar image.
 * @param mayBuildImage whether to build that image if it is missing
 * @returns the results, or null if the image is missing and may not be built
 */
export async function checkLinkKernelSupport(
  { engine, images }: { readonly engine: Engine; readonly images: Pick<Images, 'ensure' | 'tag'> },
  mayBuildImage: boolean,
  signal: AbortSignal,
): Promise<readonly KernelCheck[] | null> {
  // There is nothing to check on an engine without sidecars, or on one whose hosts each have their own kernel.
  if (engine.traits.hasSidecars !== true || engine.links.checkKernelFeatures === undefined) return [];
  if (!mayBuildImage && !(await engine.images.exists(await images.tag(sidecarImageName)))) return null;
  return engine.links.checkKernelFeatures(await images.ensure(sidecarImageName, () => undefined, signal, engine));
}
