import type { ExecResult } from '../../../electron/engines/node-access.ts';
import { endOfRun, scriptVariable } from '../../../electron/core/recipe-folders/observe/status-shell.ts';
import type { FakeEngine } from '../engines/fake-engine.ts';

/** Plays the shell that runs status scripts. @param run returns null if the script hangs */
export const statusShell =
  (
    run: (script: string, node: string) => Partial<ExecResult> | null,
    isMarked: (node: string) => boolean,
  ): FakeEngine['onAttach'] =>
  (program) => {
    const script = program.options.environment?.[scriptVariable];
    if (script === undefined) return;
    const { node } = program.node;
    const end = (code: number | 'late', { stdout = '', stderr = '' }: Partial<ExecResult>) => {
      program.printError(`${stderr}${endOfRun}`);
      program.print(`${stdout}${endOfRun}${code} ${isMarked(node) ? '' : 'un'}marked\n`);
    };
    program.onInput((seconds) => {
      const result = run(script, node);
      if (result === null) setTimeout(() => end('late', {}), Number(String(seconds)) * 1000);
      else end(result.timedOut === true ? 'late' : (result.exitCode ?? 0), result);
    });
  };
