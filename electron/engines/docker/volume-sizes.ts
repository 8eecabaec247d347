import { tryRead } from '../../lib/try-read.ts';
import type { DockerApi } from './api.ts';
import { retryWhileErrorMatches } from './networks.ts';

/**
 * How long to wait for the sizes. The engine scans all of the user's volumes, and before API 1.42 also all containers,
 * which can take minutes.
 */
const timeoutMs = 10_000;

interface DiskUsageResponse {
  /** `Size` is -1 if the engine does not know it. */
  readonly Volumes: readonly { readonly Name: string; readonly UsageData?: { readonly Size: number } | null }[] | null;
}

/**
 * Returns the size in bytes of each volume, by name. Volumes that the engine did not measure in time are omitted, since
 * sizes are only informational.
 */
export async function measureVolumeSizes(api: Pick<DockerApi, 'json'>): Promise<ReadonlyMap<string, number>> {
  // The request is sent directly, because dockerode's `df` cannot ask for volumes alone.
  const query = { type: 'volume' };
  const request = () =>
    api.json<DiskUsageResponse>({
      method: 'GET',
      path: '/system/df',
      query,
      purpose: 'measure the volumes',
      timeout: timeoutMs,
    });
  // Docker 20.10 measures for one client at a time, and refuses the others.
  const volumes = (await tryRead(retryWhileErrorMatches(/already running/, timeoutMs, request)))?.Volumes ?? [];
  const sizes = volumes.map(({ Name: name, UsageData: usage }) => [name, usage?.Size ?? -1] as const);
  return new Map(sizes.filter(([, size]) => size >= 0));
}
