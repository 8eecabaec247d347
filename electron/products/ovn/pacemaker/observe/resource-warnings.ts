import type { Warning } from '../../../../../shared/model/lab.ts';
import { adviseCommand, actionRemedy } from '../../../../../shared/verdict/remedy.ts';
import { listed } from '../../../../../shared/text/sentences.ts';
import { bestReport } from './node-reports.ts';
import { unmanagedIn } from './unmanaged.ts';
import type { WarningFacts } from './warning-facts.ts';

/** Warnings about the configuration and the failures of resources. */
export function resourceWarnings(facts: WarningFacts): readonly Warning[] {
  return [
    ...ineffectiveNotify(facts),
    ...disabled(facts),
    ...unmanaged(facts),
    ...failures(facts),
    ...leftByMove(facts),
  ];
}

/** `pcs resource create … promotable … meta notify=true` sets it on the primitive: the status looks fine, but nothing is replicated. */
function ineffectiveNotify({ reasons, resource }: WarningFacts): readonly Warning[] {
  const configured = reasons?.cib?.resources.find(({ id }) => id === resource);
  if (configured === undefined || configured.clone === null || configured.notify === 'clone') return [];
  const where = configured.notify === 'primitive' ? `is set on ${resource}, where it has no effect` : 'is not set';
  return [
    {
      code: 'resource/silent-notify',
      message: `notify=true ${where}. Backups are not told which server was promoted, so they do not replicate.`,
      ...adviseCommand(`pcs resource meta ${configured.clone} notify=true`, actionRemedy('mend-notify')),
    },
  ];
}

/** Resources that Pacemaker was told to stop. */
function disabled({ reports }: WarningFacts): readonly Warning[] {
  const instances = bestReport(reports)?.opinion?.pacemaker?.instances ?? [];
  const names = new Set(instances.filter(({ targetRole }) => targetRole === 'Stopped').map(({ id }) => id));
  return [...names].map((name) => ({
    code: 'resource/disabled',
    message: `${name} is disabled, so it runs on no node.`,
    ...adviseCommand(`pcs resource enable ${name}`),
  }));
}

/** Maintenance is easily forgotten, because nothing looks wrong until something fails. */
function unmanaged({ reports, resource }: WarningFacts): readonly Warning[] {
  const mon = bestReport(reports)?.opinion?.pacemaker;
  const found = mon == null ? null : unmanagedIn(mon, resource);
  if (found === null) return [];
  const where = found.nodes.length === 0 ? '' : ` on ${listed(found.nodes)}`;
  const message = `Pacemaker does not manage ${resource}${where} (${found.why}). If it fails there, it is not repaired.`;
  return [{ code: 'resource/unmanaged', message, ...adviseCommand(found.fix) }];
}

function failures({ reports }: WarningFacts): readonly Warning[] {
  const mon = bestReport(reports)?.opinion?.pacemaker;
  return (mon?.failures ?? []).map(({ key, task, node, result }) => {
    const resource = key.slice(0, key.lastIndexOf(`_${task}_`));
    const past = mon?.history.find((one) => one.node === node && one.resource === resource);
    const count = past?.failCount ?? 0;
    return {
      code: 'resource/failed',
      message:
        past?.blocked === true
          ? `${resource} is blocked on ${node} after a failure: ${task} returned "${result}".`
          : `${resource} failed on ${node}: ${task} returned "${result}"${count > 0 ? ` (fail count ${count})` : ''}.`,
      ...adviseCommand(`pcs resource cleanup ${resource}`, actionRemedy('cleanup')),
      node,
    };
  });
}

/** These constraints keep a resource from moving to another node by itself. */
function leftByMove({ reasons }: WarningFacts): readonly Warning[] {
  return (reasons?.cib?.constraints ?? [])
    .filter((constraint) => constraint.leftByMove)
    .map(({ text, resources }) => ({
      code: 'resource/moved',
      message: `A constraint from an earlier move or ban is still in effect: ${text}.`,
      ...adviseCommand(`pcs resource clear ${resources[0] ?? ''}`, actionRemedy('clear')),
    }));
}
