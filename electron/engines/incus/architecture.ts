import { LabError } from '../../../shared/errors.ts';
import type { IncusApi } from './api.ts';

/**
 * Maps the architecture names of container images (Go's) to those of Incus (the kernel's;
 * shared/osarch/architectures.go). Unlisted names are the same in both.
 */
const kernelNames: Readonly<Record<string, string>> = { amd64: 'x86_64', arm64: 'aarch64', arm: 'armv7l', 386: 'i686' };

/** Returns the Incus name of an image's architecture, e.g. `x86_64` for `amd64`. */
export const toIncusArchitecture = (architecture: string): string => kernelNames[architecture] ?? architecture;

/** Asserts that the cluster can run programs of an image's CPU architecture. @throws LabError 'image/unavailable' */
export async function assertArchitectureSupported(
  api: Pick<IncusApi, 'json'>,
  tag: string,
  architecture: string,
): Promise<void> {
  const { environment } = await api.json<{ readonly environment?: { readonly architectures?: readonly string[] } }>({
    method: 'GET',
    path: '',
    purpose: 'read the architecture of the cluster',
  });
  const imageArchitecture = toIncusArchitecture(architecture);
  const supported = environment?.architectures ?? [imageArchitecture];
  if (supported.includes(imageArchitecture)) return;
  throw new LabError(
    'image/unavailable',
    `The image ${tag} is for ${imageArchitecture}, but the cluster runs ${supported[0]}.`,
    {
      fix: `Node images are built by your container engine. Set DOCKER_HOST to one on ${supported[0]}, e.g. ssh://USER@HOST.`,
    },
  );
}
