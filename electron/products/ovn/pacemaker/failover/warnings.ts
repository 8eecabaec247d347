import type { Warning } from '../../../../../shared/model/warning.ts';
import type { HasPersisted } from '../../../../core/observers/problem-debouncer.ts';
import { unknownCause } from '../../../../core/recipes/causes.ts';
import type { FailoverObstacle } from './forecast.ts';
import {
  adviseObstacleRemoval,
  describeBlockedTakeover,
  formatRepairCauses,
  describeFailoverObstacle,
} from './obstacle-messages.ts';
import { isNodeSpecificObstacle, type FailoverOutlook } from './predictions.ts';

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
 * are four kinds: the simulation has failed; Pacemaker is stuck now; a backup could not take over (it is passed over);
 * and the loss of a node would not be survived.
 * @param database the id of the database that the warnings about nodes belong to
 * @param others warnings that are shown anyway. A repair that one of them advises is not repeated
 */
export function listPacemakerFailoverWarnings(
  { forecast, failure }: FailoverOutlook,
  { database, others }: { readonly database: string; readonly others: readonly WarningWithCommands[] },
  hasPersisted: HasPersisted,
): readonly Warning[] {
  if (failure !== null && hasPersisted('no forecast', unknownCauseDebounceMs)) {
    const message = 'Pacemaker could not simulate a failover, so it is not known whether one would work.';
    return [{ code: 'failover/unknown', message, ...unknownCause(), quote: failure, node: failure.node }];
  }
  if (forecast === null) return [];
  /**
   * Returns the warning with its advice. Returns nothing if a shown warning already advises all its commands, or if the
   * cause is unknown and the problem is new.
   */
  const warn = (
    warning: Warning,
    obstacle: FailoverObstacle,
    shown: readonly WarningWithCommands[],
  ): readonly WarningWithCommands[] => {
    // Undefined if the cause is unknown.
    const commands = obstacle.repairs?.map(({ command }) => command);
    const isAdvised = (command: string) => shown.some((other) => other.commands.includes(command));
    const isSuppressed =
      commands === undefined ? !hasPersisted(warning.message, unknownCauseDebounceMs) : commands.every(isAdvised);
    if (isSuppressed) return [];
    return [{ warning: { ...warning, ...adviseObstacleRemoval(obstacle) }, commands: commands ?? [] }];
  };
  const { currentObstacle, passedOver, losses } = forecast;
  if (currentObstacle !== null) {
    const why = currentObstacle.repairs === null ? '' : `: ${formatRepairCauses(currentObstacle.repairs)}`;
    const message = `Unless something is changed, Pacemaker will ${currentObstacle.predictedAction}${why}.`;
    return warn({ code: 'failover/stuck', message }, currentObstacle, others).map(({ warning }) => warning);
  }
  const nodeWarnings = passedOver
    .filter(({ obstacle }) => isNodeSpecificObstacle(forecast, obstacle))
    .flatMap(({ node, obstacle }) =>
      warn(
        { code: 'replica/blocked', message: `${describeBlockedTakeover(node, obstacle)}.`, node, database },
        obstacle,
        others,
      ),
    );
  // Only the loss of a single node gets a warning.
  const failoverWarnings = losses.flatMap(({ lostNodes: [node, second], obstacle }) => {
    if (node === undefined || second !== undefined || obstacle === undefined) return [];
    const message = `If ${node} fails, ${describeFailoverObstacle(obstacle)}.`;
    return warn({ code: 'failover/blocked', message, node }, obstacle, [...others, ...nodeWarnings]);
  });
  return [...failoverWarnings, ...nodeWarnings].map(({ warning }) => warning);
}
