import type { Engine } from '../engine.ts';
import type { Images } from './images.ts';

/**
 * Makes sure that an engine has what its nodes start from: a node image or, with `vm`, a bootable disk made from that
 * image.
 * @param image folder in `resources/images/`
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
