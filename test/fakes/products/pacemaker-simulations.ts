import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import type { Ask } from '../../../electron/products/ovn/pacemaker/failover/ask.ts';
import { forecastOf, type Forecast } from '../../../electron/products/ovn/pacemaker/failover/forecast.ts';
import type { Answers } from '../../../electron/products/ovn/pacemaker/failover/answer-store.ts';
import { readCrmMon, type CrmMon } from '../../../electron/products/ovn/pacemaker/observe/crm-mon.ts';

/**
 * Unchanged output of Pacemaker 2.1.5 for a lab of three nodes after one change each: that of `crm_mon`, and the
 * answers as a watched lab keeps them in `/run/quorate-simulations.json`. It is compressed because the simulations
 * repeat each other: `brotli -dc` prints it.
 */
const cases = JSON.parse(
  brotliDecompressSync(readFileSync(new URL('../../fixtures/ha/simulations.json.br', import.meta.url))).toString(),
) as Readonly<Record<string, { readonly mon: string; readonly answers: Answers }>>;

/** A recorded cluster. Its `ask` fails for a question that was not recorded. */
export function simulated(name: string): { readonly mon: CrmMon; readonly answers: Answers; readonly ask: Ask } {
  const found = cases[name];
  if (found === undefined) throw new Error(`${name} is not one of ${Object.keys(cases).join(', ')}`);
  const { mon, answers } = found;
  const ask: Ask = ({ label }) => {
    const answer = answers[label];
    return answer === undefined
      ? Promise.reject(new Error(`${name}: "${label}" was not recorded`))
      : Promise.resolve(answer);
  };
  return { mon: readCrmMon(mon), answers, ask };
}

export const forecastFor = (name: string): Promise<Forecast> =>
  forecastOf({ ...simulated(name), node: 'node-1', resource: 'ovndb_servers' });
