import type { Warning } from '../../../../../shared/model/warning.ts';
import { adviseCommand, actionRemedy, type Remedy } from '../../../../../shared/verdict/remedy.ts';
import { listed } from '../../../../../shared/text/sentences.ts';
import type { Lasts } from '../../../../core/observers/lasting.ts';
import { unknownCause } from '../../../../core/recipes/causes.ts';
import { adviceFor, causesOf } from '../failover/obstacle-words.ts';
import { clearing } from '../failover/repairs.ts';
import type { WarningWithCommands } from '../failover/warnings.ts';
import { resourceOf } from './crm-mon.ts';
import { bestReport } from './node-reports.ts';
import type { WarningFacts } from './warning-facts.ts';

/** Milliseconds that a warning waits for its cause, which comes with the next forecast. */
const causeDelay = 5000;

/** Warnings about the configuration and the failures of resources. */
export function resourceWarnings(facts: WarningFacts, lasts: Lasts): readonly WarningWithCommands[] {
  return [
    ...ineffectiveNotify(facts),
    ...disabled(facts),
    ...unmanaged(facts, lasts),
    ...failures(facts),
    ...leftByMove(facts),
  ];
}

const advising = (warning: Warning, command: string, remedy?: Remedy): WarningWithCommands => ({
  warning: { ...warning, ...adviseCommand(command, remedy) },
  commands: [command],
});

/**
 * `pcs resource create … promotable … meta notify=true` sets it on the primitive: the status looks fine, but nothing is
 * replicated.
 */
function ineffectiveNotify({ reasons, resource }: WarningFacts): readonly WarningWithCommands[] {
  const configured = reasons?.cib?.resources.find(({ id }) => id === resource);
  if (configured === undefined || configured.clone === null || configured.notify === 'clone') return [];
  const where = configured.notify === 'primitive' ? `is set on ${resource}, where it has no effect` : 'is not set';
  const message = `notify=true ${where}. Backups are not told which server was promoted, so they do not replicate.`;
  const command = `pcs resource meta ${configured.clone} notify=true`;
  return [advising({ code: 'resource/silent-notify', message }, command, actionRemedy('mend-notify'))];
}

/** Resources that Pacemaker was told to stop. */
function disabled({ reports }: WarningFacts): readonly WarningWithCommands[] {
  const instances = bestReport(reports)?.opinion?.pacemaker?.instances ?? [];
  const names = new Set(instances.filter(({ targetRole }) => targetRole === 'Stopped').map(({ id }) => id));
  return [...names].map((name) => {
    const message = `${name} is disabled, so it runs on no node.`;
    return advising({ code: 'resource/disabled', message }, `pcs resource enable ${name}`);
  });
}

/** Maintenance is easily forgotten, because nothing looks wrong until something fails. */
function unmanaged({ reports, resource, outlook }: WarningFacts, lasts: Lasts): readonly WarningWithCommands[] {
  const instances = bestReport(reports)?.opinion?.pacemaker?.instances ?? [];
  const found = instances.filter(({ id, managed }) => id === resource && !managed);
  const repairs = (outlook.forecast?.repairs ?? []).filter(({ name }) => /^(?:is-managed|maintenance)/.test(name));
  if (found.length === 0 || (repairs.length === 0 && !lasts('unmanaged', causeDelay))) return [];
  const nodes = found.flatMap((one) => one.nodes).toSorted();
  const where = nodes.length === 0 ? '' : ` on ${listed(nodes)}`;
  const why = repairs.length === 0 ? '' : `: ${causesOf(repairs)}`;
  const message = `Pacemaker does not manage ${resource}${where}${why}. If it fails there, it is not repaired.`;
  const commands = repairs.map(({ command }) => command);
  return [{ warning: { code: 'resource/unmanaged', message, ...adviceFor(repairs) }, commands }];
}

/** A cleanup repairs nothing. It is advised if the resource works again, or was only given up for its fail count. */
function failures({ reports, lineOf }: WarningFacts): readonly WarningWithCommands[] {
  const mon = bestReport(reports)?.opinion?.pacemaker;
  return (mon?.failures ?? []).map((failure) => {
    const { task, node, result, reason } = failure;
    const resource = resourceOf(failure);
    const past = mon?.history.find((one) => one.node === node && one.resource === resource);
    const count = past?.failCount ?? 0;
    const ended = result === 'Timed Out' ? `${task} timed out` : `${task} returned "${result}"`;
    const command = `pcs resource cleanup ${resource}`;
    const cleanup = adviseCommand(command, actionRemedy('cleanup'));
    const wouldFailAgain = past?.blocked === true && (task === 'start' || task === 'stop');
    const quote = lineOf(failure) ?? (reason === '' ? null : { node, text: reason });
    const warning: Warning = {
      code: 'resource/failed',
      message:
        past?.blocked === true
          ? `${resource} is blocked on ${node} after a failure: ${ended}.`
          : `${resource} failed on ${node}: ${ended}${count > 0 ? ` (fail count ${count})` : ''}.`,
      ...(wouldFailAgain ? unknownCause(`When it is repaired, let Pacemaker try again: \`${command}\``) : cleanup),
      ...(quote === null ? {} : { quote }),
      node,
    };
    return { warning, commands: [command] };
  });
}

/** These constraints keep a resource from moving to another node by itself. */
function leftByMove({ reasons }: WarningFacts): readonly WarningWithCommands[] {
  return (reasons?.cib?.constraints ?? [])
    .filter((constraint) => constraint.leftByMove)
    .map(({ text, resources }) => {
      const { command, remedy } = clearing(resources[0] ?? '');
      const message = `A constraint from an earlier move or ban is still in effect: ${text}.`;
      return advising({ code: 'resource/moved', message }, command, remedy);
    });
}
