import type { Warning } from '../../../../../shared/model/lab.ts';
import type { Observations } from '../../../../observe/observer.ts';

/**
 * Marks the warnings about what a run has yet to start, so that they are not shown while it runs. A new cluster has no quorum, then no
 * promoted server, then no address. The chassis of a node is started last, when all of that works.
 */
export function whileForming({
  warnings,
  unfinished = new Set(),
  services,
}: Pick<Observations, 'warnings' | 'unfinished' | 'services'>): readonly Warning[] {
  const isNew = unfinished.size > 0 && ![...services.values()].flat().includes('chassis');
  return warnings.map((warning) =>
    isNew || unfinished.has(warning.node ?? '') ? { ...warning, unfinished: true } : warning,
  );
}
