import type { ExecResult } from '../../../electron/engines/node-access.ts';
import {
  statusRunEndMarker,
  statusScriptVariable,
} from '../../../electron/core/recipe-folders/observe/status-shell.ts';
import type { FakeEngine } from '../engines/fake-engine.ts';
import { answerPings } from '../engines/fake-relay.ts';

/**
 * Creates an `onAttach` handler that imitates the long-lived shell in which a node runs a status script. Each input is
 * a timeout in seconds and triggers one run. The shell then prints the output, the exit code (`late` on a timeout), and
 * whether the node is marked as a cluster member.
 * @param run returns the script's result, or null if it hangs
 */
export const fakeStatusShell =
  (
    run: (script: string, node: string) => Partial<ExecResult> | null,
    isMarked: (node: string) => boolean,
  ): FakeEngine['onAttach'] =>
  (program) => {
    const script = program.options.environment?.[statusScriptVariable];
    if (script === undefined) return answerPings(program);
    const { node } = program.node;
    const printResult = (code: number | 'late', { stdout = '', stderr = '' }: Partial<ExecResult>) => {
      program.printError(`${stderr}${statusRunEndMarker}`);
      program.print(`${stdout}${statusRunEndMarker}${code} ${isMarked(node) ? '' : 'un'}marked\n`);
    };
    program.onInput((timeoutSeconds) => {
      const result = run(script, node);
      if (result === null) setTimeout(() => printResult('late', {}), Number(String(timeoutSeconds)) * 1000);
      else printResult(result.timedOut === true ? 'late' : (result.exitCode ?? 0), result);
    });
  };
