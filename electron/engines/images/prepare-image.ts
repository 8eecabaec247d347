import type { Engine } from '../engine.ts';
import type { Images } from './images.ts';

/**
 * Makes sure that `engine` has what its nodes start from.
 * - Containers need the node image, which is built in `engine` itself.
 * - Virtual machines need a boot disk. The node image is built in the default container engine, and `engine` converts
 *   it into the disk. If `engine` has no `prepareDisk`, nothing is built.
 * @param image the name of a folder in `resources/images/`
 */
export async function prepareImage(
  { engine, images: imageBuilder }: { readonly engine: Engine; readonly images: Pick<Images, 'ensure'> },
  { image, vm: isVirtualMachine }: { readonly image: string; readonly vm?: true | undefined },
  onOutputLine: (line: string) => void,
  signal: AbortSignal,
): Promise<void> {
  if (isVirtualMachine)
    await engine.images.prepareDisk?.(await imageBuilder.ensure(image, onOutputLine, signal), onOutputLine, signal);
  else await imageBuilder.ensure(image, onOutputLine, signal, engine);
}
