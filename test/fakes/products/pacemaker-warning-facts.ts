import type { Warning } from '../../../shared/model/warning.ts';
import { readEntities } from '../../../electron/products/ovn/pacemaker/observe/entities.ts';
import { membershipView } from '../../../electron/products/ovn/pacemaker/observe/membership.ts';
import type { NodeReport } from '../../../electron/products/ovn/pacemaker/observe/node-reports.ts';
import { reasons } from './pacemaker-opinions.ts';
import type { WarningFacts } from '../../../electron/products/ovn/pacemaker/observe/warning-facts.ts';
import { pacemakerWarnings } from '../../../electron/products/ovn/pacemaker/observe/warnings.ts';
import { afterLasting } from './after-lasting.ts';

/**
 * Builds the input of `pacemakerWarnings` for a cluster whose nodes gave these reports. `change` overrides its fields.
 */
export const factsOf = (reports: readonly NodeReport[], change: Partial<WarningFacts> = {}): WarningFacts => ({
  corosync: membershipView(
    reports.map((one) => ({ ...one, state: 'running', asking: false, lastAnswerAt: 1 })),
    null,
  ),
  databases: [],
  reports,
  reasons: reasons(),
  outlook: { forecast: null, failure: null },
  lineOf: () => null,
  addresses: readEntities(reports, reasons()).filter(({ kind }) => kind === 'address'),
  entities: readEntities(reports, reasons()),
  roles: [],
  resource: 'ovndb_servers',
  running: reports.map(({ node }) => node),
  ...change,
});

/** Returns the warnings that are shown immediately, without the debounced ones. */
export const warningsAtOnce = (facts: WarningFacts): readonly Warning[] => pacemakerWarnings(facts, () => false);

/** Returns the warnings after the facts have persisted for 7 s, including the debounced ones. */
export function warningsLater(facts: WarningFacts): readonly Warning[] {
  return afterLasting(7000, (lasts) => pacemakerWarnings(facts, lasts));
}
