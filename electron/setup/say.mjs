import { spawn, spawnSync } from 'node:child_process';

/** Prints a line on stderr, since stdout is for the results of commands. */
export function say(text) {
  process.stderr.write(`${text}\n`);
}

/**
 * Runs a step and prints how long it took. Other files use the type `Run` for such a function.
 * @typedef {(title: string, work: () => Promise<string>) => Promise<string>} Run
 * @param {string} title
 * @param {() => Promise<string | void>} work can return a short remark to print
 */
export async function runSetupStep(title, work) {
  const startedAt = process.hrtime.bigint();
  process.stderr.write(`  ${title} … `);
  try {
    const remark = await work();
    const seconds = Number(process.hrtime.bigint() - startedAt) / 1e9;
    process.stderr.write(`${remark ?? 'done'} (${seconds.toFixed(1)} s)\n`);
    return remark;
  } catch (error) {
    process.stderr.write('failed\n');
    throw error;
  }
}

/** A failure that the user can fix, so it is shown without a stack trace. `exitCode` is that of the process. */
export class SetupError extends Error {
  constructor(message, fix, exitCode = 1) {
    super(message);
    this.fix = fix;
    this.exitCode = exitCode;
  }
}

/** The exit code after Ctrl+C. */
export const interruptedExitCode = 130;

/** Whether the set-up may continue after this error: it is a {@link SetupError}, and not caused by Ctrl+C. */
export const isTolerable = (error) => error instanceof SetupError && error.exitCode !== interruptedExitCode;

/** Formats the first line and the fix of a {@link SetupError}, indented to stand below its step. */
export const formatStepFailure = ({ message, fix }) => `    ${message.split('\n')[0]}${fix ? `\n    → ${fix}` : ''}`;

/** Prints the message and fix of a SetupError, and exits the process. Rethrows any other error. */
export function exitOnSetupError(error) {
  if (error instanceof SetupError) {
    say(`\n${error.message}`);
    if (error.fix) say(`→ ${error.fix}`);
    process.exit(error.exitCode);
  }
  throw error;
}

/**
 * Runs a program without showing its output. Resolves to the end of the output, or rejects with a SetupError that
 * includes it.
 * @param {string} command
 * @param {readonly string[]} args
 * @param {import('node:child_process').SpawnOptions} options
 */
export function runQuietly(command, args, options = {}) {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, { ...options, stdio: ['ignore', 'pipe', 'pipe'] });
    let output = '';
    const maxOutputChars = 16_000;
    const collect = (data) => (output = (output + data).slice(-maxOutputChars));
    child.stdout.on('data', collect);
    child.stderr.on('data', collect);
    child.on('error', reject);
    child.on('close', (code, signal) => {
      if (code === 0) resolve(output);
      else
        reject(
          new SetupError(`${command} ${args.join(' ')} ended with ${signal ?? `exit code ${code}`}:\n${output}`, ''),
        );
    });
  });
}

/**
 * Spawn options that put a program in its own process group. It then gets a Ctrl+C only once, from
 * {@link waitForChildExit}, and not also from the terminal. This matters for programs that skip their cleanup at a
 * second signal. On Windows, `detached` would open another console, so it stays off.
 */
export const ownProcessGroupOptions = { detached: process.platform !== 'win32' };

/** Runs a program in this terminal. Resolves to its exit code, or 143 if it was killed by a signal. */
export function runInTerminal(command, args, options = {}) {
  return waitForChildExit(spawn(command, args, { stdio: 'inherit', ...options }));
}

/**
 * Runs a program like {@link runInTerminal}, but returns its stdout instead of showing it.
 * @param {{ cwd?: string; input?: Buffer | null }} options `input` is written to its stdin
 * @returns {Promise<{ code: number; stdout: string }>}
 */
export async function runForOutput(command, args, { cwd, input } = {}) {
  const child = spawn(command, args, {
    ...ownProcessGroupOptions,
    cwd,
    stdio: [input ? 'pipe' : 'inherit', 'pipe', 'inherit'],
  });
  // A write error is ignored: if the program exits before it has read everything, its exit code reports the failure.
  child.stdin?.on('error', () => undefined).end(input);
  let stdout = '';
  child.stdout.setEncoding('utf8').on('data', (text) => (stdout += text));
  return { code: await waitForChildExit(child), stdout };
}

/**
 * Waits for a child process to exit, and meanwhile forwards SIGINT, SIGTERM and SIGHUP to it. Resolves to its exit
 * code, or 143 if it was killed by a signal.
 * @param {import('node:child_process').ChildProcess} child
 * @returns {Promise<number>}
 */
export function waitForChildExit(child) {
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'];
  let forwardedAt = -Infinity;
  const forward = (signal) => {
    // One Ctrl+C arrives twice: from the terminal and from npm.
    const isDuplicate = performance.now() - forwardedAt < 1000;
    if (isDuplicate) return;
    forwardedAt = performance.now();
    child.kill(signal);
  };
  for (const signal of signals) process.on(signal, forward);
  return new Promise((resolve, reject) => {
    child.on('error', reject).on('close', (code) => resolve(code ?? 143));
  }).finally(() => {
    for (const signal of signals) process.off(signal, forward);
  });
}

/** Whether a program is on the PATH. */
export function isOnPath(program) {
  return spawnSync(process.platform === 'win32' ? 'where' : 'which', [program], { stdio: 'ignore' }).status === 0;
}
