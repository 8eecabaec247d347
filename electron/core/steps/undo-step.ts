import { LabError } from '../../../shared/errors.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import type { NodeSpec } from '../../engines/specs.ts';
import { undoNodeStep } from './act-on-node.ts';
import { captureOutput } from './captured-output.ts';
import { resolveCommandInput } from './command-input.ts';
import type { StepRecord } from './execution-record.ts';
import { getNodeId, type ExecutionContext } from './execution.ts';
import { resolveArguments, type NodeCommand, type StepOf } from './step.ts';
import { fillCommand } from './lab-secrets.ts';
import { execPatiently, waitPatiently } from './patience.ts';
import { storeLabSecrets } from './make-nodes.ts';

/** The timeout of one undo command, before the engine's timeout factor is applied. */
const commandTimeoutMs = 30_000;
/** The timeout for recreating one container. */
const creationTimeoutMs = 60_000;
/** 128 plus the number of SIGKILL. */
const killedExitCode = 137;

/**
 * Undoes one step, according to its kind:
 * - `commands`, `node`, `work`: runs the step's own `undo`, if it has one.
 * - `power-cut`: starts the killed nodes.
 * - `remove-nodes`: recreates the containers that the step lists in `recreateOnUndo`.
 * - `nodes`, `networks`: removes the containers or networks that the step created, if they have this lab's label.
 *
 * The undo is idempotent.
 * @returns whether there was anything to undo
 * @throws LabError
 */
export async function undoStep(stepRecord: StepRecord, execution: ExecutionContext): Promise<boolean> {
  const { step } = stepRecord;
  if (step.kind === 'commands' && step.undo !== undefined) {
    await waitForUndoGuard(stepRecord, execution);
    return runUndoCommands(step.undo, step.isUndoFailureHarmless, stepRecord, execution);
  }
  if (step.kind === 'power-cut') return startNodes(step.nodes, execution);
  if (step.kind === 'node') return undoNodeStep(step, execution);
  if (step.kind === 'work' && step.undo !== undefined) {
    await step.undo();
    return true;
  }
  if (step.kind === 'remove-nodes' && step.recreateOnUndo !== undefined)
    return recreateNodes(step.recreateOnUndo, execution);
  if (stepRecord.createdResourceNames.length === 0) return false;
  const labResources = await execution.engine.list(execution.lab);
  if (step.kind === 'nodes') await removeCreatedNodes(step, stepRecord, labResources, execution);
  if (step.kind === 'networks') {
    const networksToRemove = labResources.networks.filter((network) =>
      stepRecord.createdResourceNames.includes(network.name),
    );
    await Promise.all(networksToRemove.map((network) => execution.engine.networks.remove(network.name)));
  }
  stepRecord.createdResourceNames = [];
  return true;
}

/**
 * Removes the containers that a step has created. Then runs its `commandsAfterUndo`, which tell the other nodes that
 * these are gone.
 */
async function removeCreatedNodes(
  step: StepOf<'nodes'>,
  stepRecord: StepRecord,
  labResources: FoundResources,
  execution: ExecutionContext,
): Promise<void> {
  // A container that `takesOver` the volumes of the node's previous container stays. It may have upgraded their data,
  // which the previous container could then not read.
  const containersToKeep = new Set(step.nodes.flatMap(({ name, takesOver }) => (takesOver === true ? [name] : [])));
  const nodesToRemove = labResources.nodes.filter(
    ({ name }) => stepRecord.createdResourceNames.includes(name) && !containersToKeep.has(name),
  );
  // A node that has been started may have joined the cluster, which may now depend on it.
  const hasAnyStarted = nodesToRemove.some(({ state }) => state !== 'created');
  if (hasAnyStarted) await waitForUndoGuard(stepRecord, execution);
  await Promise.all(nodesToRemove.map(({ id }) => execution.engine.nodes.remove(id)));
  if (step.commandsAfterUndo === undefined) return;
  stepRecord.createdResourceNames = []; // The containers are gone, even if the commands below throw.
  await runUndoCommands(step.commandsAfterUndo, /* isHarmlessFailure */ () => false, stepRecord, execution);
}

/**
 * Waits until the step's `undoGuard`, if it has one, finds that the undo would do no harm.
 * @throws LabError on a timeout
 */
async function waitForUndoGuard(stepRecord: StepRecord, execution: ExecutionContext): Promise<void> {
  const { undoGuard } = stepRecord.step;
  if (undoGuard !== undefined)
    await waitPatiently(execution, stepRecord, undoGuard, { timeoutMs: getUndoTimeoutMs(execution) });
}

/**
 * Runs a command, and returns whether it succeeded. Returns false if there is no command, or if its node cannot be
 * reached.
 */
export async function doesCommandSucceed(
  command: NodeCommand | undefined,
  execution: ExecutionContext,
): Promise<boolean> {
  if (command === undefined) return false;
  try {
    const argv = resolveArguments(command.words, execution.record.capturedOutputs);
    const id = getNodeId(execution, command.node);
    const { exitCode } = await execution.engine.exec(id, argv, { timeoutMs: getUndoTimeoutMs(execution) });
    return exitCode === 0;
  } catch (error) {
    if (error instanceof LabError) return false;
    throw error;
  }
}

const getUndoTimeoutMs = ({ engine }: ExecutionContext) => commandTimeoutMs * (engine.traits.timeoutFactor ?? 1);

async function startNodes(nodes: readonly string[], execution: ExecutionContext): Promise<boolean> {
  const ids = nodes.flatMap((node) => execution.engineIdsByNode.get(node) ?? []);
  await Promise.all(ids.map((id) => execution.engine.nodes.start(id)));
  return true;
}

/**
 * Creates and starts those of these containers that are missing, on their old volumes. Returns whether any was missing.
 */
async function recreateNodes(specs: readonly NodeSpec[], execution: ExecutionContext): Promise<boolean> {
  const { nodes } = await execution.engine.list(execution.lab);
  const missingSpecs = specs.filter(({ node }) => !nodes.some((one) => one.node === node));
  for (const spec of missingSpecs) {
    const id = await execution.engine.nodes.create(
      { ...spec, takesOver: true },
      AbortSignal.timeout(creationTimeoutMs),
    );
    execution.engineIdsByNode.set(spec.node, id);
    await execution.engine.nodes.start(id);
    await storeLabSecrets(spec, execution);
  }
  return missingSpecs.length > 0;
}

/**
 * Runs all undo commands, even if some fail, and shows their errors as the note of the step. Commands for nodes that do
 * not exist are skipped. The first harmful failure is thrown at the end. A node that is not running is always harmful,
 * and so is a command that was killed or has timed out.
 * @param isHarmlessFailure whether the output of a failed command only means that there was nothing to undo. If
 *   undefined, any output is harmless
 * @returns always true, which tells the caller that there was something to undo
 */
export async function runUndoCommands(
  commands: readonly NodeCommand[],
  isHarmlessFailure: ((output: string) => boolean) | undefined,
  stepRecord: StepRecord,
  execution: ExecutionContext,
): Promise<boolean> {
  const failures: string[] = [];
  let firstHarmfulFailure: string | undefined;
  for (const command of commands) {
    const id = execution.engineIdsByNode.get(command.node);
    if (id === undefined) continue;
    const filled = fillCommand(command, execution.record.labSecrets);
    const argv = resolveArguments(filled.words, execution.record.capturedOutputs);
    const options = {
      timeoutMs: getUndoTimeoutMs(execution),
      ...resolveCommandInput(filled, execution.record.capturedOutputs),
    };
    const result = await execPatiently(execution, stepRecord, id, argv, options).catch((error: unknown) => {
      if (!(error instanceof LabError) || error.code !== 'node/not-running') throw error;
      // This node is not running. Carry on with the commands for the other nodes.
      failures.push(error.message);
      firstHarmfulFailure ??= error.message;
      return null;
    });
    if (result === null) continue;
    if (result.exitCode === 0) {
      // An undo command can store its output for later commands (`capture`). A secret output is masked.
      const { capture } = command;
      const { capturedOutputs, secrets } = execution.record;
      if (capture !== undefined) capturedOutputs.set(capture.name, captureOutput(capture, result, secrets));
      continue;
    }
    const reason = result.timedOut
      ? `did not end within ${getUndoTimeoutMs(execution) / 1000} s`
      : (result.stderr || result.stdout).trim() || `exit code ${result.exitCode}`;
    const failure = `${argv.join(' ')}: ${reason}`;
    failures.push(failure);
    const wasCutShort = result.timedOut || result.exitCode === killedExitCode;
    const isHarmless = !wasCutShort && (isHarmlessFailure?.(reason) ?? true);
    if (!isHarmless) firstHarmfulFailure ??= failure;
  }
  stepRecord.note = failures.join('\n');
  if (firstHarmfulFailure !== undefined) throw new LabError('command/failed', firstHarmfulFailure);
  return true;
}
