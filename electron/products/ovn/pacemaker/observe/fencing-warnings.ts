import type { Warning } from '../../../../../shared/model/warning.ts';
import type { Advice } from '../../../../../shared/verdict/remedy.ts';
import type { HasPersisted } from '../../../../core/observers/problem-debouncer.ts';
import { adviseCibRepairs, formatRepairCauses } from '../failover/obstacle-messages.ts';
import { describeFencingEvent, getFencer } from './fence-history.ts';
import { listAwaitedFencings, listFencedNodes, type AwaitedFencing, type FencedNode } from './fencing.ts';
import { chooseBestReport } from './node-reports.ts';
import type { PacemakerWarningFacts } from './warning-facts.ts';

/** How long a fencing must be pending before it is shown. One that works takes about a second. */
const pendingDebounceMs = 3000;

/** Warns about each node whose fencing Pacemaker is waiting for, with the cause and the way out. */
export function listAwaitedFencingWarnings(
  facts: PacemakerWarningFacts,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const bestReport = chooseBestReport(facts.reports);
  const crmMon = bestReport?.clusterView?.pacemaker;
  if (bestReport === null || crmMon == null) return [];
  return listAwaitedFencings(crmMon).flatMap((awaited): readonly Warning[] => {
    const { target, event } = awaited;
    const hasFailed = event.status === 'failed';
    if (!hasFailed && !hasPersisted(`fencing ${target}`, pendingDebounceMs)) return [];
    const { cause, ...advice } = diagnoseAwaitedFencing(awaited, facts, bestReport.node);
    return [
      {
        code: hasFailed ? 'fencing/failed' : 'fencing/pending',
        message: `${describeFencingEvent(event)}${cause}. Until it knows that ${target} is off, Pacemaker promotes no server and moves no resource.`,
        ...advice,
        ...(event.reason === '' ? {} : { quote: { node: getFencer(event), text: event.reason } }),
        node: target,
        subjects: [getFencer(event)],
      },
    ];
  });
}

/**
 * Finds out why a fencing does not end, as a clause for the end of a sentence, and what ends it. A confirmation by hand
 * is only offered for a node that the engine knows to be off, because a wrong one causes split brain.
 * @param executingNode a node on the side that is waiting
 */
function diagnoseAwaitedFencing(
  { target, event }: AwaitedFencing,
  { nodePowers, failoverOutlook }: PacemakerWarningFacts,
  executingNode: string,
): Advice & { readonly cause: string } {
  const state = nodePowers.find(({ node }) => node === target)?.state ?? 'gone';
  const confirmCommand = `pcs stonith confirm ${target} --force`;
  const killAdvice: Advice = {
    fix: `Kill ${target}, so that the next attempt succeeds. If Pacemaker has given up by then, run \`${confirmCommand}\` on ${executingNode}.`,
    remedies: [{ do: 'kill', nodes: [target] }],
  };
  if (state === 'paused') return { cause: ', because the switch cannot turn off a paused node', ...killAdvice };
  const deviceRepairs = failoverOutlook.forecast?.repairs.filter(({ name }) => name === 'fence-device') ?? [];
  if (deviceRepairs.length > 0) {
    // Pacemaker gives up after ten attempts, and does not start again just because the device has changed.
    const { fix } = adviseCibRepairs(deviceRepairs);
    const command = `${fix} && pcs stonith fence ${target}`;
    return {
      cause: `, because ${formatRepairCauses(deviceRepairs)}`,
      fix: `On ${executingNode}: \`${command}\``,
      remedies: [{ do: 'type', node: executingNode, command }],
    };
  }
  if (event.status === 'pending') return { cause: '', fix: 'Wait for the fence device, or for its delay to pass.' };
  if (state === 'running' || state === 'unreachable') return { cause: ', which may still be running', ...killAdvice };
  return {
    cause: '',
    fix: `${target} is off. Tell Pacemaker so, on ${executingNode}: \`${confirmCommand}\``,
    remedies: [{ do: 'type', node: executingNode, command: confirmCommand }],
  };
}

/** Says for each node that is off after a fencing who has fenced it. The general repairs offer to start it. */
export function listFencedNodeWarnings({ reports, nodePowers }: PacemakerWarningFacts): readonly Warning[] {
  const crmMon = chooseBestReport(reports)?.clusterView?.pacemaker;
  return (crmMon == null ? [] : listFencedNodes(crmMon, nodePowers)).map((fenced) => ({
    code: 'node/fenced',
    message: describeFencedNode(fenced),
    node: fenced.event.target,
  }));
}

function describeFencedNode({ event, wasRunning }: FencedNode): string {
  const what = describeFencingEvent(event);
  if (event.isConfirmedByHand) return `${what}, and is not running.`;
  return wasRunning ? `${what}, which stays off until you start it.` : `${what}, which had already ended.`;
}
