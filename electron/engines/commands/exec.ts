import { StringDecoder } from 'node:string_decoder';
import type { Readable } from 'node:stream';
import { LabError } from '../../../shared/errors.ts';
import { sigkillExitCode, type ExecOptions, type ExecResult } from '../node-access.ts';
import { StreamDemultiplexer } from './demux.ts';
import type { NodeAgents } from './agents.ts';
import { killSession, type NodeProcess, type NodeSessions } from '../node-sessions.ts';

/** The number of characters retained from each stream. The rest is read and discarded. */
const defaultMaxOutputChars = 16 * 1024 * 1024;

/** Seconds between SIGTERM and SIGKILL in the node. */
const killGraceSeconds = 2;

/** How long after its deadline a command may take to exit: the grace period plus one second. */
const exitAllowanceMs = (killGraceSeconds + 1) * 1000;

/** The exit code of `timeout` when the command has timed out. */
const timeoutExitCode = 124;

/**
 * Runs a command in a node and collects its output. The command can be cut short in three ways:
 * 1. It is wrapped in `timeout`, which terminates the command and its children at the deadline, even if this process is
 *    gone. With `options.deadline`, it gets the longest possible time, and the node's agent lets it expire earlier.
 * 2. If it still runs 3 s later, e.g. because it left the process group of `timeout`, its session is killed. A session
 *    is all processes that have the command's `execTag` in their environment.
 * 3. If the signal aborts, its session is killed too, and `cancelled` is thrown.
 * @throws LabError 'node/not-running' | 'cancelled' | 'engine/*'
 */
export async function execInNode(
  { sessions, agents }: { readonly sessions: NodeSessions; readonly agents: NodeAgents },
  nodeId: string,
  command: readonly string[],
  options: ExecOptions,
): Promise<ExecResult> {
  const startedAt = Date.now();
  const { deadline } = options;
  const limitMs = deadline?.limitMs ?? options.timeoutMs;
  const timeoutSeconds = Math.max(limitMs, 1) / 1000;
  const argvWithTimeout = ['timeout', '-k', String(killGraceSeconds), timeoutSeconds.toFixed(3), ...command];
  const nodeProcess = await agents.start(nodeId, argvWithTimeout, {
    stdin: options.stdin !== undefined,
    isPoll: options.isPoll === true,
    ...(deadline && { deadline, unattendedTimeoutMs: options.timeoutMs }),
    ...(options.environment === undefined ? {} : { environment: options.environment }),
    ...(options.signal === undefined ? {} : { signal: options.signal }),
  });
  const { stream, execTag } = nodeProcess;
  // A command may exit without reading its input, which is not an error.
  stream.on('error', () => stream.destroy());
  if (options.stdin !== undefined) stream.end(options.stdin);
  const collected = collectOutput(stream, options);
  void deadline?.expired.then(() => nodeProcess.expire?.());
  const outcome = await waitForOutputEnd(collected.ended, options, exitAllowanceMs);
  if (outcome !== 'ended') {
    const killDeadlineAt = Date.now() + 5000;
    await killSession(sessions, nodeId, execTag, 'TERM', {
      hasEnded: collected.hasEnded,
      deadlineAt: killDeadlineAt,
    }).catch(ignoreUnavailableNode);
    stream.destroy();
    if (outcome === 'aborted') throw new LabError('cancelled', 'Cancelled.');
    return { exitCode: timeoutExitCode, ...collected.getText(), timedOut: true };
  }
  const isPastDeadline = (extraMs = 0) => deadline?.hasExpired === true || Date.now() - startedAt >= limitMs + extraMs;
  const exit = await waitForExitCode(nodeProcess, () => isPastDeadline(exitAllowanceMs));
  return {
    ...exit,
    ...collected.getText(),
    timedOut: isPastDeadline() && [timeoutExitCode, sigkillExitCode].includes(exit.exitCode),
  };
}

interface CollectedOutput {
  readonly ended: Promise<void>;
  readonly hasEnded: () => boolean;
  readonly getText: () => { readonly stdout: string; readonly stderr: string };
}

/** Decodes stdout and stderr from the stream as they arrive, and retains each up to the output limit. */
function collectOutput(
  stream: Readable,
  { onOutput, maxOutputCharacters = defaultMaxOutputChars }: ExecOptions,
): CollectedOutput {
  const text = { stdout: '', stderr: '' };
  const decoders = { stdout: new StringDecoder('utf8'), stderr: new StringDecoder('utf8') };
  const demux = new StreamDemultiplexer((streamName, bytes) => {
    const piece = decoders[streamName].write(bytes);
    if (text[streamName].length < maxOutputCharacters) text[streamName] += piece;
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
  return { ended, hasEnded: () => hasEnded, getText: () => ({ ...text }) };
}

/** Waits until the output ends, the signal aborts, or `extraMs` have passed after the deadline. */
async function waitForOutputEnd(
  ended: Promise<void>,
  options: ExecOptions,
  extraMs: number,
): Promise<'ended' | 'aborted' | 'overdue'> {
  return new Promise((resolve) => {
    let timer: NodeJS.Timeout | undefined;
    const finish = (outcome: 'ended' | 'aborted' | 'overdue') => {
      clearTimeout(timer);
      options.signal?.removeEventListener('abort', onAbort);
      resolve(outcome);
    };
    const onAbort = () => finish('aborted');
    const startTimer = (ms: number) => (timer = setTimeout(() => finish('overdue'), ms + extraMs));
    if (options.deadline === undefined) startTimer(options.timeoutMs);
    else void options.deadline.expired.then(() => startTimer(0));
    options.signal?.addEventListener('abort', onAbort, { once: true });
    if (options.signal?.aborted === true) finish('aborted');
    void ended.then(() => finish('ended'));
  });
}

/**
 * Polls for the exit code. The engine may learn the code only after the output has ended, and a command can close its
 * output and keep running. A command that exits without a code, or still runs at the deadline, is reported as killed.
 */
async function waitForExitCode(
  nodeProcess: NodeProcess,
  isOverdue: () => boolean,
): Promise<Pick<ExecResult, 'exitCode' | 'outOfMemory'>> {
  for (let delayMs = 2; ; delayMs = Math.min(delayMs * 2, 100)) {
    const { running, code, outOfMemory } = await nodeProcess.readExitStatus();
    if (code !== null) return { exitCode: code, ...(outOfMemory && { outOfMemory }) };
    if (!running || isOverdue()) return { exitCode: sigkillExitCode };
    await new Promise((resolve) => setTimeout(resolve, delayMs));
  }
}

function ignoreUnavailableNode(error: unknown): void {
  // The node has stopped or is paused. In a paused node, `timeout` terminates the command once the node is resumed.
  if (error instanceof LabError && error.code !== 'internal') return;
  throw error;
}
