import { toReference, type Warning, type WarningReference } from '../../../../../shared/model/warning.ts';
import { omitKeys } from '../../../../../shared/omit-keys.ts';
import { adviseCommand, actionRemedy, type Remedy } from '../../../../../shared/verdict/remedy.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';
import type { HasPersisted } from '../../../../core/observers/problem-debouncer.ts';
import { adviseUnknownCause } from '../../../../core/recipes/causes.ts';
import { adviseCibRepairs, formatRepairCauses } from '../failover/obstacle-messages.ts';
import { buildClearRepair } from '../failover/repairs.ts';
import type { WarningWithCommands } from '../failover/warnings.ts';
import { isFenceAgent, getFailedResourceId } from './crm-mon.ts';
import { findResourceNeeds, type ResourceNeeds } from './needed-resources.ts';
import { chooseBestReport } from './node-reports.ts';
import type { PacemakerWarningFacts } from './warning-facts.ts';

/** How long the warning about an unmanaged resource is held back while its cause is unknown. */
const causeTimeoutMs = 5000;

/**
 * Returns the warnings about the configuration and the failures of Pacemaker's resources. They have three sources:
 * - `reports`: Pacemaker's status as each node reports it, of which the best one is used.
 * - `placementInputs.cib`: the configuration, with its resources and constraints.
 * - `failoverOutlook.forecast`: a simulated failover. It also lists a *repair* for each setting that could be reverted.
 *
 * A warning about a resource that OVN does not depend on is informational.
 */
export function listResourceWarnings(
  facts: PacemakerWarningFacts,
  hasPersisted: HasPersisted,
): readonly WarningWithCommands[] {
  const needs = findResourceNeeds(facts);
  return [
    ...notifyWarnings(facts),
    ...disabledWarnings(facts, needs),
    ...unmanagedWarnings(facts, needs, hasPersisted),
    ...failureWarnings(facts, needs),
    ...leftoverConstraintWarnings(facts, needs),
  ];
}

/**
 * Makes a warning informational if OVN does not depend on its resource. It then has no remedy, since the state may be
 * intended, and Quorate's actions only know OVN's resources.
 */
function markIfUnneeded(entry: WarningWithCommands, resource: string, needs: ResourceNeeds): WarningWithCommands {
  if (needs.isNeeded(resource)) return entry;
  const warning = omitKeys(entry.warning, 'remedies');
  const message = `${warning.message} OVN does not depend on ${resource}.`;
  return { warning: { ...warning, message, informational: true }, commands: entry.commands };
}

/**
 * Adds to a warning the advice to run a command. The command is also listed in `commands`, so that other warnings do
 * not repeat it.
 */
const withCommand = (warning: Warning, command: string, remedy?: Remedy): WarningWithCommands => ({
  warning: { ...warning, ...adviseCommand(command, remedy) },
  commands: [command],
});

/**
 * Warns if `notify=true` is not set on the clone, which runs the database resource (the primitive) on several nodes.
 * `pcs resource create … promotable … meta notify=true` sets it on the primitive instead: the status then looks fine,
 * but nothing is replicated.
 */
function notifyWarnings({ placementInputs, databaseResource }: PacemakerWarningFacts): readonly WarningWithCommands[] {
  const resourceConfig = placementInputs?.cib?.resources.find(({ id }) => id === databaseResource);
  if (resourceConfig === undefined || resourceConfig.clone === null || resourceConfig.notify === 'clone') return [];
  const problem =
    resourceConfig.notify === 'primitive' ? `is set on ${databaseResource}, where it has no effect` : 'is not set';
  const message = `notify=true ${problem}. Backups are not told which server was promoted, so they do not replicate.`;
  const command = `pcs resource meta ${resourceConfig.clone} notify=true`;
  return [
    withCommand(
      { code: 'resource/silent-notify', message, subjects: [databaseResource] },
      command,
      actionRemedy('mend-notify'),
    ),
  ];
}

/** Warns about resources that Pacemaker was told to stop. */
function disabledWarnings({ reports }: PacemakerWarningFacts, needs: ResourceNeeds): readonly WarningWithCommands[] {
  const instances = chooseBestReport(reports)?.clusterView?.pacemaker?.instances ?? [];
  const names = new Set(instances.filter(({ targetRole }) => targetRole === 'Stopped').map(({ id }) => id));
  return [...names].map((name) => {
    const message = `${name} is disabled, so it runs on no node.`;
    const isFenceDevice = instances.some(({ id, agent }) => id === name && isFenceAgent(agent));
    const command = `pcs ${isFenceDevice ? 'stonith' : 'resource'} enable ${name}`;
    return markIfUnneeded(
      { ...withCommand({ code: 'resource/disabled', message, subjects: [name] }, command), stoppedResource: name },
      name,
      needs,
    );
  });
}

/**
 * Warns if Pacemaker does not manage the databases. Maintenance mode is easily forgotten, because nothing looks wrong
 * until something fails.
 *
 * The status only shows that a resource is unmanaged. The settings that cause it, `is-managed` or `maintenance…`, are
 * known from the repairs that revert them.
 */
function unmanagedWarnings(
  { reports, databaseResource, failoverOutlook }: PacemakerWarningFacts,
  needs: ResourceNeeds,
  hasPersisted: HasPersisted,
): readonly WarningWithCommands[] {
  const instances = chooseBestReport(reports)?.clusterView?.pacemaker?.instances ?? [];
  const unmanagedInstances = instances.filter(({ id, managed }) => id === databaseResource && !managed);
  const repairs = (failoverOutlook.forecast?.repairs ?? []).filter(
    ({ name, resource = databaseResource }) =>
      /^(?:is-managed|maintenance)/.test(name) && needs.isNeededByServers(resource),
  );
  if (unmanagedInstances.length === 0) return [];
  // The forecast can be older than the status, so wait a while for one that names the cause.
  if (repairs.length === 0 && !hasPersisted('unmanaged', causeTimeoutMs)) return [];
  const nodes = unmanagedInstances.flatMap((instance) => instance.nodes).toSorted();
  const locationText = nodes.length === 0 ? '' : ` on ${formatList(nodes)}`;
  const causeText = repairs.length === 0 ? '' : `: ${formatRepairCauses(repairs)}`;
  const message = `Pacemaker does not manage ${databaseResource}${locationText}${causeText}. If it fails there, it is not repaired.`;
  const commands = repairs.map(({ command }) => command);
  return [
    {
      warning: {
        code: 'resource/unmanaged',
        message,
        subjects: [databaseResource, ...nodes],
        ...adviseCibRepairs(repairs),
      },
      commands,
    },
  ];
}

/**
 * Warns about each failed action, such as a start. The advice is a cleanup, which makes Pacemaker forget the failure
 * and try again. If a failed start or stop has blocked the resource, it would just fail again, so the user is told to
 * repair the cause first. If an action fails for the same stated reason on each node that Pacemaker tries, that is one
 * fault, and the further warnings follow from the first.
 */
function failureWarnings(
  { reports, findLogLine }: PacemakerWarningFacts,
  needs: ResourceNeeds,
): readonly WarningWithCommands[] {
  const pacemakerStatus = chooseBestReport(reports)?.clusterView?.pacemaker;
  const firstWarnings = new Map<string, WarningReference>();
  return (pacemakerStatus?.failedActions ?? []).map((failure) => {
    const { actionName, node, result, reason } = failure;
    const resource = getFailedResourceId(failure);
    const history = pacemakerStatus?.failureHistories.find(
      (entry) => entry.node === node && entry.resource === resource,
    );
    const failCount = history?.failCount ?? 0;
    const outcome = result === 'Timed Out' ? `${actionName} timed out` : `${actionName} returned "${result}"`;
    const command = `pcs resource cleanup ${resource}`;
    const cleanupAdvice = adviseCommand(command, actionRemedy('cleanup'));
    // A resource is blocked on a node once it has failed there as often as `migration-threshold` allows.
    const isBlocked = history?.hasReachedThreshold === true;
    const wouldFailAgain = isBlocked && (actionName === 'start' || actionName === 'stop');
    const quote = findLogLine(failure) ?? (reason === '' ? null : { node, text: reason });
    const warning: Warning = {
      code: 'resource/failed',
      message: isBlocked
        ? `${resource} is blocked on ${node} after a failure: ${outcome}.`
        : `${resource} failed on ${node}: ${outcome}${failCount > 0 ? ` (fail count ${failCount})` : ''}.`,
      ...(wouldFailAgain
        ? adviseUnknownCause(`When it is repaired, let Pacemaker try again: \`${command}\``)
        : cleanupAdvice),
      ...(quote === null ? {} : { quote }),
      node,
      subjects: [resource],
    };
    const kind = `${resource} ${actionName} ${result} ${reason}`;
    const followsFrom = reason === '' ? undefined : firstWarnings.get(kind);
    const linkedWarning = followsFrom === undefined ? warning : { ...warning, followsFrom };
    const entry = markIfUnneeded(
      { warning: linkedWarning, commands: [command], ...(isBlocked ? { stoppedResource: resource } : {}) },
      resource,
      needs,
    );
    if (followsFrom === undefined) firstWarnings.set(kind, toReference(entry.warning));
    return entry;
  });
}

/** Warns about constraints left by a move or ban, which keep a resource from moving to another node by itself. */
function leftoverConstraintWarnings(
  { placementInputs }: PacemakerWarningFacts,
  needs: ResourceNeeds,
): readonly WarningWithCommands[] {
  return (placementInputs?.cib?.constraints ?? [])
    .filter((constraint) => constraint.isLeftByMove)
    .map(({ text, resources: [resource = ''] }) => {
      const { command, remedy } = buildClearRepair(resource);
      const message = `A constraint from a move, ban or restart is still in effect: ${text}.`;
      return markIfUnneeded(
        withCommand({ code: 'resource/moved', message, subjects: [resource] }, command, remedy),
        resource,
        needs,
      );
    });
}
