import { toWireError } from '../../shared/errors.ts';
import { findings, verdictWords } from '../../shared/experiment/report-words.ts';
import type { ExperimentReport } from '../../shared/model/experiment.ts';
import type { ResultReport } from '../../shared/model/result-report.ts';
import type { Result } from '../../shared/model/result.ts';
import type { Client } from '../../shared/rpc/client.ts';
import { resultWords as words } from './words.ts';

/** Everything that is kept of a result apart from its figures. Empty if nothing is. */
export interface Whole extends ResultReport {
  readonly experiment?: ExperimentReport;
}

/** @throws the backend's error, unless that only says that there is no report */
export async function loadWhole(client: Client, { kind, id }: Pick<Result, 'kind' | 'id'>): Promise<Whole> {
  const missing = (error: unknown) => {
    if (toWireError(error).code !== 'input/unknown') throw error;
    return null;
  };
  const [report, experiment] = await Promise.all([
    client.call('result.report', { kind, id }),
    kind === 'experiment' ? client.call('experiment.report', { id }).catch(missing) : null,
  ]);
  return { ...report, ...(experiment && { experiment }) };
}

/** The sentences below the answer. Empty while the report is on its way. */
export function leadOf(result: Result, whole: Whole | null): string {
  const { stop } = result;
  if (stop !== undefined && stop.how !== 'cancelled') return stop.cause ?? words.stop.killed;
  if (whole === null || result.figures === null) return '';
  const { drill, proof, experiment } = whole;
  if (drill !== undefined) return words.drill.lead(drill.fault, drill.target.node, drill.database, drill.canary.from);
  if (proof !== undefined) return words.proof.claim(proof.headline);
  if (experiment === undefined)
    return result.kind === 'experiment' || whole.steps === undefined ? words.onlyFigures : '';
  const first = experiment.verdict === 'unknown' ? [] : findings(experiment).slice(0, 1);
  return [`${verdictWords(experiment)?.replace(/\.$/, '') ?? ''}.`, ...first].join(' ');
}
