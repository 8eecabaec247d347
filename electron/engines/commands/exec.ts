import { StringDecoder } from 'node:string_decoder';
import type { Readable } from 'node:stream';
import { LabError } from '../../../shared/errors.ts';
import { killedCode, type ExecOptions, type ExecResult } from '../node-access.ts';
import { Demux } from './demux.ts';
import type { NodeAgents } from './agents.ts';
import { killSession, type NodeProcess, type NodeSessions } from '../node-sessions.ts';

/** Characters kept of each stream. The rest is read and dropped. */
const usualOutputLimit = 16 * 1024 * 1024;

/** Seconds between SIGTERM and SIGKILL in the node. */
const graceSeconds = 2;

/**
 * Runs a command and collects its output. `timeout` in the node ends the command and its children at the deadline, so
 * this also works if this process is gone. If the command is still running 3 s later (in a paused node, or because it
 * left the process group of `timeout`), its session is killed. When the signal fires, the session gets TERM, after 1 s
 * KILL, and `cancelled` is thrown.
 * @throws LabError 'node/not-running' | 'cancelled' | 'engine/*'
 */
export async function exec(
  { sessions, agents }: { readonly sessions: NodeSessions; readonly agents: NodeAgents },
  id: string,
  command: readonly string[],
  options: ExecOptions,
): Promise<ExecResult> {
  const began = Date.now();
  const seconds = Math.max(options.timeout, 1) / 1000;
  const wrapped = ['timeout', '-k', String(graceSeconds), seconds.toFixed(3), ...command];
  const process = await agents.start(id, wrapped, {
    stdin: options.stdin !== undefined,
    isPoll: options.isPoll === true,
    ...(options.environment === undefined ? {} : { environment: options.environment }),
    ...(options.signal === undefined ? {} : { signal: options.signal }),
  });
  const { stream, mark } = process;
  // A command may end without reading its input. That is not an error.
  stream.on('error', () => stream.destroy());
  if (options.stdin !== undefined) stream.end(options.stdin);
  const collected = collect(stream, options);
  const stopped = await waitForEnd(collected.ended, options, (graceSeconds + 1) * 1000);
  if (stopped !== 'ended') {
    const until = Date.now() + 5000;
    await killSession(sessions, id, mark, 'TERM', { ended: collected.hasEnded, until }).catch(ignoreGone);
    stream.destroy();
    if (stopped === 'aborted') throw new LabError('cancelled', 'Cancelled.');
    return { exitCode: 124, ...collected.text(), timedOut: true };
  }
  const end = await codeAfterEnd(process, began + options.timeout + (graceSeconds + 1) * 1000);
  const late = Date.now() - began >= options.timeout;
  return { ...end, ...collected.text(), timedOut: late && [124, killedCode].includes(end.exitCode) };
}

interface Collected {
  readonly ended: Promise<void>;
  readonly hasEnded: () => boolean;
  readonly text: () => { readonly stdout: string; readonly stderr: string };
}

function collect(stream: Readable, { onOutput, outputLimit = usualOutputLimit }: ExecOptions): Collected {
  const text = { stdout: '', stderr: '' };
  const decoders = { stdout: new StringDecoder('utf8'), stderr: new StringDecoder('utf8') };
  const demux = new Demux((name, bytes) => {
    const piece = decoders[name].write(bytes);
    if (text[name].length < outputLimit) text[name] += piece;
    if (piece !== '') onOutput?.(piece);
  });
  let hasEnded = false;
  const ended = new Promise<void>((resolve) => {
    const end = () => {
      hasEnded = true;
      resolve();
    };
    stream.on('data', (chunk: Buffer) => demux.feed(chunk));
    stream.once('end', end);
    stream.once('close', end);
    stream.on('error', end);
  });
  return { ended, hasEnded: () => hasEnded, text: () => ({ ...text }) };
}

/** Waits for the end of the output, the signal, or `extra` milliseconds after the deadline. */
async function waitForEnd(
  ended: Promise<void>,
  options: ExecOptions,
  extra: number,
): Promise<'ended' | 'aborted' | 'late'> {
  return new Promise((resolve) => {
    const done = (value: 'ended' | 'aborted' | 'late') => {
      clearTimeout(timer);
      options.signal?.removeEventListener('abort', onAbort);
      resolve(value);
    };
    const onAbort = () => done('aborted');
    const timer = setTimeout(() => done('late'), options.timeout + extra);
    options.signal?.addEventListener('abort', onAbort, { once: true });
    if (options.signal?.aborted === true) done('aborted');
    void ended.then(() => done('ended'));
  });
}

/**
 * Waits for the exit code. The engine may know it only after the output has ended, and a command can close its output
 * and keep running.
 */
async function codeAfterEnd(
  process: NodeProcess,
  until: number,
): Promise<Pick<ExecResult, 'exitCode' | 'outOfMemory'>> {
  for (let pause = 2; ; pause = Math.min(pause * 2, 100)) {
    const { running, code, outOfMemory } = await process.exitCode();
    if (code !== null) return { exitCode: code, ...(outOfMemory && { outOfMemory }) };
    if (!running || Date.now() > until) return { exitCode: killedCode };
    await new Promise((resolve) => setTimeout(resolve, pause));
  }
}

function ignoreGone(error: unknown): void {
  // The node has ended, or it is paused. In a paused node `timeout` ends the command when the node is resumed.
  if (error instanceof LabError && error.code !== 'internal') return;
  throw error;
}
