import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import type { Ask } from '../../../electron/products/ovn/pacemaker/failover/ask.ts';
import { forecastOf, type Forecast } from '../../../electron/products/ovn/pacemaker/failover/forecast.ts';
import type { Answers } from '../../../electron/products/ovn/pacemaker/failover/answer-store.ts';
import { readCrmMon, type CrmMon } from '../../../electron/products/ovn/pacemaker/observe/crm-mon.ts';

/**
 * Unedited output of Pacemaker 2.1.5 for a three-node lab, one case per change to the cluster. Each case has the
 * `crm_mon` output and the simulation results that an observed lab stores in `/run/quorate-simulations.json`. The file
 * is compressed because the simulations are repetitive: `brotli -dc` prints it.
 */
const cases = JSON.parse(
  brotliDecompressSync(readFileSync(new URL('../../fixtures/ha/simulations.json.br', import.meta.url))).toString(),
) as Readonly<Record<string, { readonly mon: string; readonly answers: Answers }>>;

/**
 * Loads a recorded case. Its `ask` replays the recorded simulation results, and rejects for a simulation that was not
 * recorded.
 */
export function simulated(name: string): { readonly mon: CrmMon; readonly answers: Answers; readonly ask: Ask } {
  const recording = cases[name];
  if (recording === undefined) throw new Error(`${name} is not one of ${Object.keys(cases).join(', ')}`);
  const { mon, answers } = recording;
  const ask: Ask = ({ label }) => {
    const answer = answers[label];
    return answer === undefined
      ? Promise.reject(new Error(`${name}: "${label}" was not recorded`))
      : Promise.resolve(answer);
  };
  return { mon: readCrmMon(mon), answers, ask };
}

/** Computes the failover forecast for a recorded case. */
export const forecastFor = (name: string): Promise<Forecast> =>
  forecastOf({ ...simulated(name), node: 'node-1', resource: 'ovndb_servers' });
