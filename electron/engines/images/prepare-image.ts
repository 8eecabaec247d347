import type { Engine } from '../engine.ts';
import type { Images } from './images.ts';

/**
 * Makes sure that `engine` has what its nodes start from.
 * - For containers, that is the node image, which is built for `engine` itself.
 * - With `vm`, it is a boot disk. The node image is built in the default engine of `images`, and `engine` converts it
 *   into the disk. If `engine` has no `prepareDisk`, nothing is built.
 * @param image the name of a folder in `resources/images/`
 */
export async function prepareImage(
  { engine, images }: { readonly engine: Engine; readonly images: Pick<Images, 'ensure'> },
  { image, vm }: { readonly image: string; readonly vm?: true | undefined },
  onLine: (line: string) => void,
  signal: AbortSignal,
): Promise<void> {
  if (vm) await engine.images.prepareDisk?.(await images.ensure(image, onLine, signal), onLine, signal);
  else await images.ensure(image, onLine, signal, engine);
}
