import type { Warning } from '../../../../../shared/model/warning.ts';
import { adviseCommand, actionRemedy, type Remedy } from '../../../../../shared/verdict/remedy.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';
import type { HasPersisted } from '../../../../core/observers/problem-debouncer.ts';
import { unknownCause } from '../../../../core/recipes/causes.ts';
import { adviseCibRepairs, formatRepairCauses } from '../failover/obstacle-messages.ts';
import { buildClearRepair } from '../failover/repairs.ts';
import type { WarningWithCommands } from '../failover/warnings.ts';
import { getFailedResourceId } from './crm-mon.ts';
import { chooseBestReport } from './node-reports.ts';
import type { PacemakerWarningFacts } from './warning-facts.ts';

/** How long a warning waits for its cause, which comes with the next failover forecast. */
const causeTimeoutMs = 5000;

/** Returns the warnings about the configuration and the failures of Pacemaker's resources. */
export function listResourceWarnings(
  facts: PacemakerWarningFacts,
  hasPersisted: HasPersisted,
): readonly WarningWithCommands[] {
  return [
    ...notifyWarnings(facts),
    ...disabledWarnings(facts),
    ...unmanagedWarnings(facts, hasPersisted),
    ...failureWarnings(facts),
    ...leftoverConstraintWarnings(facts),
  ];
}

/**
 * Adds to a warning the advice to run a command. The command is also listed, so that other warnings do not repeat it.
 */
const withCommand = (warning: Warning, command: string, remedy?: Remedy): WarningWithCommands => ({
  warning: { ...warning, ...adviseCommand(command, remedy) },
  commands: [command],
});

/**
 * Warns if the clone lacks `notify=true`. `pcs resource create … promotable … meta notify=true` sets it on the
 * primitive: the status looks fine, but nothing is replicated.
 */
function notifyWarnings({ placementInputs, resource }: PacemakerWarningFacts): readonly WarningWithCommands[] {
  const configured = placementInputs?.cib?.resources.find(({ id }) => id === resource);
  if (configured === undefined || configured.clone === null || configured.notify === 'clone') return [];
  const where = configured.notify === 'primitive' ? `is set on ${resource}, where it has no effect` : 'is not set';
  const message = `notify=true ${where}. Backups are not told which server was promoted, so they do not replicate.`;
  const command = `pcs resource meta ${configured.clone} notify=true`;
  return [withCommand({ code: 'resource/silent-notify', message }, command, actionRemedy('mend-notify'))];
}

/** Warns about resources that Pacemaker was told to stop. */
function disabledWarnings({ reports }: PacemakerWarningFacts): readonly WarningWithCommands[] {
  const instances = chooseBestReport(reports)?.clusterView?.pacemaker?.instances ?? [];
  const names = new Set(instances.filter(({ targetRole }) => targetRole === 'Stopped').map(({ id }) => id));
  return [...names].map((name) => {
    const message = `${name} is disabled, so it runs on no node.`;
    return withCommand({ code: 'resource/disabled', message }, `pcs resource enable ${name}`);
  });
}

/**
 * Warns if Pacemaker does not manage the databases. Maintenance mode is easily forgotten, because nothing looks wrong
 * until something fails.
 */
function unmanagedWarnings(
  { reports, resource, outlook }: PacemakerWarningFacts,
  hasPersisted: HasPersisted,
): readonly WarningWithCommands[] {
  const instances = chooseBestReport(reports)?.clusterView?.pacemaker?.instances ?? [];
  const unmanagedInstances = instances.filter(({ id, managed }) => id === resource && !managed);
  const repairs = (outlook.forecast?.repairs ?? []).filter(({ name }) => /^(?:is-managed|maintenance)/.test(name));
  if (unmanagedInstances.length === 0) return [];
  // The repairs name the setting that is the cause. Without any, the warning first waits for the next forecast.
  if (repairs.length === 0 && !hasPersisted('unmanaged', causeTimeoutMs)) return [];
  const nodes = unmanagedInstances.flatMap((one) => one.nodes).toSorted();
  const where = nodes.length === 0 ? '' : ` on ${formatList(nodes)}`;
  const why = repairs.length === 0 ? '' : `: ${formatRepairCauses(repairs)}`;
  const message = `Pacemaker does not manage ${resource}${where}${why}. If it fails there, it is not repaired.`;
  const commands = repairs.map(({ command }) => command);
  return [{ warning: { code: 'resource/unmanaged', message, ...adviseCibRepairs(repairs) }, commands }];
}

/**
 * Warns about each failed action. A cleanup does not remove the cause, so it is only advised if the resource works
 * again, or is blocked only by its fail count.
 */
function failureWarnings({ reports, findLogLine }: PacemakerWarningFacts): readonly WarningWithCommands[] {
  const mon = chooseBestReport(reports)?.clusterView?.pacemaker;
  return (mon?.failures ?? []).map((failure) => {
    const { task, node, result, reason } = failure;
    const resource = getFailedResourceId(failure);
    const history = mon?.history.find((one) => one.node === node && one.resource === resource);
    const failCount = history?.failCount ?? 0;
    const outcome = result === 'Timed Out' ? `${task} timed out` : `${task} returned "${result}"`;
    const command = `pcs resource cleanup ${resource}`;
    const cleanup = adviseCommand(command, actionRemedy('cleanup'));
    const wouldFailAgain = history?.blocked === true && (task === 'start' || task === 'stop');
    const quote = findLogLine(failure) ?? (reason === '' ? null : { node, text: reason });
    const warning: Warning = {
      code: 'resource/failed',
      message:
        history?.blocked === true
          ? `${resource} is blocked on ${node} after a failure: ${outcome}.`
          : `${resource} failed on ${node}: ${outcome}${failCount > 0 ? ` (fail count ${failCount})` : ''}.`,
      ...(wouldFailAgain ? unknownCause(`When it is repaired, let Pacemaker try again: \`${command}\``) : cleanup),
      ...(quote === null ? {} : { quote }),
      node,
    };
    return { warning, commands: [command] };
  });
}

/** Warns about constraints left by a move or ban, which keep a resource from moving to another node by itself. */
function leftoverConstraintWarnings({ placementInputs }: PacemakerWarningFacts): readonly WarningWithCommands[] {
  return (placementInputs?.cib?.constraints ?? [])
    .filter((constraint) => constraint.leftByMove)
    .map(({ text, resources }) => {
      const { command, remedy } = buildClearRepair(resources[0] ?? '');
      const message = `A constraint from an earlier move or ban is still in effect: ${text}.`;
      return withCommand({ code: 'resource/moved', message }, command, remedy);
    });
}
