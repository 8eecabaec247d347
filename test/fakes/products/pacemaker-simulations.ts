import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import type { ClusterQueryRunner } from '../../../electron/products/ovn/pacemaker/failover/cluster-query.ts';
import {
  forecastFailovers,
  type FailoverForecast,
} from '../../../electron/products/ovn/pacemaker/failover/forecast.ts';
import type { ClusterQueryResults } from '../../../electron/products/ovn/pacemaker/failover/query-cache.ts';
import { parseCrmMon, type CrmMon } from '../../../electron/products/ovn/pacemaker/observe/crm-mon.ts';

/**
 * Unedited output of Pacemaker 2.1.5 for a three-node lab, one case per change to the cluster. Each case has the
 * `crm_mon` output and the simulation results that an observed lab stores in `/run/quorate-simulations.json`. The file
 * is compressed because the simulations are repetitive: `brotli -dc` prints it.
 */
const cases = JSON.parse(
  brotliDecompressSync(readFileSync(new URL('../../fixtures/ha/simulations.json.br', import.meta.url))).toString(),
) as Readonly<Record<string, { readonly mon: string; readonly answers: ClusterQueryResults }>>;

/**
 * Loads a recorded case. Its `runQuery` replays the recorded simulation results, and rejects for a simulation that was
 * not recorded.
 */
export function loadRecordedSimulation(name: string): {
  readonly crmMon: CrmMon;
  readonly answers: ClusterQueryResults;
  readonly runQuery: ClusterQueryRunner;
} {
  const recording = cases[name];
  if (recording === undefined) throw new Error(`${name} is not one of ${Object.keys(cases).join(', ')}`);
  const { mon, answers } = recording;
  const runQuery: ClusterQueryRunner = ({ cacheKey }) => {
    const answer = answers[cacheKey];
    return answer === undefined
      ? Promise.reject(new Error(`${name}: "${cacheKey}" was not recorded`))
      : Promise.resolve(answer);
  };
  return { crmMon: parseCrmMon(mon), answers, runQuery };
}

/** Computes the failover forecast for a recorded case. */
export const forecastRecordedCase = (name: string): Promise<FailoverForecast> =>
  forecastFailovers({ ...loadRecordedSimulation(name), node: 'node-1', resource: 'ovndb_servers' });
