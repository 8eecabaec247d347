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
import { captureOutput } from './captured-output.ts';
import type { SecretMasker } from './secrets.ts';
import { getNodeId, type ExecutionContext } from './execution.ts';
import { buildCommandError, isProgramFailure } from './command-failure.ts';
import { resolveCommandInput } from './command-input.ts';
import { formatCommandLine } from './command-line.ts';
import { resolveArguments, type NodeCommand, type RetryGuard, type StepOf } from './step.ts';
import { runUndoCommands } from './undo-step.ts';
import { execPatiently, waitPatiently, withPatience } from './patience.ts';
import { fillCommand } from './lab-secrets.ts';

type CommandsStep = StepOf<'commands'>;

/** A command in a chain: the command as it was planned, and the record of its execution. */
interface ChainEntry {
  readonly nodeCommand: NodeCommand;
  readonly commandRecord: CommandRecord;
  readonly slowRepeatCount?: number;
}

/**
 * Runs a step of the kind `commands`. Its chains run in parallel, and the commands within each chain in order.
 *
 * An exec (one call of the engine that starts a process in a node) is slow. So consecutive commands on one node form a
 * *group*, which shares one exec. The step's hooks decide whether a failed command is retried; see
 * {@link retryFailedCommand}.
 * @throws LabError 'command/failed' | 'command/timeout' with the output as detail
 */
export async function runChains(
  step: CommandsStep,
  stepRecord: StepRecord,
  execution: ExecutionContext,
): Promise<void> {
  // `stepRecord.commands` is a flat list of the commands of all chains.
  let nextCommandIndex = 0;
  const chains = step.chains.map((chain) => {
    const entries = chain.flatMap((nodeCommand) => {
      const commandRecord = stepRecord.commands[nextCommandIndex];
      nextCommandIndex++;
      return commandRecord === undefined ? [] : [withCapturedNode({ nodeCommand, commandRecord }, execution)];
    });
    return runChain(step, stepRecord, entries, execution);
  });
  await waitForAll(chains);
}

/**
 * Fills in the node of a command that was planned without knowing it. `nodeFrom` then names the output of an earlier
 * step that has the node's name. The command's record is updated in place.
 */
function withCapturedNode(entry: ChainEntry, execution: ExecutionContext): ChainEntry {
  const { nodeCommand, commandRecord } = entry;
  if (nodeCommand.nodeFrom === undefined) return entry;
  commandRecord.on = execution.record.capturedOutputs.get(nodeCommand.nodeFrom) ?? commandRecord.on;
  return { nodeCommand: { ...nodeCommand, node: commandRecord.on }, commandRecord };
}

/** Runs one chain. If an earlier step is still starting the chain's node, first waits for that node. */
async function runChain(
  step: CommandsStep,
  stepRecord: StepRecord,
  entries: readonly ChainEntry[],
  execution: ExecutionContext,
): Promise<void> {
  const node = entries[0]?.nodeCommand.node ?? '';
  // A start resolves to false if it failed. The step that starts the node reports that error, so this chain is only
  // cancelled.
  if ((await execution.pendingNodeStarts.get(node)?.promise) === false)
    throw new LabError('cancelled', `${node} is not running.`);
  await runEntries(step, stepRecord, entries, execution, { canRetry: true });
}

/**
 * Runs commands in order, and retries a failed one if the step allows it.
 * @param canRetry whether the step's `prepareRetry` hook may be used after a failure
 */
async function runEntries(
  step: CommandsStep,
  stepRecord: StepRecord,
  entries: readonly ChainEntry[],
  execution: ExecutionContext,
  { canRetry }: { readonly canRetry: boolean },
): Promise<void> {
  for (const group of groupIntoExecs(entries, step)) {
    execution.signal.throwIfAborted();
    await runGroup(step, stepRecord, group, execution).catch((error: unknown) =>
      retryFailedCommand(step, stepRecord, group, execution, { error, canRetry }),
    );
  }
}

/** How often a command is repeated that has given up by itself on a slow machine. */
const maxSlowRepeats = 3;

/** The delay between two attempts of a command that is temporarily refused. */
const refusalRetryDelayMs = 500;

/**
 * Retries a failed command, then runs the rest of its group. The step decides how:
 * - A command with `isOwnTimeout` is repeated if the machine was too slow for it.
 * - If its `isTemporaryRefusal` hook recognises a temporary refusal, the command is repeated until it is accepted.
 * - Otherwise its `prepareRetry` hook can return commands that prepare a single second attempt.
 *
 * If the step has a `retryGuard`, the second attempt is skipped when the first turns out to have had its effect. If the
 * preparation fails, `retryGuard.rollback` runs.
 * @throws the command's error if neither hook applies
 */
async function retryFailedCommand(
  step: CommandsStep,
  stepRecord: StepRecord,
  group: readonly ChainEntry[],
  execution: ExecutionContext,
  { error, canRetry }: { readonly error: unknown; readonly canRetry: boolean },
): Promise<void> {
  const failedIndex = group.findIndex(({ commandRecord }) => commandRecord.state === 'failed');
  const failedEntry = group[failedIndex];
  if (failedEntry === undefined || !(error instanceof LabError)) throw error;
  const { nodeCommand, commandRecord, slowRepeatCount = 0 } = failedEntry;
  const hasGivenUp = error.code !== 'command/timeout' && nodeCommand.isOwnTimeout?.(commandRecord.output) === true;
  if (hasGivenUp && execution.starvation.isSlow && slowRepeatCount < maxSlowRepeats) {
    commandRecord.output = '';
    commandRecord.exitCode = null;
    const entries = [{ ...failedEntry, slowRepeatCount: slowRepeatCount + 1 }, ...group.slice(failedIndex + 1)];
    return runEntries(step, stepRecord, entries, execution, { canRetry });
  }
  if (step.isTemporaryRefusal?.(failedEntry.commandRecord.output) === true) {
    await retryWhileRefused(step, stepRecord, failedEntry, execution, error);
    return runEntries(step, stepRecord, group.slice(failedIndex + 1), execution, { canRetry });
  }
  if (!canRetry) throw error;
  const preparationCommands =
    step.prepareRetry?.(failedEntry.nodeCommand, failedEntry.commandRecord.output, error.code === 'command/timeout') ??
    null;
  if (preparationCommands === null) throw error;
  // A command can report failure, e.g. after a timeout, and still take effect. The guard checks the lab for that.
  const { retryGuard } = step;
  const remainingEntries = group.slice(failedIndex + 1);
  if (retryGuard !== undefined && (await waitForLateSuccess(retryGuard, stepRecord, step.timeout, error, execution))) {
    stepRecord.note = 'The command did not report success, but it has had its effect.';
    return runEntries(step, stepRecord, remainingEntries, execution, { canRetry: false });
  }
  const preparationEntries = preparationCommands.map((nodeCommand) => createChainEntry(nodeCommand, execution));
  const secondAttempt = createChainEntry(failedEntry.nodeCommand, execution);
  const retryEntries = [...preparationEntries, secondAttempt];
  // Show the new commands right after the failed one.
  stepRecord.commands.splice(
    stepRecord.commands.indexOf(failedEntry.commandRecord) + 1,
    0,
    ...retryEntries.map(({ commandRecord }) => commandRecord),
  );
  stepRecord.note = `${error.message} Retried once.`;
  try {
    await runEntries(step, stepRecord, preparationEntries, execution, { canRetry: false });
  } catch (thrown) {
    // No failure of a rollback command may be ignored.
    const isHarmlessFailure = () => false;
    if (retryGuard !== undefined) await runUndoCommands(retryGuard.rollback, isHarmlessFailure, stepRecord, execution);
    throw thrown;
  }
  await runEntries(step, stepRecord, [secondAttempt, ...remainingEntries], execution, { canRetry: false });
}

/**
 * Waits until a command that reported failure has had its effect after all, or may safely be retried.
 * @returns whether the command has had its effect
 * @throws the command's error if neither happens in time
 */
async function waitForLateSuccess(
  guard: RetryGuard,
  stepRecord: StepRecord,
  timeoutMs: number,
  failure: LabError,
  execution: ExecutionContext,
): Promise<boolean> {
  let hasSucceeded = false;
  const unmet: RetryGuard['unmet'] = (view) => {
    hasSucceeded = guard.hasSucceeded(view);
    return hasSucceeded ? null : guard.unmet(view);
  };
  try {
    await waitPatiently(execution, stepRecord, unmet, { timeoutMs });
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
 * Repeats a command that is temporarily refused. All repetitions share one command record, so the user sees only the
 * first and the latest attempt.
 * @throws the last refusal when the step's timeout is reached
 */
async function retryWhileRefused(
  step: CommandsStep,
  stepRecord: StepRecord,
  { nodeCommand, commandRecord }: ChainEntry,
  execution: ExecutionContext,
  refusal: LabError,
): Promise<void> {
  const entry = createChainEntry(nodeCommand, execution);
  stepRecord.commands.splice(stepRecord.commands.indexOf(commandRecord) + 1, 0, entry.commandRecord);
  const note = `${refusal.message} Trying again until it is accepted.`;
  stepRecord.note = note;
  await withPatience(execution, stepRecord, step.timeout, async (deadline) => {
    const deadlineAt = Date.now() + step.timeout;
    for (;;) {
      execution.notifyChange();
      await pause(refusalRetryDelayMs, undefined, { signal: execution.signal });
      entry.commandRecord.output = '';
      entry.commandRecord.exitCode = null;
      try {
        return await runGroup(step, stepRecord, [entry], execution);
      } catch (error) {
        const isOverdue = deadline?.hasExpired ?? Date.now() >= deadlineAt;
        if (step.isTemporaryRefusal?.(entry.commandRecord.output) !== true || isOverdue) throw error;
      }
    }
  });
  // Restore the step's own note, unless another chain has changed the note meanwhile.
  if (stepRecord.note === note) stepRecord.note = step.note ?? '';
}

function createChainEntry(nodeCommand: NodeCommand, { record: executionRecord }: ExecutionContext): ChainEntry {
  const { node: on, capture } = nodeCommand;
  const line = formatCommandLine(nodeCommand, executionRecord.capturedOutputs);
  return {
    nodeCommand,
    commandRecord: createCommandRecord({ on, line, planned: nodeCommand }, capture?.secret === true),
  };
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
async function runGroup(
  step: CommandsStep,
  stepRecord: StepRecord,
  group: readonly ChainEntry[],
  execution: ExecutionContext,
): Promise<void> {
  const { capturedOutputs, labSecrets } = execution.record;
  const argvs = group.map(({ nodeCommand, commandRecord }) => {
    commandRecord.line = formatCommandLine(nodeCommand, capturedOutputs);
    return resolveArguments(fillCommand(nodeCommand, labSecrets).words, capturedOutputs);
  });
  const [firstArgv] = argvs;
  const isSingleCommand = group.length === 1 && firstArgv !== undefined;
  // The parser advances `runningEntry` as the script prints its markers.
  let runningEntry = group[0];
  if (runningEntry === undefined) return;
  const outputParser = new ChainOutputParser({
    onStart: (index) => {
      runningEntry = group[index] ?? runningEntry;
      if (runningEntry !== undefined && runningEntry.commandRecord.state !== 'running')
        markStarted(runningEntry.commandRecord);
    },
    onOutput: (index, text) => {
      const entry = group[index];
      if (entry !== undefined) appendCommandOutput(entry.commandRecord, text);
    },
    onExit: (index, exitCode) => {
      const entry = group[index];
      if (entry === undefined) return;
      entry.commandRecord.exitCode = exitCode;
      if (exitCode === 0) markEnded(entry.commandRecord);
    },
  });
  const { nodeCommand, commandRecord } = runningEntry;
  const stdinIndex = group.findIndex(readsStdin);
  markStarted(commandRecord);
  execution.notifyChange();
  try {
    const result = await execPatiently(
      execution,
      stepRecord,
      getNodeId(execution, nodeCommand.node),
      isSingleCommand ? firstArgv : buildChainArgv(argvs, stdinIndex),
      {
        timeoutMs: step.timeout,
        signal: execution.signal,
        ...resolveCommandInput(fillCommand(group[stdinIndex]?.nodeCommand ?? nodeCommand, labSecrets), capturedOutputs),
        onOutput: (text) => {
          if (isSingleCommand) appendCommandOutput(commandRecord, text);
          else outputParser.feed(text);
          execution.notifyChange();
        },
      },
    );
    // A command with `capture` or `expectsFailure` always runs alone, so only the group's first command can have them.
    const { capture } = nodeCommand;
    const { secrets } = execution.record;
    const outputValue = capture === undefined ? '' : captureOutput(capture, result, secrets);
    if (capture?.secret === true) maskTruncatedSecret(outputValue, commandRecord, secrets);
    if (isSingleCommand && !result.timedOut) commandRecord.exitCode = result.exitCode;
    const isExpectedToFail = nodeCommand.expectsFailure === true;
    const hasExpectedExitCode = isExpectedToFail ? isProgramFailure(result.exitCode) : result.exitCode === 0;
    if (result.timedOut || !hasExpectedExitCode)
      throw buildCommandError(step, runningEntry.nodeCommand, runningEntry.commandRecord, result, secrets);
    if (capture !== undefined) capturedOutputs.set(capture.name, outputValue);
    // The exec succeeded, so all its commands did, even if a marker is missing.
    for (const entry of group) {
      entry.commandRecord.exitCode ??= 0;
      if (entry.commandRecord.state !== 'done') markEnded(entry.commandRecord);
    }
  } catch (error) {
    markEnded(runningEntry.commandRecord, execution.signal.aborted ? new LabError('cancelled', 'Cancelled.') : error);
    throw error;
  } finally {
    execution.notifyChange();
  }
}

/**
 * A command's record holds only the end of a long output. Masking searches for whole secrets and would miss that
 * fragment, so the fragment is registered as a secret too, and hidden fully.
 */
function maskTruncatedSecret(secret: string, { output }: CommandRecord, secrets: SecretMasker): void {
  if (output.length < secret.length) secrets.add(output.trim(), /* hideFully */ true);
}
