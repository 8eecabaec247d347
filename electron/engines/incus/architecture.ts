import { LabError } from '../../../shared/errors.ts';
import type { IncusApi } from './api.ts';

/**
 * Maps the architecture names of container images, which are Go's, to those of Incus, which are the kernel's (see
 * shared/osarch/architectures.go in Incus). Unlisted names are the same in both.
 */
const incusNamesByImageName: Readonly<Record<string, string>> = {
  amd64: 'x86_64',
  arm64: 'aarch64',
  arm: 'armv7l',
  386: 'i686',
};

/** Returns the Incus name of an image's architecture, e.g. `x86_64` for `amd64`. */
export const toIncusArchitecture = (architecture: string): string =>
  incusNamesByImageName[architecture] ?? architecture;

/** Asserts that the cluster can run programs of an image's CPU architecture. @throws LabError 'image/unavailable' */
export async function assertArchitectureSupported(
  api: Pick<IncusApi, 'requestJson'>,
  tag: string,
  architecture: string,
): Promise<void> {
  const { environment } = await api.requestJson<{
    readonly environment?: { readonly architectures?: readonly string[] };
  }>({
    method: 'GET',
    path: '',
    purpose: 'read the architecture of the cluster',
  });
  const imageArchitecture = toIncusArchitecture(architecture);
  // A cluster that does not report its architectures is assumed to support the image.
  const clusterArchitectures = environment?.architectures ?? [imageArchitecture];
  if (clusterArchitectures.includes(imageArchitecture)) return;
  throw new LabError(
    'image/unavailable',
    `The image ${tag} is for ${imageArchitecture}, but the cluster runs ${clusterArchitectures[0]}.`,
    {
      fix: `Node images are built by your container engine. Set DOCKER_HOST to one on ${clusterArchitectures[0]}, e.g. ssh://USER@HOST.`,
    },
  );
}
