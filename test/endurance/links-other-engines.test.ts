import { join } from 'node:path';
import { Images } from '../../electron/engines/images/images.ts';
import { testLinks } from '../engine/link-contract.ts';
import { describeOnOtherEngine } from '../other-engines/describe-on.ts';

const resources = join(import.meta.dirname, '..', '..', 'resources', 'images');

for (const name of ['docker', 'podman', 'podman-rootless'] as const) {
  await describeOnOtherEngine(name, ['net'], (other) => {
    const open = async () => {
      const { engine } = other();
      // Finds out which limits it can set.
      await engine.health();
      // These engines cannot build an image for the nodes, and this one sleeps by default.
      const image = await new Images({ engine, imagesFolder: resources }).tag('net');
      return { engine, image, close: () => Promise.resolve() };
    };
    testLinks({ name: name === 'docker' ? 'docker' : 'podman', net: '10.214', open });
  });
}
