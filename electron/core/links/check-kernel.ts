import type { KernelCheck } from '../../../shared/model/link.ts';
import type { Engine } from '../../engines/engine.ts';
import { netImage, type Images } from '../../engines/images/images.ts';

/**
 * Tries what faults of links and captures need of an engine's kernel.
 * @param builds whether to build the image of sidecars if it is missing
 * @returns null without that image; empty for an engine without sidecars, or with a kernel on each of its hosts
 */
export async function checkKernel(
  { engine, images }: { readonly engine: Engine; readonly images: Pick<Images, 'ensure' | 'tag'> },
  builds: boolean,
  signal: AbortSignal,
): Promise<readonly KernelCheck[] | null> {
  if (engine.traits.hasSidecars !== true || engine.links.check === undefined) return [];
  if (!builds && !(await engine.images.has(await images.tag(netImage)))) return null;
  return engine.links.check(await images.ensure(netImage, () => undefined, signal, engine));
}
