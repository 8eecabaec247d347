import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { untilIdle } from './idle-machine.ts';
import { plainEnvironment } from './plain-environment.ts';
import { listAllowArguments } from '../engine/allow-needs.ts';

export const cli = join(import.meta.dirname, 'cli.js');

/** Runs a program and resolves with its output. @throws if the program fails */
export const run = (program: string, words: readonly string[], variables: NodeJS.ProcessEnv = {}) =>
  promisify(execFile)(program, words, {
    env: { ...plainEnvironment, ...variables },
    timeout: 900_000,
    maxBuffer: 2 ** 24,
  });

export const quorate = (...words: readonly string[]) => run(process.execPath, [cli, ...words]);

const tellPeak = `data:text/javascript,process.on('exit', () => console.error('peak', process.resourceUsage().maxRSS))`;

/** Runs the command line, and returns its highest resident memory in MiB. */
export async function peakOf(words: readonly string[], variables?: NodeJS.ProcessEnv): Promise<number> {
  const { stderr } = await run(process.execPath, ['--import', tellPeak, cli, ...words], variables);
  return Number(/^peak (\d+)$/m.exec(stderr)?.[1]) / 1024;
}

/** Waits until the machine is idle, then returns how many milliseconds `work` takes. */
export async function timed(work: () => Promise<unknown>): Promise<number> {
  await untilIdle();
  const begun = performance.now();
  await work();
  return performance.now() - begun;
}

/** Deploys a lab, calls `use`, and destroys the lab. @param words the arguments of `quorate deploy` */
export async function withLab<T>(lab: string, words: readonly string[], use: () => Promise<T>): Promise<T> {
  await quorate('deploy', ...words, ...listAllowArguments(words[0] ?? ''), '--name', lab);
  return use().finally(() => quorate('destroy', lab));
}
