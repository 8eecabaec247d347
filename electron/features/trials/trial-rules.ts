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

const remedies = [{ do: 'finish' }] as const;

/**
 * Creates the hooks through which ordinary runs (stop, destroy, finish and so on) take account of a lab's trial, which
 * is a test that injects faults while clients write. The hooks refuse changes during an experiment, and clean up the
 * records and rows of interrupted trials.
 */
export const createTrialRules = (openTrials: OpenTrials, writing: WritingCoordinator): TrialHooks => ({
  // A lab is abandoned if the recipe test that deployed it was interrupted. Its record lists no containers to compare.
  isAbandoned: async (lab) => {
    const trial = await openTrials.find(lab, () => Promise.resolve({ nodes: [] }));
    return trial?.record.kind === 'recipe-test' && !trial.isRunning;
  },
  planEnd: (deps, plans, lab) => planTrialCleanup(deps, plans, openTrials, lab),
  refuseWhileRunning: async ({ labs }, lab) => {
    const trial = await openTrials.find(lab, () => labs.find(lab));
    // Only an experiment blocks other runs. A recipe test changes its labs through runs itself, and a drill only holds
    // its lab's lock, because users may want to inject a second fault during it.
    if (trial?.isRunning === true && trial.record.kind === 'experiment') throw createTrialBusyError(lab, trial);
  },
  // Once the user has changed the lab, an interrupted drill or proof is no longer rolled back.
  beforeChange: async ({ labs }, lab) => {
    const trial = await openTrials.find(lab, () => labs.find(lab));
    if (trial !== null && isDiscardable(trial)) await openTrials.forget(lab, trial.record.id);
  },
  // Tells Keep writing which kind of run is about to change the lab.
  announceRun: ({ engine }, lab, kind) => writing.announce(lab, kind, () => engine.list(lab)),
  // Returns the step that deletes the test rows that Keep writing has left behind, or null if there is nothing to do.
  planLeftoverRowRemoval: async (deps, lab) => {
    if (!(await hasLeftoverRows(deps, writing.open, lab))) return null;
    // An incomplete lab may be unable to delete the rows, and that must not keep it from being finished.
    const { state } = await deps.labs.inspect(lab, { timeout: planInspectTimeoutMs });
    return state === 'incomplete' ? null : leftoverRowsStep(deps, writing.open, lab);
  },
  afterDestroy: async (lab) => {
    for (const records of [openTrials, writing.open]) await records.forget(lab);
  },
});

/**
 * Returns the warning about a lab's running or interrupted trial, or null if none is needed. Call it only for a lab
 * that has no run in this process.
 */
export async function findTrialWarning(engines: Engines, openTrials: OpenTrials, lab: string): Promise<Warning | null> {
  const engine = await engines.getForLab(lab);
  const proof = await findOpenProof(engine, lab);
  if (proof !== null) return buildProofWarning(lab, proof);
  const trial = await openTrials.find(lab, () => engine.list(lab));
  // A proof's record gives no warning here, because the proof's snapshot is gone. Removing the snapshot means that the
  // user wants to keep the lab as it is.
  if (trial === null || trial.record.kind === 'proof') return null;
  const { kind } = trial.record;
  const texts = describeOpenTrial(lab, trial);
  if (trial.isRunning) return kind === 'experiment' ? { code: 'experiment/running', ...texts } : null;
  // An interrupted drill needs no warning once its node works again.
  const isHarmless = isDiscardable(trial) && !isStillBroken(trial, await engine.list(lab));
  return isHarmless ? null : { code: `${kind}/interrupted`, ...texts, remedies };
}

/** Whether a node that the trial broke is still not running, or still detached from all networks. */
const isStillBroken = ({ record }: OpenTrial, { nodes, networks }: FoundResources) =>
  nodes.some(
    (one) =>
      record.broken.includes(one.node) &&
      (one.state !== 'running' || (networks.length > 0 && one.attached.length === 0)),
  );

/** Builds the warning about a proof that is running or was interrupted. */
export function buildProofWarning(lab: string, proof: OpenProof): Warning {
  const texts = describeOpenProof(lab, proof);
  return proof.state === 'running'
    ? { code: 'proof/running', ...texts }
    : { code: 'proof/interrupted', ...texts, remedies };
}
