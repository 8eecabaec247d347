import type { Warning } from '../../../../../shared/model/warning.ts';
import type { HasPersisted } from '../../../../core/observers/problem-debouncer.ts';
import { adviseUnknownCause } from '../../../../core/recipes/causes.ts';
import type { FailoverObstacle } from './forecast.ts';
import {
  adviseObstacleRemoval,
  describeBlockedTakeover,
  formatRepairCauses,
  describeFailoverObstacle,
} from './obstacle-messages.ts';
import { deservesNodeWarning, type FailoverOutlook } from './predictions.ts';

/**
 * How long a problem without a known cause must persist before it is reported. It may be an intermediate state of a
 * change.
 */
const unknownCauseDebounceMs = 5000;

/** A warning with the `pcs` commands that its advice contains. */
export interface WarningWithCommands {
  readonly warning: Warning;
  readonly commands: readonly string[];
  /** Set if the warning says why a resource does not run on some or all nodes: its id. */
  readonly stoppedResource?: string;
}

/**
 * Returns the warnings about failovers that Pacemaker does not perform, or would not perform if a node failed. They
 * come from the forecast, a simulation of node failures. An *obstacle* is the reason why clients could not write in a
 * simulated state. Its `repairs` are the changes that would remove it, or null if its cause is unknown.
 *
 * The first of these cases that applies decides:
 * 1. The simulation has failed: one warning.
 * 2. Pacemaker is stuck now, i.e. it will not restore writes: one warning.
 * 3. Otherwise one warning for each node whose loss would not be survived, and each backup that could not take over.
 * @param databaseId the database that the warnings about backups belong to
 * @param otherWarnings warnings that are shown anyway. A repair that one of them advises is not repeated
 */
export function listPacemakerFailoverWarnings(
  { forecast, forecastError: simulationFailure }: FailoverOutlook,
  {
    databaseId,
    otherWarnings,
  }: { readonly databaseId: string; readonly otherWarnings: readonly WarningWithCommands[] },
  hasPersisted: HasPersisted,
): readonly Warning[] {
  if (simulationFailure !== null && hasPersisted('no forecast', unknownCauseDebounceMs)) {
    const message = 'Pacemaker could not simulate a failover, so it is not known whether one would work.';
    return [
      {
        code: 'failover/unknown',
        message,
        ...adviseUnknownCause(),
        quote: simulationFailure,
        node: simulationFailure.node,
      },
    ];
  }
  if (forecast === null) return [];
  const { currentObstacle, blockedBackups, losses } = forecast;
  if (currentObstacle !== null) {
    const causesSuffix = currentObstacle.repairs === null ? '' : `: ${formatRepairCauses(currentObstacle.repairs)}`;
    const message = `Unless something is changed, Pacemaker will ${currentObstacle.predictedAction}${causesSuffix}.`;
    const stuckWarnings = adviseOrSuppress(
      { code: 'failover/stuck', message },
      currentObstacle,
      otherWarnings,
      hasPersisted,
    );
    return stuckWarnings.map(({ warning }) => warning);
  }
  const backupWarnings = blockedBackups.flatMap(({ node, obstacle }) => {
    // A backup gets no warning if its server only has to start, or if its obstacle is one of the whole cluster.
    if (!deservesNodeWarning(forecast, obstacle)) return [];
    const message = `${describeBlockedTakeover(node, obstacle)}.`;
    return adviseOrSuppress(
      { code: 'replica/blocked', message, node, database: databaseId },
      obstacle,
      otherWarnings,
      hasPersisted,
    );
  });
  const shownWarnings = [...otherWarnings, ...backupWarnings];
  const nodeLossWarnings = losses.flatMap(({ lostNodes, obstacle }) => {
    const [node] = lostNodes;
    const isSingleNodeLoss = node !== undefined && lostNodes.length === 1;
    if (!isSingleNodeLoss || obstacle === undefined) return [];
    const message = `If ${node} fails, ${describeFailoverObstacle(obstacle)}.`;
    return adviseOrSuppress({ code: 'failover/blocked', message, node }, obstacle, shownWarnings, hasPersisted);
  });
  return [...nodeLossWarnings, ...backupWarnings].map(({ warning }) => warning);
}

/**
 * Returns the warning with advice on how to remove its obstacle. Returns nothing if the shown warnings already advise
 * all its commands, or if the cause is unknown and the problem is new.
 */
function adviseOrSuppress(
  warning: Warning,
  obstacle: FailoverObstacle,
  shownWarnings: readonly WarningWithCommands[],
  hasPersisted: HasPersisted,
): readonly WarningWithCommands[] {
  const commands = obstacle.repairs?.map(({ command }) => command) ?? [];
  const isAdvised = (command: string) =>
    shownWarnings.some((other) => other.warning.informational !== true && other.commands.includes(command));
  const isCauseKnown = obstacle.repairs !== null;
  const isSuppressed = isCauseKnown
    ? commands.every(isAdvised)
    : !hasPersisted(warning.message, unknownCauseDebounceMs);
  if (isSuppressed) return [];
  const subjects = (obstacle.repairs ?? []).flatMap(({ subject, resource }) => subject?.node ?? resource ?? []);
  const advice = adviseObstacleRemoval(obstacle);
  return [{ warning: { ...warning, ...advice, ...(subjects.length > 0 && { subjects }) }, commands }];
}
