import type { Warning } from '../../../shared/model/warning.ts';
import type { OpenProof } from '../../../shared/model/proof.ts';
import { openProofWords } from '../../../shared/text/proof-words.ts';
import type { Engines } from '../../engines/engine.ts';
import type { Found } from '../../engines/found.ts';
import type { TrialRules } from '../../core/runs/live-runs.ts';
import { inspectTimeout } from '../../core/runs/read-lab.ts';
import { openProofOf } from '../../core/runs/snapshots/of-proofs.ts';
import { planEnd } from './end-trial.ts';
import { busyError, givesWay, openWords, type OpenTrial, type OpenTrials } from './open-trials.ts';
import { hasLeftRows, leftRowsStep } from './writing/left-rows.ts';
import type { Turns } from './writing/turns.ts';

const remedies = [{ do: 'finish' }] as const;

/**
 * Creates the hooks through which ordinary runs (stop, destroy, finish and so on) take account of a lab's trial, which
 * is a test that injects faults while clients write. The hooks refuse changes during an experiment, and clean up the
 * records and rows of interrupted trials.
 */
export const trialRules = (openTrials: OpenTrials, writing: Turns): TrialRules => ({
  isAbandoned: async (lab) => {
    const trial = await openTrials.of(lab, () => Promise.resolve({ nodes: [] }));
    return trial?.record.kind === 'recipe-test' && !trial.runs;
  },
  planEnd: (deps, plans, lab) => planEnd(deps, plans, openTrials, lab),
  refuseWhileRunning: async ({ labs }, lab) => {
    const trial = await openTrials.of(lab, () => labs.find(lab));
    // Only an experiment blocks other runs. A recipe test changes its labs through runs itself, and a drill only holds
    // its lab's lock, because users may want to inject a second fault during it.
    if (trial?.runs === true && trial.record.kind === 'experiment') throw busyError(lab, trial);
  },
  changed: async ({ labs }, lab) => {
    const trial = await openTrials.of(lab, () => labs.find(lab));
    if (trial !== null && givesWay(trial)) await openTrials.forget(lab, trial.record.id);
  },
  announce: ({ engine }, lab, kind) => writing.announce(lab, kind, () => engine.list(lab)),
  leftRows: async (deps, lab) => {
    if (!(await hasLeftRows(deps, writing.open, lab))) return null;
    // An incomplete lab may be unable to delete the rows, and that must not keep it from being finished.
    const { state } = await deps.labs.inspect(lab, { timeout: inspectTimeout });
    return state === 'incomplete' ? null : leftRowsStep(deps, writing.open, lab);
  },
  destroyed: async (lab) => {
    for (const records of [openTrials, writing.open]) await records.forget(lab);
  },
});

/**
 * Returns the warning about a lab's running or interrupted trial, or null if none is needed. Call it only for a lab
 * that has no run in this process.
 */
export async function trialWarning(engines: Engines, openTrials: OpenTrials, lab: string): Promise<Warning | null> {
  const engine = await engines.of(lab);
  const proof = await openProofOf(engine, lab);
  if (proof !== null) return proofWarning(lab, proof);
  const trial = await openTrials.of(lab, () => engine.list(lab));
  // The proof's snapshot is gone. Removing it means that the user wants to keep the lab as it is.
  if (trial === null || trial.record.kind === 'proof') return null;
  const { kind } = trial.record;
  const texts = openWords(lab, trial);
  if (trial.runs) return kind === 'experiment' ? { code: 'experiment/running', ...texts } : null;
  return givesWay(trial) && !isStillBroken(trial, await engine.list(lab))
    ? null
    : { code: `${kind}/interrupted`, ...texts, remedies };
}

/** Whether a node that the trial broke is still not running, or still detached from all networks. */
const isStillBroken = ({ record }: OpenTrial, { nodes, networks }: Found) =>
  nodes.some(
    (one) =>
      record.broken.includes(one.node) &&
      (one.state !== 'running' || (networks.length > 0 && one.attached.length === 0)),
  );

/** Builds the warning about a proof that is running or was interrupted. */
export function proofWarning(lab: string, proof: OpenProof): Warning {
  const texts = openProofWords(lab, proof);
  return proof.state === 'running'
    ? { code: 'proof/running', ...texts }
    : { code: 'proof/interrupted', ...texts, remedies };
}
