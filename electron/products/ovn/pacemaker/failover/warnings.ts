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
}

/**
 * Returns the warnings about failovers that Pacemaker does not perform, or would not perform if a node failed. There
 * are four kinds: the simulation of failovers has failed; Pacemaker is stuck now; a backup could not take over; and the
 * loss of a node would not be survived.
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
  /**
   * Returns the warning with its advice. Returns nothing if a shown warning already advises all its commands, or if the
   * cause is unknown and the problem is new.
   */
  const buildWarningUnlessSuppressed = (
    warning: Warning,
    obstacle: FailoverObstacle,
    shownWarnings: readonly WarningWithCommands[],
  ): readonly WarningWithCommands[] => {
    const commands = obstacle.repairs?.map(({ command }) => command);
    const isAdvised = (command: string) => shownWarnings.some((other) => other.commands.includes(command));
    const isCauseKnown = commands !== undefined;
    const isSuppressed = isCauseKnown
      ? commands.every(isAdvised)
      : !hasPersisted(warning.message, unknownCauseDebounceMs);
    if (isSuppressed) return [];
    return [{ warning: { ...warning, ...adviseObstacleRemoval(obstacle) }, commands: commands ?? [] }];
  };
  const { currentObstacle, blockedBackups, losses } = forecast;
  if (currentObstacle !== null) {
    const causesSuffix = currentObstacle.repairs === null ? '' : `: ${formatRepairCauses(currentObstacle.repairs)}`;
    const message = `Unless something is changed, Pacemaker will ${currentObstacle.predictedAction}${causesSuffix}.`;
    return buildWarningUnlessSuppressed({ code: 'failover/stuck', message }, currentObstacle, otherWarnings).map(
      ({ warning }) => warning,
    );
  }
  const backupWarnings = blockedBackups
    .filter(({ obstacle }) => deservesNodeWarning(forecast, obstacle))
    .flatMap(({ node, obstacle }) =>
      buildWarningUnlessSuppressed(
        { code: 'replica/blocked', message: `${describeBlockedTakeover(node, obstacle)}.`, node, database: databaseId },
        obstacle,
        otherWarnings,
      ),
    );
  const nodeLossWarnings = losses.flatMap(({ lostNodes, obstacle }) => {
    const [node] = lostNodes;
    const isSingleNodeLoss = node !== undefined && lostNodes.length === 1;
    if (!isSingleNodeLoss || obstacle === undefined) return [];
    const message = `If ${node} fails, ${describeFailoverObstacle(obstacle)}.`;
    return buildWarningUnlessSuppressed({ code: 'failover/blocked', message, node }, obstacle, [
      ...otherWarnings,
      ...backupWarnings,
    ]);
  });
  return [...nodeLossWarnings, ...backupWarnings].map(({ warning }) => warning);
}
