import type { Warning } from '../../../shared/model/warning.ts';
import { buildPacemakerEntities } from '../../../electron/products/ovn/pacemaker/observe/entities.ts';
import { buildCorosyncView } from '../../../electron/products/ovn/pacemaker/observe/membership.ts';
import type { NodeReport } from '../../../electron/products/ovn/pacemaker/observe/node-reports.ts';
import { readRecordedReasons } from './pacemaker-opinions.ts';
import type { PacemakerWarningFacts } from '../../../electron/products/ovn/pacemaker/observe/warning-facts.ts';
import { listPacemakerWarnings } from '../../../electron/products/ovn/pacemaker/observe/warnings.ts';
import { evaluateAfterDebounce } from './after-lasting.ts';

/**
 * Builds the input of `pacemakerWarnings` for a cluster whose nodes gave these reports. `change` overrides its fields.
 */
export const buildPacemakerWarningFacts = (
  reports: readonly NodeReport[],
  change: Partial<PacemakerWarningFacts> = {},
): PacemakerWarningFacts => ({
  lab: 'lab',
  corosync: buildCorosyncView(
    reports.map((one) => ({ ...one, state: 'running', asking: false, lastResponseAt: 1 })),
    null,
  ),
  databases: [],
  reports,
  placementInputs: readRecordedReasons(),
  cib: change.placementInputs?.cib ?? readRecordedReasons().cib,
  failoverOutlook: { forecast: null, forecastError: null },
  findLogLine: () => null,
  addressResources: buildPacemakerEntities(reports, readRecordedReasons()).filter(({ kind }) => kind === 'address'),
  entities: buildPacemakerEntities(reports, readRecordedReasons()),
  selfReportedRoles: [],
  databaseResource: 'ovndb_servers',
  nodePowers: reports.map(({ node }) => ({ node, state: 'running', since: 0, exitCode: null })),
  respondingNodes: reports.map(({ node }) => node),
  ...change,
});

/** Returns the warnings that are shown immediately, without the debounced ones. */
export const listImmediatePacemakerWarnings = (facts: PacemakerWarningFacts): readonly Warning[] =>
  listPacemakerWarnings(facts, () => false);

/** Returns the warnings after the facts have persisted for 7 s, including the debounced ones. */
export function listDebouncedPacemakerWarnings(facts: PacemakerWarningFacts): readonly Warning[] {
  return evaluateAfterDebounce(7000, (lasts) => listPacemakerWarnings(facts, lasts));
}
