import { LabError } from '../../../shared/errors.ts';
import type { IncusApi } from './api.ts';

/** Incus uses the names of the kernel (shared/osarch/architectures.go), images those of Go. The others are the same. */
const kernelNames: Readonly<Record<string, string>> = { amd64: 'x86_64', arm64: 'aarch64', arm: 'armv7l', 386: 'i686' };

/** The name in Incus of an image's architecture, e.g. `x86_64` for `amd64`. */
export const incusArchitecture = (architecture: string): string => kernelNames[architecture] ?? architecture;

/** @throws LabError 'image/unavailable' if the cluster cannot run programs of this image */
export async function refuseForeign(api: Pick<IncusApi, 'json'>, tag: string, architecture: string): Promise<void> {
  const { environment } = await api.json<{ readonly environment?: { readonly architectures?: readonly string[] } }>({
    method: 'GET',
    path: '',
    what: 'read the architecture of the cluster',
  });
  const own = incusArchitecture(architecture);
  const able = environment?.architectures ?? [own];
  if (able.includes(own)) return;
  throw new LabError('image/unavailable', `The image ${tag} is for ${own}, but the cluster runs ${able[0]}.`, {
    fix: `Node images are built by your container engine. Set DOCKER_HOST to one on ${able[0]}, e.g. ssh://USER@HOST.`,
  });
}
