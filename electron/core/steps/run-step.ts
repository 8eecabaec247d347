import type { LabLink } from '../../../shared/model/link.ts';
import { assertNever, LabError } from '../../../shared/errors.ts';
import { prepareImage } from '../../engines/images/prepare-image.ts';
import { waitForAll } from '../../lib/wait-for-all.ts';
import { runNodeStep } from './act-on-node.ts';
import { getNodeId, type ExecutionContext } from './execution.ts';
import {
  appendCommandOutput,
  markStarted,
  markEnded,
  createCommandRecord,
  type StepRecord,
} from './execution-record.ts';
import { runNetworksStep } from './make-networks.ts';
import { runNodesStep } from './make-nodes.ts';
import { requestPatiently, waitPatiently } from './patience.ts';
import { runChains } from './run-chains.ts';
import { runProcedure } from './run-procedure.ts';
import type { EngineCallRecorder, StepOf } from './step.ts';
import { trackCommand } from './track.ts';

/**
 * Runs one step by dispatching on its kind, with its timeout scaled by the engine's timeout factor. None of the step's
 * work is still running when this returns or throws.
 * @param stepRecord the step's state as the user sees it. The step updates its `commands`, and its `note`, the text
 *   beside the title
 * @throws LabError
 */
export async function runStep(stepRecord: StepRecord, execution: ExecutionContext): Promise<void> {
  const timeoutFactor = execution.engine.traits.timeoutFactor ?? 1;
  const step = { ...stepRecord.step, timeout: stepRecord.step.timeout * timeoutFactor };
  switch (step.kind) {
    case 'image':
      return ensureImage(step, stepRecord, execution);
    case 'networks':
      return runNetworksStep(step, stepRecord, execution);
    case 'nodes':
      return runNodesStep(step, stepRecord, execution);
    case 'commands':
      return runChains(step, stepRecord, execution);
    case 'procedure':
      return runProcedure(step, stepRecord, execution);
    case 'copy':
      return requestPatiently(execution, stepRecord, () => copyFiles(step, stepRecord, execution));
    case 'wait':
      return runWaitStep(step, stepRecord, execution);
    case 'power-cut':
      return killNodes(step, stepRecord, execution);
    case 'node':
      return runNodeStep(step, stepRecord, execution);
    case 'work':
      return runWorkStep(step, stepRecord, execution);
    case 'remove-nodes':
    case 'remove-networks':
    case 'remove-volumes':
      return removeAll(step, stepRecord, execution);
    default:
      return assertNever(step);
  }
}

/** Builds the node image if it is missing, and shows the latest line of the build as the note. */
async function ensureImage(step: StepOf<'image'>, stepRecord: StepRecord, execution: ExecutionContext): Promise<void> {
  await trackCommand(stepRecord.commands[0], execution, async (command) => {
    await prepareImage(
      execution,
      step,
      (line) => {
        appendCommandOutput(command, `${line}\n`);
        stepRecord.note = line;
        execution.notifyChange();
      },
      execution.signal,
    );
    stepRecord.note = step.tag;
  });
}

/** Reads the step's files from one node, then writes them to all target nodes in parallel. */
async function copyFiles(step: StepOf<'copy'>, stepRecord: StepRecord, execution: ExecutionContext): Promise<void> {
  const files = await Promise.all(
    step.paths.map(async (path) => {
      const content = await execution.engine.copyFrom(getNodeId(execution, step.from), path);
      if (content === null) throw new LabError('command/failed', `${step.from} has no file ${path}.`);
      return { path, content, mode: 0o600 };
    }),
  );
  execution.signal.throwIfAborted();
  await waitForAll(
    step.to.map((targetNode, index) => {
      // The record has one command for each path, grouped by the target node.
      const commands = stepRecord.commands.slice(index * step.paths.length, (index + 1) * step.paths.length);
      commands.forEach(markStarted);
      return execution.engine.copyInto(getNodeId(execution, targetNode), files).then(
        () => commands.forEach((command) => markEnded(command)),
        (error: unknown) => {
          commands.forEach((command) => markEnded(command, error));
          throw error;
        },
      );
    }),
  );
}

/** Waits until the lab's view meets the step's condition. Meanwhile, the note shows what is still missing. */
async function runWaitStep(step: StepOf<'wait'>, stepRecord: StepRecord, execution: ExecutionContext): Promise<void> {
  let resultText = '';
  const unmet: typeof step.unmet = (view) => {
    const reason = step.unmet(view);
    if (reason !== null) return reason;
    // The condition is met. Take from this view the step's result text, and the values that it saves for later steps.
    resultText = step.describeResult?.(view) ?? '';
    for (const [name, value] of Object.entries(step.captureValues?.(view) ?? {}))
      execution.record.capturedOutputs.set(name, value);
    return null;
  };
  await waitPatiently(execution, stepRecord, unmet, {
    timeoutMs: step.timeout,
    onUnmet: (reason) => {
      stepRecord.note = reason;
      execution.notifyChange();
    },
  });
  stepRecord.note = resultText;
}

async function killNodes(
  step: StepOf<'power-cut'>,
  stepRecord: StepRecord,
  execution: ExecutionContext,
): Promise<void> {
  await waitForAll(
    step.nodes.map((node, index) =>
      trackCommand(stepRecord.commands[index], execution, async () => {
        await execution.engine.nodes.kill(getNodeId(execution, node));
        execution.runningNodes.delete(node);
      }),
    ),
  );
}

/**
 * Runs the function `step.run` in the backend. That function can set the note, and can add its engine calls to the
 * step's commands through `recordEngineCall`.
 */
async function runWorkStep(step: StepOf<'work'>, stepRecord: StepRecord, execution: ExecutionContext): Promise<void> {
  const { signal, notifyChange } = execution;
  const setNote = (text: string) => {
    stepRecord.note = text;
    notifyChange();
  };
  const recordEngineCall: EngineCallRecorder = (line, callPromise, powerChange) => {
    const printsSecret = false;
    const command = createCommandRecord({ on: 'engine', line, powerChange }, printsSecret);
    stepRecord.commands.push(command);
    // Ignore the rejection here: the step gets the failure from its own call.
    trackCommand(command, execution, () => callPromise).catch(() => undefined);
  };
  // The commands that the step has declared start and end with it. Those that `recordEngineCall` adds are tracked
  // separately.
  const declaredCommands = [...stepRecord.commands];
  declaredCommands.forEach(markStarted);
  try {
    await step.run({ signal, note: setNote, notifyChange }, recordEngineCall);
    for (const command of declaredCommands) {
      command.exitCode = 0;
      markEnded(command);
    }
  } catch (error) {
    declaredCommands.forEach((command) => markEnded(command, error));
    throw error;
  }
}

/** Removes the step's nodes, networks or volumes in parallel. Each removal is one command of the record. */
async function removeAll(
  step: StepOf<'remove-nodes' | 'remove-networks' | 'remove-volumes'>,
  stepRecord: StepRecord,
  execution: ExecutionContext,
): Promise<void> {
  const { engine } = execution;
  // A node whose volumes are kept gets a new container later, so its link faults stay.
  if (step.kind === 'remove-nodes' && step.keepVolumes !== true) await removeLinkFaults(step.nodes, execution);
  let removals: readonly (() => Promise<unknown>)[];
  if (step.kind === 'remove-nodes')
    removals = step.nodes.map((node) => async () => {
      const id = execution.engineIdsByNode.get(node);
      if (id !== undefined) await engine.nodes.remove(id, { keepVolumes: step.keepVolumes === true });
      execution.engineIdsByNode.delete(node);
      execution.runningNodes.delete(node);
    });
  else if (step.kind === 'remove-networks')
    removals = step.networks.map((name) => async () => {
      await engine.networks.remove(name);
      execution.networkNames.delete(name);
    });
  else removals = step.volumes.map((name) => () => engine.volumes.remove(name));
  await waitForAll(removals.map((remove, index) => trackCommand(stepRecord.commands[index], execution, remove)));
}

/**
 * Removes the link faults of nodes that are being removed permanently. Otherwise a later node with the same name and
 * address would inherit them.
 */
async function removeLinkFaults(nodes: readonly string[], { engine, lab, signal }: ExecutionContext): Promise<void> {
  const isBetweenRemainingNodes = ({ from, to }: LabLink) => !nodes.includes(from) && !nodes.includes(to);
  await engine.links.change(lab, (links) => links.filter(isBetweenRemainingNodes), { signal });
}
