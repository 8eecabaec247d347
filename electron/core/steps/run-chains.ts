import { setTimeout as pause } from 'node:timers/promises';
import { LabError, toWireError } from '../../../shared/errors.ts';
import { ChainOutput, chainCommand } from './chain-script.ts';
import { addOutput, begin, end, freshCommand, type CommandRecord, type StepRecord } from './execution-record.ts';
import { allEnded } from '../../lib/all-ended.ts';
import { isSecret } from '../../lib/secrets/is-secret.ts';
import { idOf, type Execution } from './execution.ts';
import { commandFailure, isRefusal } from './command-failure.ts';
import { inputOf } from './command-input.ts';
import { commandLine } from './command-line.ts';
import { known, type NodeCommand, type RetryGuard, type StepOf } from './step.ts';
import { undoCommands } from './undo-step.ts';

type CommandsStep = StepOf<'commands'>;

/** A command in a chain, with its record. */
interface ChainEntry {
  readonly nodeCommand: NodeCommand;
  readonly command: CommandRecord;
}

/**
 * Runs all chains of a step in parallel.
 * @throws LabError 'command/failed' | 'command/timeout' with the output as detail
 */
export async function runChains(step: CommandsStep, record: StepRecord, execution: Execution): Promise<void> {
  let next = 0;
  const chains = step.chains.map((chain) => {
    const entries = chain.flatMap((nodeCommand) => {
      const command = record.commands[next++];
      if (command === undefined) return [];
      const { nodeFrom } = nodeCommand;
      if (nodeFrom !== undefined) command.on = execution.record.captured.get(nodeFrom) ?? command.on;
      return [{ nodeCommand: nodeFrom === undefined ? nodeCommand : { ...nodeCommand, node: command.on }, command }];
    });
    return runChain(step, record, entries, execution);
  });
  await allEnded(chains);
}

async function runChain(
  step: CommandsStep,
  record: StepRecord,
  entries: readonly ChainEntry[],
  execution: Execution,
): Promise<void> {
  const node = entries[0]?.nodeCommand.node ?? '';
  // 'cancelled', because the step that starts the node reports the actual error.
  if ((await execution.starting.get(node)?.promise) === false)
    throw new LabError('cancelled', `${node} is not running.`);
  await runEntries(step, record, entries, execution, true);
}

/** @param canRetry whether the step's `again` may be used after a failure */
async function runEntries(
  step: CommandsStep,
  record: StepRecord,
  entries: readonly ChainEntry[],
  execution: Execution,
  canRetry: boolean,
): Promise<void> {
  for (const group of groups(entries, step)) {
    execution.signal.throwIfAborted();
    await runGroup(step, group, execution).catch((error: unknown) =>
      retry(step, record, group, execution, { error, canRetry }),
    );
  }
}

/** Milliseconds between two attempts of a command that is temporarily refused. */
const busyDelay = 500;

/** Continues after a failed command, if the step says how. @throws the command's error if it does not */
async function retry(
  step: CommandsStep,
  record: StepRecord,
  group: readonly ChainEntry[],
  execution: Execution,
  { error, canRetry }: { readonly error: unknown; readonly canRetry: boolean },
): Promise<void> {
  const at = group.findIndex(({ command }) => command.state === 'failed');
  const failed = group[at];
  if (failed === undefined || !(error instanceof LabError)) throw error;
  if (step.busy?.(failed.command.output) === true) {
    await retryWhileBusy(step, record, failed, execution, error);
    return runEntries(step, record, group.slice(at + 1), execution, canRetry);
  }
  if (!canRetry) throw error;
  const first = step.again?.(failed.nodeCommand, failed.command.output, error.code === 'command/timeout') ?? null;
  if (first === null) throw error;
  const { retryGuard } = step;
  const rest = group.slice(at + 1);
  if (retryGuard !== undefined && (await succeedsLate(retryGuard, step.timeout, error, execution))) {
    record.note = 'The command did not report success, but it has had its effect.';
    return runEntries(step, record, rest, execution, false);
  }
  const more = [...first, failed.nodeCommand].map((nodeCommand) => freshEntry(nodeCommand, execution));
  record.commands.splice(record.commands.indexOf(failed.command) + 1, 0, ...more.map(({ command }) => command));
  record.note = `${error.message} Retried once.`;
  try {
    await runEntries(step, record, more.slice(0, -1), execution, false);
  } catch (thrown) {
    if (retryGuard !== undefined) await undoCommands(retryGuard.rollback, () => false, record, execution);
    throw thrown;
  }
  await runEntries(step, record, [...more.slice(-1), ...rest], execution, false);
}

/**
 * Waits until the failed command has had its effect (true), or may be retried (false).
 * @throws its error if neither happens
 */
async function succeedsLate(
  guard: RetryGuard,
  timeout: number,
  failure: LabError,
  { labs, lab, signal }: Execution,
): Promise<boolean> {
  let hasSucceeded = false;
  const unmet: RetryGuard['unmet'] = (view) => {
    hasSucceeded = guard.hasSucceeded(view);
    return hasSucceeded ? null : guard.unmet(view);
  };
  try {
    await labs.waitFor(lab, unmet, { timeout, signal });
    return hasSucceeded;
  } catch (error) {
    if (!(error instanceof LabError) || error.code !== 'step/timeout') throw error;
    throw new LabError(failure.code, `${failure.message} It was not retried. ${error.message}`, {
      ...toWireError(failure),
      cause: failure,
    });
  }
}

/**
 * Repeats a command that is temporarily refused. The record keeps the first and the last attempt.
 * @throws the last refusal at the step's limit
 */
async function retryWhileBusy(
  step: CommandsStep,
  record: StepRecord,
  { nodeCommand, command }: ChainEntry,
  execution: Execution,
  refusal: LabError,
): Promise<void> {
  const limit = Date.now() + step.timeout;
  const entry = freshEntry(nodeCommand, execution);
  record.commands.splice(record.commands.indexOf(command) + 1, 0, entry.command);
  const note = `${refusal.message} Trying again until it is accepted.`;
  record.note = note;
  for (;;) {
    execution.changed();
    await pause(busyDelay, undefined, { signal: execution.signal });
    entry.command.output = '';
    entry.command.exitCode = null;
    try {
      await runGroup(step, [entry], execution);
      if (record.note === note) record.note = step.note ?? '';
      return;
    } catch (error) {
      if (step.busy?.(entry.command.output) !== true || Date.now() >= limit) throw error;
    }
  }
}

function freshEntry(nodeCommand: NodeCommand, { record }: Execution): ChainEntry {
  const { node: on, capture } = nodeCommand;
  const line = commandLine(nodeCommand, record.captured);
  return { nodeCommand, command: freshCommand({ on, line }, capture?.secret === true) };
}

/**
 * Groups consecutive commands on the same node into one exec. Commands with captured output, variables or an expected
 * failure run alone. An exec has only one input, so only one command per group can read it. If the step has `again`, a
 * command that reads input (a preseed) is the one that can hang, and runs alone to have the full time limit for itself.
 */
function groups(entries: readonly ChainEntry[], { again }: CommandsStep): readonly (readonly ChainEntry[])[] {
  const all: ChainEntry[][] = [];
  for (const entry of entries) {
    const group = all.at(-1) ?? [];
    const [first] = group;
    const together = first?.nodeCommand.node === entry.nodeCommand.node && [...group, entry].every(isPlain);
    const readers = [...group, entry].filter(reads).length;
    if (together && readers <= (again === undefined ? 1 : 0)) group.push(entry);
    else all.push([entry]);
  }
  return all;
}

const isPlain = ({ nodeCommand: { capture, refused, environment } }: ChainEntry) =>
  capture === undefined && refused === undefined && environment === undefined;

const reads = ({ nodeCommand }: ChainEntry) => nodeCommand.stdin !== undefined;

async function runGroup(step: CommandsStep, group: readonly ChainEntry[], execution: Execution): Promise<void> {
  const { captured, secrets } = execution.record;
  const argv = group.map(({ nodeCommand, command }) => {
    command.line = commandLine(nodeCommand, captured);
    return known(nodeCommand.words, captured);
  });
  const [only] = argv;
  const alone = group.length === 1 && only !== undefined;
  let current = group[0];
  if (current === undefined) return;
  const output = new ChainOutput({
    begin: (index) => {
      current = group[index] ?? current;
      if (current !== undefined && current.command.state !== 'running') begin(current.command);
    },
    output: (index, text) => {
      const entry = group[index];
      if (entry !== undefined) addOutput(entry.command, text);
    },
    end: (index, exitCode) => {
      const entry = group[index];
      if (entry === undefined) return;
      entry.command.exitCode = exitCode;
      if (exitCode === 0) end(entry.command);
    },
  });
  const { nodeCommand, command } = current;
  const reader = group.findIndex(reads);
  begin(command);
  execution.changed();
  try {
    const result = await execution.engine.exec(
      idOf(execution, nodeCommand.node),
      alone ? only : chainCommand(argv, reader),
      {
        timeout: step.timeout,
        signal: execution.signal,
        ...inputOf(group[reader]?.nodeCommand ?? nodeCommand, captured),
        onOutput: (text) => {
          if (alone) addOutput(command, text);
          else output.feed(text);
          execution.changed();
        },
      },
    );
    const { capture } = nodeCommand;
    const printed = capture?.last === true ? lastLine(result.stdout) : result.stdout.trim();
    const isForeign = capture?.foreign === true;
    if (capture !== undefined && result.exitCode === 0 && (capture.secret || (isForeign && isSecret('', printed))))
      secrets.add(printed, isForeign);
    // The record only keeps the end of a long output, which the mask of the whole secret would not match.
    if (capture?.secret === true && command.output.length < printed.length) secrets.add(command.output.trim(), true);
    if (alone && !result.timedOut) command.exitCode = result.exitCode;
    if (result.timedOut || (nodeCommand.refused === true ? !isRefusal(result.exitCode) : result.exitCode !== 0))
      throw commandFailure(step, current.nodeCommand, current.command, result);
    if (capture !== undefined) captured.set(capture.name, printed);
    // The exec succeeded, so all its commands did, even if a marker is missing.
    for (const entry of group) {
      entry.command.exitCode ??= 0;
      if (entry.command.state !== 'done') end(entry.command);
    }
  } catch (error) {
    end(current.command, execution.signal.aborted ? new LabError('cancelled', 'Cancelled.') : error);
    throw error;
  } finally {
    execution.changed();
  }
}

const lastLine = (text: string) => text.trim().split('\n').at(-1)?.trim() ?? '';
