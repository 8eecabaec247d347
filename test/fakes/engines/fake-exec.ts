import { LabError } from '../../../shared/errors.ts';
import type { FoundNode } from '../../../electron/engines/found-resources.ts';
import type { ExecOptions, ExecResult } from '../../../electron/engines/node-access.ts';

/** A command executed in a node of a FakeEngine, as passed to a test's `onExec` handler. */
export interface FakeExec {
  readonly node: FoundNode;
  readonly command: readonly string[];
  readonly options: ExecOptions;
  /** Fires when the command is killed: by its timeout, by its caller's signal, or because the node stops. */
  readonly killed: AbortSignal;
}

/**
 * Simulates a command in a fake node, and returns the handler's result unless the command is killed first. A timeout
 * gives exit code 124, a node that stops gives 137, and the caller's signal rejects with `cancelled`.
 */
export function simulateExec(
  exec: Omit<FakeExec, 'killed'>,
  nodeStopped: AbortSignal,
  handler: (exec: FakeExec) => Partial<ExecResult> | Promise<Partial<ExecResult>>,
): Promise<ExecResult> {
  const { options } = exec;
  const killed = new AbortController();
  const signals = [options.signal, nodeStopped].filter((signal) => signal !== undefined);
  return new Promise<ExecResult>((resolve, reject) => {
    const finish = (act: () => void) => {
      clearTimeout(timer);
      for (const signal of signals) signal.removeEventListener('abort', onAbort);
      act();
    };
    const stop = (reason: 'late' | 'aborted' | 'died') => {
      killed.abort();
      const killedResult = {
        exitCode: reason === 'late' ? 124 : 137,
        stdout: '',
        stderr: '',
        timedOut: reason === 'late',
      };
      finish(() => (reason === 'aborted' ? reject(new LabError('cancelled', 'Cancelled.')) : resolve(killedResult)));
    };
    const timer = setTimeout(() => stop('late'), options.deadline?.limitMs ?? options.timeoutMs);
    void options.deadline?.expired.then(() => stop('late'));
    const onAbort = () => stop(options.signal?.aborted === true ? 'aborted' : 'died');
    for (const signal of signals) signal.addEventListener('abort', onAbort);
    if (options.signal?.aborted === true) return stop('aborted');
    const runHandler = async () => {
      const part = await handler({ ...exec, killed: killed.signal });
      const result = { exitCode: 0, stdout: '', stderr: '', timedOut: false, ...part };
      const output = result.stdout + result.stderr;
      if (!killed.signal.aborted && output !== '') options.onOutput?.(output);
      finish(() => resolve(result));
    };
    runHandler().catch((error: unknown) => finish(() => reject(error as Error)));
  });
}
