import { LabError } from '../../../../shared/errors.ts';
import { hasElections } from '../../../../shared/model/replication.ts';
import { formatList, plural } from '../../../../shared/text/sentences.ts';
import { quoteRemedy } from '../../../../shared/verdict/remedy.ts';
import { findReplica } from '../../recipes/manual-promotion.ts';
import type { ActionRequest } from '../../recipes/lab.ts';
import type { ActionInput } from '../../requests/read-actions.ts';
import { isCheckStep, type Step } from '../../steps/step.ts';
import type { RunsDeps } from '../deps.ts';
import { planInspectTimeoutMs } from '../read-lab.ts';
import { getNodeChangeTime, listContainerIds } from './open-changes.ts';

// A quorum recovery rebuilds a cluster from one survivor, and abandons the other nodes. An abandoned node is *retained*
// while its container still exists, which is until the recovery's last step deletes it.
//
// A recovery stores a record in `openChanges`, the store of unfinished changes. The record only applies while the lab
// is as the recovery left it. This file uses it to resume an interrupted recovery, and to keep the retained nodes from
// coming back as a second cluster.

type Deps = Pick<RunsDeps, 'labs' | 'openChanges'>;

/** Returns the lab's unfinished recovery, with the abandoned nodes that still exist, or null if there is none. */
async function findOpenRecovery({ labs, openChanges }: Deps, lab: string) {
  const recovery = await openChanges?.findApplicable(lab, () => labs.requireResources(lab));
  // `rest` is what remains to be done. Of all unfinished changes, only a recovery has an action there.
  if (recovery?.rest.do !== 'action') return null;
  const { action, node: survivor, gaveUp: abandonedNodes } = recovery.rest;
  const { nodes } = await labs.requireResources(lab);
  const retainedNodes = abandonedNodes.filter((name) => nodes.some(({ node }) => node === name));
  return { action, survivor, abandonedNodes, title: recovery.title, retainedNodes };
}

/**
 * Returns the nodes that an interrupted run of the same action on the same node has abandoned, so that the new run
 * resumes it. The result is to be spread into the action's request, and is empty if there is no such run.
 */
export async function findResumedRecovery(
  deps: Deps,
  lab: string,
  input: ActionInput,
): Promise<Pick<ActionRequest, 'abandonedNodes'>> {
  const recovery = await findOpenRecovery(deps, lab);
  const isSameAction = recovery?.action === input.action && recovery.survivor === (input.node ?? null);
  return isSameAction ? { abandonedNodes: recovery.abandonedNodes } : {};
}

/**
 * Inserts a step that stores the recovery's record before the first step that changes the survivor or deletes a node.
 * The guard's steps come earlier, so a record implies that the guard has passed, and `quorate finish` does not run it
 * again. The steps of an action that abandons no nodes (`gaveUp` is missing) are returned unchanged.
 */
export function withRecoveryRecord(
  { engine, openChanges }: RunsDeps,
  lab: string,
  { action, node, settings }: ActionInput,
  {
    title,
    steps,
    gaveUp: abandonedNodes,
  }: { readonly title: string; readonly steps: readonly Step[]; readonly gaveUp?: readonly string[] },
): readonly Step[] {
  if (abandonedNodes === undefined) return steps;
  const storeRecord = async () => {
    const resources = await engine.list(lab);
    await openChanges?.store(lab, {
      title,
      // The record stops applying if the lab's other containers are no longer exactly these.
      containers: listContainerIds(resources, abandonedNodes),
      // It also stops applying if a retained container changes after `since`, because it may then have new writes.
      retained: resources.nodes
        .filter((container) => abandonedNodes.includes(container.node))
        .map((container) => ({ id: container.id, since: getNodeChangeTime(container) })),
      rest: { do: 'action', action, node: node ?? null, gaveUp: abandonedNodes, settings },
    });
  };
  const firstChangeIndex = steps.findIndex((step) => !precedesRecord(step, abandonedNodes));
  return steps.toSpliced(firstChangeIndex === -1 ? steps.length : firstChangeIndex, 0, {
    kind: 'work',
    id: 'record',
    title: 'Record the start of the recovery',
    timeout: 30_000,
    commandLines: [],
    run: storeRecord,
  });
}

/**
 * Whether a step only checks, compares replicas (a procedure) or waits, or turns off an abandoned node. Turning it off
 * later would count as a change of that node, which invalidates the record.
 */
function precedesRecord(step: Step, abandonedNodes: readonly string[]): boolean {
  if (step.kind === 'node') return step.action === 'kill' && abandonedNodes.includes(step.node);
  return isCheckStep(step) || step.kind === 'procedure' || step.kind === 'wait';
}

/** Returns what to tell the user after a failed recovery, or null if none is in progress. */
export async function getRecoveryAdvice(deps: Deps, lab: string): Promise<string | null> {
  const recovery = await findOpenRecovery(deps, lab);
  if (recovery === null) return null;
  const { retainedNodes } = recovery;
  const retainedText =
    retainedNodes.length === 0
      ? ''
      : `${formatList(retainedNodes)} still ${plural(retainedNodes.length, 'has its disk', 'have their disks')}. `;
  return `${retainedText}Once the cause is repaired, ${quoteRemedy(lab, { do: 'finish' })} completes the recovery.`;
}

/**
 * Refuses to add a node during a recovery, because a new container would invalidate its record.
 * @throws LabError 'input/invalid' while a recovery still has nodes to delete
 */
export async function refuseDuringRecovery(deps: Deps, lab: string): Promise<void> {
  const recovery = await findOpenRecovery(deps, lab);
  if (recovery === null || recovery.retainedNodes.length === 0) return;
  throw new LabError('input/invalid', `No node can join, because "${recovery.title}" has not run to its end.`, {
    field: 'node',
    fix: `Complete it first: ${quoteRemedy(lab, { do: 'finish' })}`,
  });
}

/**
 * Checks that starting nodes which a recovery has abandoned would not create a second cluster. As long as the recovery
 * has not changed the survivor, starting those nodes is allowed, and rolls the recovery back.
 * @throws LabError 'input/invalid' if the survivor already runs without them
 */
export async function refuseSecondCluster(
  deps: Deps,
  lab: string,
  startingNodes: readonly string[],
  howToForce: string,
): Promise<void> {
  const recovery = await findOpenRecovery(deps, lab);
  const returningAbandonedNodes = startingNodes.filter((node) => recovery?.retainedNodes.includes(node));
  const survivor = recovery?.survivor ?? null;
  if (survivor === null || returningAbandonedNodes.length === 0) return;
  const { databases } = await deps.labs.inspect(lab, { timeoutMs: planInspectTimeoutMs });
  // The survivor runs a database alone if it leads that database, or lists itself as the only server.
  const databaseRunAlone = databases.find((database) => {
    const replica = findReplica(database, survivor);
    return (
      replica?.answers === true && (replica.leads === true || (hasElections(database) && replica.servers.length === 1))
    );
  });
  if (databaseRunAlone === undefined) return;
  throw new LabError(
    'input/invalid',
    `${survivor} already runs ${databaseRunAlone.short} alone, so ${formatList(returningAbandonedNodes)} could form a second cluster.`,
    {
      field: 'node',
      reason: 'loses-data',
      fix: `Complete the recovery: ${quoteRemedy(lab, { do: 'finish' })}. To return to the old cluster instead, run ${howToForce}, and then replace ${survivor}.`,
    },
  );
}
