import { readdir } from 'node:fs/promises';
import { LabError } from '../../../../shared/errors.ts';
import type { ClientMount } from '../../clients.ts';
import type { DockerApi } from '../api.ts';

/**
 * Checks that a container, which need not run, sees the content of the user's folders. Podman 5 in a virtual machine
 * that does not share a folder mounts a new, empty one, whereas Docker refuses to create the container.
 * @throws LabError 'input/invalid'
 */
export async function assertMountsAreShared(
  api: DockerApi,
  containerId: string,
  mounts: readonly ClientMount[],
): Promise<void> {
  for (const { folder, path } of mounts) {
    // The target of a symbolic link may be missing in the container.
    const entry = (await readdir(folder, { withFileTypes: true })).find((one) => one.isFile() || one.isDirectory());
    if (entry === undefined) continue;
    const request = { method: 'HEAD', path: `/containers/${containerId}/archive`, purpose: `look into ${path}` };
    await api.json({ ...request, query: { path: `${path}/${entry.name}` } }).catch((error: unknown) => {
      if (!(error instanceof LabError) || error.code !== 'engine/not-found') throw error;
      throw new LabError('input/invalid', `Podman cannot see the files in ${folder}.`, {
        field: 'mount',
        fix: "Share that folder with Podman's virtual machine, or copy the files into the image.",
      });
    });
  }
}
