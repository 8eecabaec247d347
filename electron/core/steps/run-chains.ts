import { setTimeout as pause } from 'node:timers/promises';
import { LabError, toWireError } from '../../../shared/errors.ts';
import { ChainOutputParser, buildChainArgv } from './chain-script.ts';
import {
  appendCommandOutput,
  markStarted,
  markEnded,
  createCommandRecord,
  type CommandRecord,
  type StepRecord,
} from './execution-record.ts';
import { waitForAll } from '../../lib/wait-for-all.ts';
import { isSecret } from '../../lib/secrets/is-secret.ts';
import { getNodeId, type ExecutionContext } from './execution.ts';
import { buildCommandError, isProgramFailure } from './command-failure.ts';
import { resolveCommandInput } from './command-input.ts';
import { formatCommandLine } from './command-line.ts';
import { resolveArguments, type NodeCommand, type RetryGuard, type StepOf } from './step.ts';
import { runUndoCommands } from './undo-step.ts';

type CommandsStep = StepOf<'commands'>;

/**
 * A command in a chain: `nodeCommand` is the command as it was planned, and `command` is the record of its execution.
 */
interface ChainEntry {
  readonly nodeCommand: NodeCommand;
  readonly command: CommandRecord;
}

/**
 * Runs a step of the kind `commands`. Its chains run in parallel, and the commands within each chain in order.
 *
 * An exec (one call of the engine that starts a process in a node) is slow. So consecutive commands on one node form a
 * *group*, which shares one exec. The step's hooks decide whether a failed command is retried; see {@link retry}.
 * @throws LabError 'command/failed' | 'command/timeout' with the output as detail
 */
export async function runChains(step: CommandsStep, record: StepRecord, execution: ExecutionContext): Promise<void> {
  // `record.commands` is a flat list of the commands of all chains.
  let nextCommandIndex = 0;
  const chains = step.chains.map((chain) => {
    const entries = chain.flatMap((nodeCommand) => {
      const command = record.commands[nextCommandIndex];
      nextCommandIndex++;
      if (command === undefined) return [];
      // `nodeFrom` names a value, captured by an earlier step, that says on which node the command runs.
      const { nodeFrom } = nodeCommand;
      if (nodeFrom !== undefined) command.on = execution.record.captured.get(nodeFrom) ?? command.on;
      return [{ nodeCommand: nodeFrom === undefined ? nodeCommand : { ...nodeCommand, node: command.on }, command }];
    });
    return runChain(step, record, entries, execution);
  });
  await waitForAll(chains);
}

/** Runs one chain. If an earlier step is still starting the chain's node, first waits for that node. */
async function runChain(
  step: CommandsStep,
  record: StepRecord,
  entries: readonly ChainEntry[],
  execution: ExecutionContext,
): Promise<void> {
  const node = entries[0]?.nodeCommand.node ?? '';
  // If the node failed to start, throw 'cancelled', because the step that starts it reports the actual error.
  if ((await execution.starting.get(node)?.promise) === false)
    throw new LabError('cancelled', `${node} is not running.`);
  await runEntries(step, record, entries, execution, { canRetry: true });
}

/**
 * Runs commands in order, and retries a failed one if the step allows it.
 * @param canRetry whether the step's `prepareRetry` hook may be used after a failure
 */
async function runEntries(
  step: CommandsStep,
  record: StepRecord,
  entries: readonly ChainEntry[],
  execution: ExecutionContext,
  { canRetry }: { readonly canRetry: boolean },
): Promise<void> {
  for (const group of groupIntoExecs(entries, step)) {
    execution.signal.throwIfAborted();
    await runGroup(step, group, execution).catch((error: unknown) =>
      retry(step, record, group, execution, { error, canRetry }),
    );
  }
}

/** The delay between two attempts of a command that is temporarily refused. */
const busyRetryDelayMs = 500;

/**
 * Retries a failed command, then runs the rest of its group. The step decides how:
 * - If its `isTemporaryRefusal` hook recognises a temporary refusal, the command is repeated until it is accepted.
 * - Otherwise its `prepareRetry` hook can return commands that prepare a single second attempt.
 *
 * With a `retryGuard`, the second attempt is skipped if the first turns out to have had its effect. If the preparation
 * fails, the guard's `rollback` commands run.
 * @throws the command's error if neither hook applies
 */
async function retry(
  step: CommandsStep,
  record: StepRecord,
  group: readonly ChainEntry[],
  execution: ExecutionContext,
  { error, canRetry }: { readonly error: unknown; readonly canRetry: boolean },
): Promise<void> {
  const failedIndex = group.findIndex(({ command }) => command.state === 'failed');
  const failedEntry = group[failedIndex];
  if (failedEntry === undefined || !(error instanceof LabError)) throw error;
  if (step.isTemporaryRefusal?.(failedEntry.command.output) === true) {
    await retryWhileBusy(step, record, failedEntry, execution, error);
    return runEntries(step, record, group.slice(failedIndex + 1), execution, { canRetry });
  }
  if (!canRetry) throw error;
  const preparation =
    step.prepareRetry?.(failedEntry.nodeCommand, failedEntry.command.output, error.code === 'command/timeout') ?? null;
  if (preparation === null) throw error;
  const { retryGuard } = step;
  const remainingEntries = group.slice(failedIndex + 1);
  if (retryGuard !== undefined && (await waitForLateSuccess(retryGuard, step.timeout, error, execution))) {
    record.note = 'The command did not report success, but it has had its effect.';
    return runEntries(step, record, remainingEntries, execution, { canRetry: false });
  }
  const preparationEntries = preparation.map((nodeCommand) => createChainEntry(nodeCommand, execution));
  const secondAttempt = createChainEntry(failedEntry.nodeCommand, execution);
  const retryEntries = [...preparationEntries, secondAttempt];
  // Show the new commands right after the failed one.
  record.commands.splice(
    record.commands.indexOf(failedEntry.command) + 1,
    0,
    ...retryEntries.map(({ command }) => command),
  );
  record.note = `${error.message} Retried once.`;
  try {
    await runEntries(step, record, preparationEntries, execution, { canRetry: false });
  } catch (thrown) {
    // No failure of a rollback command may be ignored.
    const isHarmlessFailure = () => false;
    if (retryGuard !== undefined) await runUndoCommands(retryGuard.rollback, isHarmlessFailure, record, execution);
    throw thrown;
  }
  await runEntries(step, record, [secondAttempt, ...remainingEntries], execution, { canRetry: false });
}

/**
 * Waits until a command that reported failure has had its effect after all (true), or may safely be retried (false).
 * @throws the command's error if neither happens in time
 */
async function waitForLateSuccess(
  guard: RetryGuard,
  timeoutMs: number,
  failure: LabError,
  { labs, lab, signal }: ExecutionContext,
): Promise<boolean> {
  let hasSucceeded = false;
  const unmet: RetryGuard['unmet'] = (view) => {
    hasSucceeded = guard.hasSucceeded(view);
    return hasSucceeded ? null : guard.unmet(view);
  };
  try {
    await labs.waitFor(lab, unmet, { timeout: timeoutMs, signal });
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
 * Repeats a command that is temporarily refused. The record holds the first and the last attempt.
 * @throws the last refusal when the step's timeout is reached
 */
async function retryWhileBusy(
  step: CommandsStep,
  record: StepRecord,
  { nodeCommand, command }: ChainEntry,
  execution: ExecutionContext,
  refusal: LabError,
): Promise<void> {
  const deadlineAt = Date.now() + step.timeout;
  const entry = createChainEntry(nodeCommand, execution);
  record.commands.splice(record.commands.indexOf(command) + 1, 0, entry.command);
  const note = `${refusal.message} Trying again until it is accepted.`;
  record.note = note;
  for (;;) {
    execution.notifyChange();
    await pause(busyRetryDelayMs, undefined, { signal: execution.signal });
    entry.command.output = '';
    entry.command.exitCode = null;
    try {
      await runGroup(step, [entry], execution);
      // Restore the step's own note, unless another chain has changed the note meanwhile.
      if (record.note === note) record.note = step.note ?? '';
      return;
    } catch (error) {
      if (step.isTemporaryRefusal?.(entry.command.output) !== true || Date.now() >= deadlineAt) throw error;
    }
  }
}

function createChainEntry(nodeCommand: NodeCommand, { record }: ExecutionContext): ChainEntry {
  const { node: on, capture } = nodeCommand;
  const line = formatCommandLine(nodeCommand, record.captured);
  return { nodeCommand, command: createCommandRecord({ on, line }, capture?.secret === true) };
}

/**
 * Groups consecutive commands on the same node, so that each group can run in one exec.
 * - A command with captured output, environment variables or an expected failure (`expectsFailure`) runs alone.
 * - An exec has only one stdin, so only one command per group can read it.
 * - In a step with a `prepareRetry` hook, a command that reads stdin runs alone. Such a command, e.g. one that applies
 *   a preseed, may hang, and needs the full timeout to itself.
 */
function groupIntoExecs(
  entries: readonly ChainEntry[],
  { prepareRetry }: CommandsStep,
): readonly (readonly ChainEntry[])[] {
  const groups: ChainEntry[][] = [];
  for (const entry of entries) {
    const group = groups.at(-1) ?? [];
    const [first] = group;
    const canShareExec = first?.nodeCommand.node === entry.nodeCommand.node && [...group, entry].every(isGroupable);
    const stdinReaderCount = [...group, entry].filter(readsStdin).length;
    const maxStdinReaders = prepareRetry === undefined ? 1 : 0;
    if (canShareExec && stdinReaderCount <= maxStdinReaders) group.push(entry);
    else groups.push([entry]);
  }
  return groups;
}

const isGroupable = ({ nodeCommand: { capture, expectsFailure, environment } }: ChainEntry) =>
  capture === undefined && expectsFailure === undefined && environment === undefined;

const readsStdin = ({ nodeCommand }: ChainEntry) => nodeCommand.stdin !== undefined;

/**
 * Runs a group of commands in one exec, and records the output and exit code of each.
 * - A single command runs directly. Its stdout can be captured for later commands, and is then masked if it is a
 *   secret.
 * - Several commands run through a script that prints markers around each, which `ChainOutputParser` reads.
 */
async function runGroup(step: CommandsStep, group: readonly ChainEntry[], execution: ExecutionContext): Promise<void> {
  const { captured, secrets } = execution.record;
  const argvs = group.map(({ nodeCommand, command }) => {
    command.line = formatCommandLine(nodeCommand, captured);
    return resolveArguments(nodeCommand.words, captured);
  });
  const [firstArgv] = argvs;
  const isSingleCommand = group.length === 1 && firstArgv !== undefined;
  // The command that is running. The parser advances `current` as the script prints its markers.
  let current = group[0];
  if (current === undefined) return;
  const outputParser = new ChainOutputParser({
    begin: (index) => {
      current = group[index] ?? current;
      if (current !== undefined && current.command.state !== 'running') markStarted(current.command);
    },
    output: (index, text) => {
      const entry = group[index];
      if (entry !== undefined) appendCommandOutput(entry.command, text);
    },
    end: (index, exitCode) => {
      const entry = group[index];
      if (entry === undefined) return;
      entry.command.exitCode = exitCode;
      if (exitCode === 0) markEnded(entry.command);
    },
  });
  const { nodeCommand, command } = current;
  const stdinIndex = group.findIndex(readsStdin);
  markStarted(command);
  execution.notifyChange();
  try {
    const result = await execution.engine.exec(
      getNodeId(execution, nodeCommand.node),
      isSingleCommand ? firstArgv : buildChainArgv(argvs, stdinIndex),
      {
        timeout: step.timeout,
        signal: execution.signal,
        ...resolveCommandInput(group[stdinIndex]?.nodeCommand ?? nodeCommand, captured),
        onOutput: (text) => {
          if (isSingleCommand) appendCommandOutput(command, text);
          else outputParser.feed(text);
          execution.notifyChange();
        },
      },
    );
    // A command with `capture` or `expectsFailure` always runs alone, so the group's first command is the one that
    // counts here.
    const { capture } = nodeCommand;
    const outputValue = capture?.lastLineOnly === true ? lastLine(result.stdout) : result.stdout.trim();
    // `hasUnknownFormat` output comes from a recipe's script and has no known format, so it is also masked if it looks
    // like a secret.
    const hasUnknownFormat = capture?.hasUnknownFormat === true;
    const isCaptured = capture !== undefined && result.exitCode === 0;
    const valueName = ''; // Judge only the value, and not its name.
    if (isCaptured && (capture.secret || (hasUnknownFormat && isSecret(valueName, outputValue))))
      secrets.add(outputValue, hasUnknownFormat);
    // The record holds only the end of a long output. The masker searches for the whole secret, and would miss that
    // end, so register the end as a secret too.
    const isSecretTruncated = capture?.secret === true && command.output.length < outputValue.length;
    const hideFully = true;
    if (isSecretTruncated) secrets.add(command.output.trim(), hideFully);
    if (isSingleCommand && !result.timedOut) command.exitCode = result.exitCode;
    const isExpectedToFail = nodeCommand.expectsFailure === true;
    const hasExpectedExitCode = isExpectedToFail ? isProgramFailure(result.exitCode) : result.exitCode === 0;
    if (result.timedOut || !hasExpectedExitCode)
      throw buildCommandError(step, current.nodeCommand, current.command, result);
    if (capture !== undefined) captured.set(capture.name, outputValue);
    // The exec succeeded, so all its commands did, even if a marker is missing.
    for (const entry of group) {
      entry.command.exitCode ??= 0;
      if (entry.command.state !== 'done') markEnded(entry.command);
    }
  } catch (error) {
    markEnded(current.command, execution.signal.aborted ? new LabError('cancelled', 'Cancelled.') : error);
    throw error;
  } finally {
    execution.notifyChange();
  }
}

const lastLine = (text: string) => text.trim().split('\n').at(-1)?.trim() ?? '';
