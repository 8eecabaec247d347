import { fromWireError, LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { StepView } from '../../../../shared/model/run.ts';
import type { BackendClient } from '../../../../shared/rpc/client.ts';
import { isLabReplacedError } from '../../../core/labs/lab-binding.ts';
import type { LabListing } from '../../../engines/engine.ts';
import type { ExecResult } from '../../../engines/node-access.ts';
import { waitForRun } from '../../../lib/rpc/wait-for-run.ts';
import type { OpenTrials } from '../open-trials.ts';

/** A script of the recipe to run in a node. */
export interface ScriptCall {
  readonly text: string;
  readonly user: string | null;
  /**
   * Which variables the script gets:
   * - `node`: those of its node, e.g. for a status script.
   * - `client`: those of its node, and the list of members.
   * - `step`: all of these, and the leader.
   */
  readonly variableScope: 'node' | 'client' | 'step';
  readonly extraVariables?: Readonly<Record<string, string>>;
}

/** The services of Quorate that a recipe test uses. */
export interface RecipeTestBackend {
  readonly client: Pick<BackendClient, 'call' | 'subscribe'>;
  readonly engine: Pick<LabListing, 'list'>;
  readonly openTrials: Pick<OpenTrials, 'write' | 'removeRecord'>;
  /** Runs a script in a node. @throws LabError 'node/not-running' | 'cancelled' | 'engine/*' */
  runScript(
    view: LabView,
    node: string,
    script: ScriptCall,
    options: { readonly timeoutMs: number; readonly signal: AbortSignal },
  ): Promise<ExecResult>;
  /** Runs the recipe's `leave` steps for a node, without removing the node. @throws LabError of the step */
  runLeaveSteps(view: LabView, node: string, signal: AbortSignal): Promise<void>;
}

/**
 * Waits for the end of a run, and returns its steps.
 * @throws LabError of the run, see {@link withFailedStep}; 'cancelled'
 */
export async function waitForRunSteps(
  { client }: RecipeTestBackend,
  runId: string,
  signal: AbortSignal,
): Promise<readonly StepView[]> {
  let steps: readonly StepView[] = [];
  try {
    await waitForRun(client, runId, signal, (run) => (steps = run.steps));
    return steps;
  } catch (error) {
    throw withFailedStep(error, steps);
  }
}

/**
 * Returns the error of the failed step, with the step's title and its command's output. Secrets are masked in both.
 * Returns `error` if no step has failed.
 */
export function withFailedStep(error: unknown, steps: readonly StepView[]): unknown {
  const step = steps.find(({ state }) => state === 'failed');
  if (step?.error === undefined) return error;
  const output = step.commands.find(({ state }) => state === 'failed')?.output ?? '';
  const message = `${step.title}: ${step.error.message}`;
  return fromWireError({ ...step.error, message, ...(output === '' ? {} : { detail: output }) });
}

/** Destroys a lab with its snapshots. It cannot be cancelled. @returns the names of the resources that remain */
export async function destroyTestLab(backend: RecipeTestBackend, lab: string): Promise<readonly string[]> {
  const { client, engine } = backend;
  try {
    const { runId } = await client.call('lab.destroy', { lab });
    await waitForRunSteps(backend, runId, new AbortController().signal);
  } catch (error) {
    if (isLabReplacedError(error)) return [];
    // An unknown lab is fine: a cancelled deploy has already removed it.
    if (!(error instanceof LabError) || error.code !== 'input/unknown') throw error;
  }
  await backend.openTrials.removeRecord(lab);
  const [{ nodes, networks }, snapshots] = await Promise.all([engine.list(lab), client.call('snapshot.list', { lab })]);
  return [...nodes, ...networks, ...snapshots].map(({ name }) => name);
}
