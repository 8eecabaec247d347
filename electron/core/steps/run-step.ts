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
import { runChains } from './run-chains.ts';
import { runProcedure } from './run-procedure.ts';
import type { EngineCallRecorder, StepOf } from './step.ts';
import { trackCommand } from './track.ts';

/**
 * Runs one step by dispatching on its kind, with its timeout scaled by the engine's timeout factor. None of the step's
 * work is still running when this returns or throws.
 *
 * `record` is the step's state as the user sees it. Each kind of step updates the record's `commands` and its `note`,
 * the text beside the title.
 * @throws LabError
 */
export async function runStep(record: StepRecord, execution: ExecutionContext): Promise<void> {
  const timeoutFactor = execution.engine.traits.timeoutFactor ?? 1;
  const step = { ...record.step, timeout: record.step.timeout * timeoutFactor };
  switch (step.kind) {
    case 'image':
      return ensureImage(step, record, execution);
    case 'networks':
      return runNetworksStep(step, record, execution);
    case 'nodes':
      return runNodesStep(step, record, execution);
    case 'commands':
      return runChains(step, record, execution);
    case 'procedure':
      return runProcedure(step, record, execution);
    case 'copy':
      return copyFiles(step, record, execution);
    case 'wait':
      return runWaitStep(step, record, execution);
    case 'power-cut':
      return killNodes(step, record, execution);
    case 'node':
      return runNodeStep(step, record, execution);
    case 'work':
      return runWorkStep(step, record, execution);
    case 'remove-nodes':
    case 'remove-networks':
    case 'remove-volumes':
      return removeAll(step, record, execution);
    default:
      return assertNever(step);
  }
}

/** Builds the node image if it is missing, and shows the latest line of the build as the note. */
async function ensureImage(step: StepOf<'image'>, record: StepRecord, execution: ExecutionContext): Promise<void> {
  await trackCommand(record.commands[0], execution, async (command) => {
    await prepareImage(
      execution,
      step,
      (line) => {
        appendCommandOutput(command, `${line}\n`);
        record.note = line;
        execution.notifyChange();
      },
      execution.signal,
    );
    record.note = step.tag;
  });
}

/** Reads the step's files from one node, then writes them to all target nodes in parallel. */
async function copyFiles(step: StepOf<'copy'>, record: StepRecord, execution: ExecutionContext): Promise<void> {
  const files = await Promise.all(
    step.paths.map(async (path) => {
      const content = await execution.engine.copyFrom(getNodeId(execution, step.from), path);
      if (content === null) throw new LabError('command/failed', `${step.from} has no file ${path}.`);
      return { path, content, mode: 0o600 };
    }),
  );
  execution.signal.throwIfAborted();
  await waitForAll(
    step.to.map((to, index) => {
      // The record has one command for each path, grouped by the target node.
      const commands = record.commands.slice(index * step.paths.length, (index + 1) * step.paths.length);
      commands.forEach(markStarted);
      return execution.engine.copyInto(getNodeId(execution, to), files).then(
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
async function runWaitStep(step: StepOf<'wait'>, record: StepRecord, execution: ExecutionContext): Promise<void> {
  let result = '';
  const unmet: typeof step.unmet = (view) => {
    const reason = step.unmet(view);
    if (reason !== null) return reason;
    // The condition is met. Take the step's result text and its captured values from this view.
    result = step.describeResult?.(view) ?? '';
    for (const [name, value] of Object.entries(step.captureValues?.(view) ?? {}))
      execution.record.captured.set(name, value);
    return null;
  };
  await execution.labs.waitFor(execution.lab, unmet, {
    timeout: step.timeout,
    signal: execution.signal,
    onUnmet: (reason) => {
      record.note = reason;
      execution.notifyChange();
    },
  });
  record.note = result;
}

async function killNodes(step: StepOf<'power-cut'>, record: StepRecord, execution: ExecutionContext): Promise<void> {
  await waitForAll(
    step.nodes.map((node, index) =>
      trackCommand(record.commands[index], execution, async () => {
        await execution.engine.nodes.kill(getNodeId(execution, node));
        execution.running.delete(node);
      }),
    ),
  );
}

/**
 * Runs the step's own function in the backend. The function can set the note, and add engine calls to the record
 * through `onCommand`.
 */
async function runWorkStep(step: StepOf<'work'>, record: StepRecord, execution: ExecutionContext): Promise<void> {
  const { signal, notifyChange } = execution;
  const note = (text: string) => {
    record.note = text;
    notifyChange();
  };
  const onCommand: EngineCallRecorder = (line, done) => {
    const printsSecret = false;
    const command = createCommandRecord({ on: 'engine', line }, printsSecret);
    record.commands.push(command);
    // Ignore the rejection here: the step gets the failure from its own call.
    trackCommand(command, execution, () => done).catch(() => undefined);
  };
  // The commands that the step has declared start and end with it. Those that `onCommand` adds are tracked separately.
  const declaredCommands = [...record.commands];
  declaredCommands.forEach(markStarted);
  try {
    await step.run({ signal, note, notifyChange }, onCommand);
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
  record: StepRecord,
  execution: ExecutionContext,
): Promise<void> {
  const { engine } = execution;
  // A node whose volumes are kept gets a new container later, so its link faults stay.
  if (step.kind === 'remove-nodes' && step.keepVolumes !== true) await removeLinkFaults(step.nodes, execution);
  let removals: readonly (() => Promise<unknown>)[];
  if (step.kind === 'remove-nodes')
    removals = step.nodes.map((node) => async () => {
      const id = execution.ids.get(node);
      if (id !== undefined) await engine.nodes.remove(id, { keepVolumes: step.keepVolumes === true });
      execution.ids.delete(node);
      execution.running.delete(node);
    });
  else if (step.kind === 'remove-networks') removals = step.networks.map((name) => () => engine.networks.remove(name));
  else removals = step.volumes.map((name) => () => engine.volumes.remove(name));
  await waitForAll(removals.map((remove, index) => trackCommand(record.commands[index], execution, remove)));
}

/**
 * Removes the link faults of nodes that are being removed permanently. Otherwise a later node with the same name and
 * address would inherit them.
 */
async function removeLinkFaults(nodes: readonly string[], { engine, lab, signal }: ExecutionContext): Promise<void> {
  const isBetweenRemainingNodes = ({ from, to }: LabLink) => !nodes.includes(from) && !nodes.includes(to);
  await engine.links.change(lab, (links) => links.filter(isBetweenRemainingNodes), { signal });
}
