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

/** What the other runs of a lab have to do about its trial. */
export const trialRules = (open: OpenTrials, writing: Turns): TrialRules => ({
  isAbandoned: async (lab) => {
    const trial = await open.of(lab, () => Promise.resolve({ nodes: [] }));
    return trial?.record.kind === 'recipe-test' && !trial.runs;
  },
  planEnd: (deps, plans, lab) => planEnd(deps, plans, open, lab),
  refuseWhileRunning: async ({ labs }, lab) => {
    const trial = await open.of(lab, () => labs.find(lab));
    // A recipe test changes its labs by runs. A drill has only the lock of its lab, since a second fault beside it is a
    // fair thing to try.
    if (trial?.runs === true && trial.record.kind === 'experiment') throw busyError(lab, trial);
  },
  changed: async ({ labs }, lab) => {
    const trial = await open.of(lab, () => labs.find(lab));
    if (trial !== null && givesWay(trial)) await open.forget(lab, trial.record.id);
  },
  announce: ({ engine }, lab, kind) => writing.announce(lab, kind, () => engine.list(lab)),
  leftRows: async (deps, lab) => {
    if (!(await hasLeftRows(deps, writing.open, lab))) return null;
    // A lab that is not complete may accept no removal, and has to be finished all the same.
    const { state } = await deps.labs.inspect(lab, { timeout: inspectTimeout });
    return state === 'incomplete' ? null : leftRowsStep(deps, writing.open, lab);
  },
  destroyed: async (lab) => {
    for (const records of [open, writing.open]) await records.forget(lab);
  },
});

/** The warning about a trial that has not ended. Only for a lab without a run in this process. */
export async function trialWarning(engines: Engines, open: OpenTrials, lab: string): Promise<Warning | null> {
  const engine = await engines.of(lab);
  const proof = await openProofOf(engine, lab);
  if (proof !== null) return proofWarning(lab, proof);
  const trial = await open.of(lab, () => engine.list(lab));
  // Who removes the snapshot of a proof keeps the lab as it is.
  if (trial === null || trial.record.kind === 'proof') return null;
  const { kind } = trial.record;
  const words = openWords(lab, trial);
  if (trial.runs) return kind === 'experiment' ? { code: 'experiment/running', ...words } : null;
  return givesWay(trial) && !isStillBroken(trial, await engine.list(lab))
    ? null
    : { code: `${kind}/interrupted`, ...words, remedies };
}

const isStillBroken = ({ record }: OpenTrial, { nodes, networks }: Found) =>
  nodes.some(
    (one) =>
      record.broken.includes(one.node) &&
      (one.state !== 'running' || (networks.length > 0 && one.attached.length === 0)),
  );

/** The warning about a proof that has not ended. */
export function proofWarning(lab: string, proof: OpenProof): Warning {
  const words = openProofWords(lab, proof);
  return proof.state === 'running'
    ? { code: 'proof/running', ...words }
    : { code: 'proof/interrupted', ...words, remedies };
}
