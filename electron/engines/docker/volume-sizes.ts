import { LabError } from '../../../shared/errors.ts';
import type { DockerApi } from './api.ts';
import { retryWhile } from './networks.ts';

/**
 * Milliseconds. The engine reads all volumes of the user, and before API 1.42 also all containers, which can take
 * minutes.
 */
const timeout = 10_000;

interface UsageAnswer {
  /** `Size` is -1 if the engine does not know it. */
  readonly Volumes: readonly { readonly Name: string; readonly UsageData?: { readonly Size: number } | null }[] | null;
}

/** Bytes by name of the volume. Lacks those that the engine did not measure in time: nothing depends on a size. */
export async function volumeSizes(api: Pick<DockerApi, 'json'>): Promise<ReadonlyMap<string, number>> {
  // dockerode's `df` cannot ask for volumes alone.
  const query = { type: 'volume' };
  const ask = () =>
    api.json<UsageAnswer>({ method: 'GET', path: '/system/df', query, what: 'measure the volumes', timeout });
  try {
    // Docker 20.10 measures for one client at a time, and refuses the others.
    const { Volumes: all } = await retryWhile(/already running/, timeout, ask);
    const sizes = (all ?? []).map(({ Name: name, UsageData: usage }) => [name, usage?.Size ?? -1] as const);
    return new Map(sizes.filter(([, size]) => size >= 0));
  } catch (error) {
    if (error instanceof LabError) return new Map();
    throw error;
  }
}
