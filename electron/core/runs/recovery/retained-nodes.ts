import { LabError } from '../../../../shared/errors.ts';
import { hasElections } from '../../../../shared/model/database.ts';
import { formatList, plural } from '../../../../shared/text/sentences.ts';
import { quoteRemedy } from '../../../../shared/verdict/remedy.ts';
import { findReplica } from '../../recipes/manual-promotion.ts';
import type { ActionRequest } from '../../recipes/lab.ts';
import type { ActionInput } from '../../requests/read-actions.ts';
import { isCheckStep, type Step } from '../../steps/step.ts';
import type { RunsDeps } from '../deps.ts';
import { planInspectTimeoutMs } from '../read-lab.ts';
import { getNodeChangeTime, listContainerIds } from './open-changes.ts';

// A quorum recovery rebuilds a cluster from one survivor, and abandons the other nodes. The abandoned nodes are
// retained until the recovery's last step deletes them. A recovery stores a record when it begins. This file uses that
// record to resume an interrupted recovery, and to keep the retained nodes from coming back as a second cluster.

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
 * If an interrupted run of the same action exists, returns the nodes that it has abandoned (`gaveUp`), so that the new
 * run resumes it.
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
 * For an action that abandons nodes, inserts a step that stores the recovery's record before the first command that
 * changes anything. The guard has passed by then, so `quorate finish` does not run it again.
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
      containers: listContainerIds(resources, abandonedNodes),
      retained: resources.nodes
        .filter((container) => abandonedNodes.includes(container.node))
        .map((container) => ({ id: container.id, since: getNodeChangeTime(container) })),
      rest: { do: 'action', action, node: node ?? null, gaveUp: abandonedNodes, settings },
    });
  };
  const firstChangeIndex = steps.findIndex((step) => step.kind === 'commands' && !isCheckStep(step));
  return steps.toSpliced(firstChangeIndex, 0, {
    kind: 'work',
    id: 'record',
    title: 'Record the start of the recovery',
    timeout: 30_000,
    commandLines: [],
    run: storeRecord,
  });
}

/** Returns the advice after a failed recovery, or null if none is in progress; see `RunPlan.advice`. */
export async function getRecoveryAdvice(deps: Deps, lab: string): Promise<string | null> {
  const recovery = await findOpenRecovery(deps, lab);
  if (recovery === null) return null;
  const { retainedNodes } = recovery;
  const retainedText = `${formatList(retainedNodes)} still ${plural(retainedNodes.length, 'has its disk', 'have their disks')}. `;
  return `${retainedNodes.length === 0 ? '' : retainedText}Once the cause is repaired, ${quoteRemedy(lab, { do: 'finish' })} completes the recovery.`;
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
