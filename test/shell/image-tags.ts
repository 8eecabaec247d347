import { join } from 'node:path';
import { Images } from '../../electron/images/images.ts';
import { nodeImages } from '../../electron/recipes/node-images.ts';
import { recipes } from '../../electron/products/index.ts';
import { FakeEngine } from '../fakes/engines/fake-engine.ts';

/** Tags of all node images that a Quorate in this folder would build. They contain a hash of all files of the image. */
export function imageTags(folder: string): Promise<readonly string[]> {
  const images = new Images({ engine: new FakeEngine(), resources: join(folder, 'resources', 'images') });
  return Promise.all(nodeImages(recipes, true).map((name) => images.tag(name)));
}
