import { dispatch } from '../../../resources/images/microovn/src/cli/dispatch.ts';
import { microOvnRootCommand } from '../../../resources/images/microovn/src/cli/program.ts';

/** The exit code and output of one `microovn` command. */
export interface MicroovnResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** The lines on stdin, and the state directory of the daemon (default: there is none). */
export interface MicroovnRunOptions {
  readonly stdin?: readonly string[];
  readonly stateDir?: string;
  readonly hostAddress?: string | null;
}

/** Runs `microovn` in this process, on a host `node-1` with the address 172.30.0.11, at noon of 2026-11-20. */
export async function runMicroovnInProcess(
  args: readonly string[],
  options: MicroovnRunOptions = {},
): Promise<MicroovnResult> {
  const lines = [...(options.stdin ?? [])];
  let [stdout, stderr] = ['', ''];
  const code = await dispatch(microOvnRootCommand, args, {
    print: (text) => void (stdout += text),
    printError: (text) => void (stderr += text),
    readLine: async () => lines.shift() ?? null,
    readAllStdin: async () => lines.splice(0).join('\n'),
    variables: { STATE_DIR: options.stateDir ?? '/nowhere' },
    hostName: () => 'node-1',
    hostAddress: () => (options.hostAddress === undefined ? '172.30.0.11' : options.hostAddress),
    packageVersion: async (name) => `${name}-1.2`,
    now: () => new Date(2026, 10, 20, 12, 0, 0),
  });
  return { code, stdout, stderr };
}
