import type { TunnelView } from '../../../shared/model/lab-network.ts';
import { formatCountWithNoun } from '../../lib/format.ts';

/** Counts the tunnels that are up, among those whose state is known, e.g. `1 of 2 tunnels up, 1 unknown`. */
export function formatTunnelCounts(tunnels: readonly Pick<TunnelView, 'state'>[]): string {
  const count = (state: TunnelView['state']) => tunnels.filter((tunnel) => tunnel.state === state).length;
  const unknownCount = count('unknown');
  const knownCount = tunnels.length - unknownCount;
  const known = `${count('up').toLocaleString('en')} of ${formatCountWithNoun(knownCount, 'tunnel')} up`;
  if (unknownCount === 0) return known;
  return knownCount === 0
    ? `${formatCountWithNoun(unknownCount, 'tunnel')} unknown`
    : `${known}, ${unknownCount.toLocaleString('en')} unknown`;
}
