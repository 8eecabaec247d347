import { toWireError } from '../../shared/errors.ts';
import { listExperimentFindings, describeExperimentVerdict } from '../../shared/experiment/report-text.ts';
import type { ExperimentReport } from '../../shared/model/experiment.ts';
import type { ResultReport } from '../../shared/model/result-report.ts';
import type { ResultEntry } from '../../shared/model/result.ts';
import type { BackendClient } from '../../shared/rpc/client.ts';
import { resultWords as words } from './words.ts';

/** Everything that is stored for a result besides its figures. Empty if nothing else is stored. */
export interface FullResultReport extends ResultReport {
  readonly experiment?: ExperimentReport;
}

/**
 * Loads the full report of a result.
 * @throws the backend's error, except the one that says that an experiment has no report
 */
export async function loadFullReport(
  client: BackendClient,
  { kind, id }: Pick<ResultEntry, 'kind' | 'id'>,
): Promise<FullResultReport> {
  const ignoreMissing = (error: unknown) => {
    if (toWireError(error).code !== 'input/unknown') throw error;
    return null;
  };
  const [report, experiment] = await Promise.all([
    client.call('result.report', { kind, id }),
    kind === 'experiment' ? client.call('experiment.report', { id }).catch(ignoreMissing) : null,
  ]);
  return { ...report, ...(experiment && { experiment }) };
}

/** Returns the sentences below a result's title. Empty while the report is still loading (`report` is null). */
export function describeReportLead(result: ResultEntry, report: FullResultReport | null): string {
  const { stop: earlyEnd } = result;
  // Without a cause, Quorate itself was killed.
  if (earlyEnd !== undefined && earlyEnd.how !== 'cancelled') return earlyEnd.cause ?? words.endedEarly.processExited;
  if (report === null || result.figures === null) return '';
  const { drill, proof, experiment } = report;
  if (drill !== undefined) return words.drill.lead(drill.fault, drill.target.node, drill.database, drill.canary.from);
  if (proof !== undefined) return words.proof.quotedHeadline(proof.headline);
  if (experiment === undefined) {
    const isReportMissing = result.kind === 'experiment' || report.steps === undefined;
    return isReportMissing ? words.onlyFiguresRemain : '';
  }
  const applicationSummary = experiment.application?.summary;
  if (applicationSummary != null) return words.experiment.application.lead(applicationSummary);
  const firstFinding = experiment.verdict === 'unknown' ? [] : listExperimentFindings(experiment).slice(0, 1);
  const verdictWithoutFullStop = describeExperimentVerdict(experiment)?.replace(/\.$/, '') ?? '';
  return [`${verdictWithoutFullStop}.`, ...firstFinding].join(' ');
}
