import type { Warning } from '../../../shared/model/warning.ts';
import type { OpenProof } from '../../../shared/model/proof.ts';
import { describeOpenProof } from '../../../shared/text/proof-text.ts';
import type { Engines } from '../../engines/engine.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import type { TrialHooks } from '../../core/runs/live-runs.ts';
import { planInspectTimeoutMs } from '../../core/runs/read-lab.ts';
import { findOpenProof } from '../../core/runs/snapshots/proof-snapshots.ts';
import { planTrialCleanup } from './trial-cleanup.ts';
import {
  createTrialBusyError,
  isDiscardable,
  describeOpenTrial,
  type OpenTrial,
  type OpenTrials,
} from './open-trials.ts';
import { hasLeftoverRows, leftoverRowsStep } from './writing/leftover-rows.ts';
import type { WritingCoordinator } from './writing/writing-coordinator.ts';

const finishRemedies = [{ do: 'finish' }] as const;

/**
 * Creates the hooks through which ordinary runs (stop, destroy, finish and so on) take account of a lab's trial. The
 * hooks refuse changes during an experiment or a proof, and clean up after interrupted trials.
 *
 * A trial is *open*, and has a record in a file, from its start until it has been cleaned up. If its process has died
 * meanwhile, it is *interrupted*. An interrupted drill or proof is also *discardable*: it has broken only one node,
 * which the user can repair by hand, so its record can be dropped without a cleanup.
 */
export const createTrialHooks = (openTrials: OpenTrials, keepWriting: WritingCoordinator): TrialHooks => ({
  // A lab is abandoned if the recipe test that deployed it was interrupted.
  isAbandonedTrialLab: async (lab) => {
    // `find` lists the lab's nodes to tell whether the record belongs to an earlier lab of the same name. It skips that
    // for a recipe test, the only kind that matters here, so the engine need not be queried.
    const listNoNodes = () => Promise.resolve({ nodes: [] });
    const trial = await openTrials.find(lab, listNoNodes);
    return trial?.record.kind === 'recipe-test' && !trial.isRunning;
  },
  planInterruptedTrialCleanup: (deps, plans, lab) => planTrialCleanup(deps, plans, openTrials, lab),
  refuseWhileRunning: async ({ labs }, lab) => {
    const trial = await openTrials.find(lab, () => labs.requireResources(lab));
    // A recipe test changes its labs through runs itself. During a drill, users may want to inject a second fault, and
    // its timeline shows that.
    const blocksChanges = trial?.record.kind === 'experiment' || trial?.record.kind === 'proof';
    if (trial?.isRunning === true && blocksChanges) throw createTrialBusyError(lab, trial);
  },
  // A user who changes the lab has taken over the repair, so a discardable trial is no longer rolled back.
  beforeChange: async ({ labs }, lab) => {
    const trial = await openTrials.find(lab, () => labs.requireResources(lab));
    if (trial !== null && isDiscardable(trial)) await openTrials.removeRecord(lab, trial.record.id);
  },
  // Tells Keep writing which kind of run is about to change the lab.
  announceRun: ({ engine }, lab, kind) => keepWriting.announce(lab, kind, () => engine.list(lab)),
  // Returns the step that deletes the test rows that Keep writing has left behind, or null if there is nothing to do.
  planLeftoverRowRemoval: async (deps, lab) => {
    if (!(await hasLeftoverRows(deps, keepWriting.openSessions, lab))) return null;
    // An incomplete lab may be unable to delete the rows, and that must not make `quorate finish` fail.
    const { state } = await deps.labs.inspect(lab, { timeoutMs: planInspectTimeoutMs });
    return state === 'incomplete' ? null : leftoverRowsStep(deps, keepWriting.openSessions, lab);
  },
  afterDestroy: async (lab) => {
    for (const recordStore of [openTrials, keepWriting.openSessions]) await recordStore.removeRecord(lab);
  },
});

/**
 * Returns the warning about a lab's open trial, or null if none is needed.
 * - A proof is judged by the snapshot that it takes at its start, and not by its record.
 * - Of the other running trials, only an experiment gets a warning, because it blocks changes.
 * - An interrupted trial gets a warning, unless it is discardable and its node works again.
 *
 * Call it only for a lab that has no run in this process, whose own proof would count as interrupted.
 */
export async function findTrialWarning(engines: Engines, openTrials: OpenTrials, lab: string): Promise<Warning | null> {
  const engine = await engines.getForLab(lab);
  const proof = await findOpenProof(engine, lab);
  if (proof !== null) return buildProofWarning(lab, proof);
  const trial = await openTrials.find(lab, () => engine.list(lab));
  // `findOpenProof` has found no snapshot. If a proof's record is still there, the user has removed the snapshot, and
  // so has chosen to keep the lab as it is.
  if (trial === null || trial.record.kind === 'proof') return null;
  const { kind } = trial.record;
  const texts = describeOpenTrial(lab, trial);
  if (trial.isRunning) return kind === 'experiment' ? { code: 'experiment/running', ...texts } : null;
  const isHarmless = isDiscardable(trial) && !isStillBroken(trial, await engine.list(lab));
  return isHarmless ? null : { code: `${kind}/interrupted`, ...texts, remedies: finishRemedies };
}

/** Whether a node that the trial broke is still not running, or still detached from all networks. */
const isStillBroken = ({ record }: OpenTrial, { nodes, networks }: FoundResources) =>
  nodes.some(({ node, state, attachedNetworks }) => {
    const isCut = networks.length > 0 && attachedNetworks.length === 0;
    return record.broken.includes(node) && (state !== 'running' || isCut);
  });

/** Builds the warning about a proof that is running or was interrupted. */
export function buildProofWarning(lab: string, proof: OpenProof): Warning {
  const texts = describeOpenProof(lab, proof);
  return proof.state === 'running'
    ? { code: 'proof/running', ...texts }
    : { code: 'proof/interrupted', ...texts, remedies: finishRemedies };
}
