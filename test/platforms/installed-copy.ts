import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { packageRoot } from '../../electron/lib/package-root.ts';

/** Copies what the built command line needs into a folder, for a user or a system that cannot see the clone. */
export async function installQuorate(folder: string): Promise<void> {
  for (const name of ['package.json', 'dist', 'resources'])
    await cp(join(packageRoot, name), join(folder, name), {
      recursive: true,
      filter: (path) => !path.endsWith('.map'),
    });
}
