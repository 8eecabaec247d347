import { LabError, toWireError } from '../../../shared/errors.ts';
import type { RequestInput } from '../../../shared/model/request.ts';
import { formatRollbackAdvice } from '../../../shared/model/snapshot.ts';
import type { BackendClient } from '../../../shared/rpc/client.ts';

/** How the caller of {@link replaceLab} takes part in it. */
export interface ReplacementHooks {
  /**
   * Follows a run to its end, undoes it if it fails and `undoesFailure` is set, and throws its error.
   * @param phase a `rollback` must run on after a cancellation
   */
  readonly followRun: (
    runId: string,
    options: { readonly phase: 'old' | 'new' | 'rollback'; readonly undoesFailure: boolean },
  ) => Promise<unknown>;
  /** Leaves a new lab that has failed, with the old one as its snapshot. */
  readonly keepsFailedLab?: boolean;
}

/**
 * Replaces a lab with a new one of its name, and brings the old one back if that fails or is cancelled. See
 * `snapshots/set-aside.ts`. The two labs can be on different engines, so each phase is a run of its own.
 * @throws LabError of the check or of the run that failed, with what has become of the old lab
 */
export async function replaceLab(
  client: Pick<BackendClient, 'call'>,
  input: RequestInput & { readonly name: string },
  { followRun, keepsFailedLab = false }: ReplacementHooks,
): Promise<void> {
  const { name: lab } = input;
  const { runId, snapshot } = await client.call('lab.setAside', input);
  const destroy = async (phase: 'old' | 'rollback') => {
    const started = await client.call('lab.destroy', { lab, keepSnapshots: true }).catch((error: unknown) => {
      const { code, reason } = toWireError(error);
      // An undone deploy has left no lab.
      if (code !== 'input/unknown' || reason === 'lab-replaced') throw error;
    });
    if (started !== undefined) await followRun(started.runId, { phase, undoesFailure: false });
    return started !== undefined;
  };
  if (runId !== null)
    await followRun(runId, { phase: 'old', undoesFailure: true }).catch((error: unknown) => {
      throw withOutcome(error, `The old ${lab} was kept.`);
    });
  try {
    if (runId !== null) await destroy('old');
    const deploy = await client.call('lab.deploy', { ...input, replace: true });
    await followRun(deploy.runId, { phase: 'new', undoesFailure: !keepsFailedLab });
  } catch (error) {
    if (snapshot === null || toWireError(error).reason === 'old-lab-remains') throw error;
    const rollbackAdvice = formatRollbackAdvice(lab, snapshot);
    if (keepsFailedLab && toWireError(error).code !== 'cancelled')
      throw withOutcome(error, `The old ${lab} is kept as a snapshot.`, rollbackAdvice);
    let hadNewLab: boolean;
    try {
      hadNewLab = await destroy('rollback');
      await followRun((await client.call('lab.finish', { lab })).runId, { phase: 'rollback', undoesFailure: false });
    } catch (rollbackError) {
      throw withOutcome(error, `The old ${lab} is not back yet: ${toWireError(rollbackError).message}`, rollbackAdvice);
    }
    // The advice of a run is about the new lab, which is gone.
    const { code, message } = toWireError(error);
    const outcome = `The old ${lab} is back, with its data and its snapshots.`;
    throw withOutcome(hadNewLab ? new LabError(code, message, { ...toWireError(error), fix: '' }) : error, outcome);
  }
}

/** Appends the state of the old lab to an error. It replaces the text of a cancellation, which is about one run. */
function withOutcome(cause: unknown, outcome: string, rollbackAdvice?: string): LabError {
  const { code, message, fix: advice, ...details } = toWireError(cause);
  const fix = [rollbackAdvice, advice].filter(Boolean).join(' ');
  const text = `${code === 'cancelled' ? 'Cancelled.' : message.replace(/(?<![.!?])$/, '.')} ${outcome}`;
  return new LabError(code, text, { ...details, ...(fix !== '' && { fix }), cause });
}
