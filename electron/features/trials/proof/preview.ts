import { LabError } from '../../../../shared/errors.ts';
import type { ProofParameters, ProofPreview } from '../../../../shared/model/proof.ts';
import { createNoSuchNodeError } from '../../../lib/unknown-errors.ts';
import { createUnrecordedOperator } from '../../../core/steps/unrecorded-operator.ts';
import type { RunsDeps } from '../../../core/runs/deps.ts';
import { planInspectTimeoutMs } from '../../../core/runs/read-lab.ts';
import { refuseDuringProof } from '../../../core/runs/snapshots/proof-snapshots.ts';
import { assertCanTakeSnapshot } from '../../../core/runs/snapshots/take.ts';
import { chooseNodesToKill } from './choose-nodes.ts';
import { findStoppedOrPausedDaemons, describeHeldDaemon } from './held-daemons.ts';
import { getIdleHeadline } from '../checks/prediction.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import type { GuardedChange } from '../../../core/recipes/guard/changes.ts';
import { runGuard } from '../../../core/recipes/guard/guard.ts';
import type { LossConsent } from '../../../core/recipes/losses.ts';
import type { OpenTrials } from '../open-trials.ts';
import { readTrialLab, type TrialLab } from '../trial-lab.ts';
import { expandZones } from '../../../../shared/verdict/targets.ts';

/**
 * Reads a lab with a fresh view that includes all warnings.
 * @throws LabError 'input/invalid' if its recipe has no test client
 */
export async function readLabWithWarnings(deps: RunsDeps, labName: string): Promise<TrialLab> {
  // This waits for the checks behind the warnings, so that the view that is read next includes them.
  await deps.labs.inspect(labName, { timeoutMs: planInspectTimeoutMs, waitsForWarnings: true });
  return readTrialLab(deps, labName);
}

/** Returns whether the user accepts that a proof may erase their data, and the command with which they can. */
export const buildProofConsent = (lab: string, force: boolean): LossConsent => ({
  force,
  howToForce: `\`quorate prove ${lab} --force\` in a shell`,
});

/**
 * Checks that killing a leader would lose none of the user's data: it asks the guard about a crash of each leader,
 * after which another replica takes over (so it does not restart in its old role). This is the read-only part of the
 * proof's guard.
 * @throws LabError 'input/invalid'
 */
async function assertReplicated({ engine }: RunsDeps, lab: TrialLab): Promise<void> {
  const changes = lab.view.databases.flatMap((database) =>
    getTally(database).leaders.map((node): GuardedChange => ({
      kind: 'crash',
      database,
      node,
      restartsInOldRole: false,
    })),
  );
  const consent = buildProofConsent(lab.request.name, /* force */ false);
  await runGuard(createUnrecordedOperator(engine, lab.resources), {
    changes,
    comparer: lab.recipe.createComparer?.(lab),
    consent,
  });
}

/**
 * Returns what a proof would do: the headline that it tests, and the nodes that it kills or skips. Changes nothing.
 * @throws LabError 'input/*' | 'engine/refused' if a proof is not possible
 */
export async function previewProof(
  deps: RunsDeps,
  labName: string,
  { nodes: requestedNodes, force = false }: Omit<ProofParameters, 'limit'>,
  openTrials: OpenTrials,
): Promise<ProofPreview> {
  const { nodes: allNodes } = await deps.labs.requireResources(labName);
  await refuseDuringProof(deps.engine, labName);
  await openTrials.assertNoOtherTrial(labName, { nodes: allNodes });
  assertCanTakeSnapshot(deps.engine, labName, allNodes);
  const lab = await readLabWithWarnings(deps, labName);
  const { view, canary, resources, recipe } = lab;
  const unknownName = expandZones(view, requestedNodes).find(
    (requestedNode) => !allNodes.some(({ node }) => node === requestedNode),
  );
  if (unknownName !== undefined) throw createNoSuchNodeError(labName, unknownName, allNodes);
  if (!force) await assertReplicated(deps, lab);
  // A halted daemon is one that is stopped or paused in a running node. Restarting its node would let it run again, so
  // it affects which nodes are killed, and the preview lists it.
  const haltedDaemons = await findStoppedOrPausedDaemons(deps.engine, resources);
  const { nodes, zones, skipped } = chooseNodesToKill(view, canary.database, {
    requestedNames: requestedNodes,
    nodesWithStoppedDaemon: haltedDaemons.map(({ node }) => node),
  });
  if (nodes.length === 0)
    throw new LabError('input/invalid', `${labName} has no node that a proof could kill.`, {
      field: 'lab',
      detail: skipped.map(({ node, why }) => `${node}: ${why}`).join('\n'),
    });
  const databaseTitle = recipe.info.databases.find(({ id }) => id === canary.database)?.title ?? canary.database;
  return {
    lab: labName,
    headline: getIdleHeadline(view).text,
    database: databaseTitle,
    nodes,
    ...(zones && { zones }),
    skipped,
    haltedDaemons: haltedDaemons.map(describeHeldDaemon),
  };
}
