import { LabError } from '../../../../shared/errors.ts';
import { hasVotes } from '../../../../shared/model/database.ts';
import { listed, plural } from '../../../../shared/text/sentences.ts';
import { quoted } from '../../../../shared/verdict/remedy.ts';
import { replicaOn } from '../../recipes/promote-by-hand.ts';
import type { ActionRequest } from '../../recipes/lab.ts';
import type { ActionInput } from '../../requests/read-next.ts';
import { isCheck, type Step } from '../../steps/step.ts';
import type { RunsDeps } from '../deps.ts';
import { inspectTimeout } from '../read-lab.ts';
import { changedAt, containersOf } from './open-changes.ts';

// The recovery of a quorum deletes the lost nodes last. Until then, its record keeps them from coming back as a second
// cluster.

type Deps = Pick<RunsDeps, 'labs' | 'openChanges'>;

async function openRecovery({ labs, openChanges }: Deps, lab: string) {
  const open = await openChanges?.of(lab, () => labs.find(lab));
  if (open?.rest.do !== 'action') return null;
  const { nodes } = await labs.find(lab);
  const retained = open.rest.gaveUp.filter((name) => nodes.some(({ node }) => node === name));
  return { ...open.rest, title: open.title, retained };
}

/** The nodes that an interrupted run of the same action has given up. */
export async function resumed(deps: Deps, lab: string, asked: ActionInput): Promise<Pick<ActionRequest, 'gaveUp'>> {
  const open = await openRecovery(deps, lab);
  return open?.action === asked.action && open.node === (asked.node ?? null) ? { gaveUp: open.gaveUp } : {};
}

/**
 * For an action that gives up nodes, stores its record before the first command. The guard has passed by then, so
 * `finish` does not ask it again.
 */
export function withRecoveryRecord(
  { engine, openChanges }: RunsDeps,
  lab: string,
  { action, node, settings }: ActionInput,
  {
    title,
    steps,
    gaveUp,
  }: { readonly title: string; readonly steps: readonly Step[]; readonly gaveUp?: readonly string[] },
): readonly Step[] {
  if (gaveUp === undefined) return steps;
  const run = async () => {
    const found = await engine.list(lab);
    await openChanges?.note(lab, {
      title,
      containers: containersOf(found, gaveUp),
      retained: found.nodes
        .filter((one) => gaveUp.includes(one.node))
        .map((one) => ({ id: one.id, since: changedAt(one) })),
      rest: { do: 'action', action, node: node ?? null, gaveUp, settings },
    });
  };
  const first = steps.findIndex((step) => step.kind === 'commands' && !isCheck(step));
  return steps.toSpliced(first, 0, {
    kind: 'work',
    id: 'record',
    title: 'Record the start of the recovery',
    timeout: 30_000,
    lines: [],
    run,
  });
}

/** See `RunPlan.advice`. */
export async function recoveryAdvice(deps: Deps, lab: string): Promise<string | null> {
  const { retained } = (await openRecovery(deps, lab)) ?? {};
  if (retained === undefined) return null;
  const kept = `${listed(retained)} still ${plural(retained.length, 'has its disk', 'have their disks')}. `;
  return `${retained.length === 0 ? '' : kept}Once the cause is repaired, ${quoted(lab, { do: 'finish' })} completes the recovery.`;
}

/**
 * A new container would void the record.
 * @throws LabError 'input/invalid' while a recovery still has nodes to delete
 */
export async function refuseDuringRecovery(deps: Deps, lab: string): Promise<void> {
  const open = await openRecovery(deps, lab);
  if (open === null || open.retained.length === 0) return;
  throw new LabError('input/invalid', `No node can join, because "${open.title}" has not run to its end.`, {
    field: 'node',
    fix: `Complete it first: ${quoted(lab, { do: 'finish' })}`,
  });
}

/**
 * The guard in front of bringing back nodes that a recovery has given up. While the survivor is unchanged, that is the
 * rollback.
 * @throws LabError 'input/invalid' if the survivor already goes on without them
 */
export async function refuseSecondCluster(
  deps: Deps,
  lab: string,
  returning: readonly string[],
  howToForce: string,
): Promise<void> {
  const open = await openRecovery(deps, lab);
  const nodes = returning.filter((node) => open?.retained.includes(node));
  const survivor = open?.node ?? null;
  if (survivor === null || nodes.length === 0) return;
  const { databases } = await deps.labs.inspect(lab, { timeout: inspectTimeout });
  const separate = databases.find((database) => {
    const own = replicaOn(database, survivor);
    return own?.answers === true && (own.leads === true || (hasVotes(database) && own.servers.length === 1));
  });
  if (separate === undefined) return;
  throw new LabError(
    'input/invalid',
    `${survivor} already runs ${separate.short} alone, so ${listed(nodes)} could form a second cluster.`,
    {
      field: 'node',
      reason: 'loses-data',
      fix: `Complete the recovery: ${quoted(lab, { do: 'finish' })}. To return to the old cluster instead, run ${howToForce}, and then replace ${survivor}.`,
    },
  );
}
