import { execFile } from 'node:child_process';
import { stretchTimeout } from '../load.ts';

/**
 * Runs a program in `/usr/bin` and returns its output. The wrappers that users run are bypassed, because they load
 * certificates for each call.
 * @param timeoutMs the time after which the program is killed
 * @throws Error with the program's message if its exit code is not 0
 */
export function runSystemProgram(program: string, args: readonly string[], timeoutMs = 10_000): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile(
      `/usr/bin/${program}`,
      [...args],
      { timeout: stretchTimeout(timeoutMs), killSignal: 'SIGKILL', encoding: 'utf8' },
      (error, stdout, stderr) => {
        if (error === null) resolve(stdout);
        else reject(new Error(`${program}: ${stderr.trim() || stdout.trim() || error.message}`));
      },
    );
  });
}
