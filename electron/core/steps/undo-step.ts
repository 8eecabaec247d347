import { LabError } from '../../../shared/errors.ts';
import type { NodeSpec } from '../../engines/specs.ts';
import { undoNodeStep } from './act-on-node.ts';
import { inputOf } from './command-input.ts';
import type { StepRecord } from './execution-record.ts';
import { idOf, type Execution } from './execution.ts';
import { known, type NodeCommand } from './step.ts';

/** Milliseconds for one command of an undo. */
const commandTimeout = 30_000;
/** Milliseconds for a container. */
const creationTimeout = 60_000;

/**
 * Undoes one step; calling it twice is not an error. Removes only what the step itself created, and only if it has this
 * lab's label.
 * @returns whether there was anything to undo
 * @throws LabError
 */
export async function undoStep(record: StepRecord, execution: Execution): Promise<boolean> {
  const { step } = record;
  if (step.kind === 'commands' && step.undo !== undefined) {
    await passGuard(record, execution);
    return undoCommands(step.undo, step.nothingToUndo, record, execution);
  }
  if (step.kind === 'power-cut') return startNodes(step.nodes, execution);
  if (step.kind === 'node') return undoNodeStep(step, execution);
  if (step.kind === 'work' && step.undo !== undefined) {
    await step.undo();
    return true;
  }
  if (step.kind === 'remove-nodes' && step.again !== undefined) return recreateNodes(step.again, execution);
  if (record.made.length === 0) return false;
  const found = await execution.engine.list(execution.lab);
  if (step.kind === 'nodes') {
    // Keep containers that took over existing data: they may have upgraded it, and then the old container could not
    // read it.
    const stays = new Set(step.nodes.flatMap(({ name, takesOver }) => (takesOver === true ? [name] : [])));
    const ours = found.nodes.filter(({ name }) => record.made.includes(name) && !stays.has(name));
    if (ours.some(({ state }) => state !== 'created')) await passGuard(record, execution);
    await Promise.all(ours.map(({ id }) => execution.engine.nodes.remove(id)));
    if (step.afterUndo !== undefined) {
      record.made = [];
      await undoCommands(step.afterUndo, () => false, record, execution);
    }
  }
  if (step.kind === 'networks') {
    const ours = found.networks.filter((network) => record.made.includes(network.name));
    await Promise.all(ours.map((network) => execution.engine.networks.remove(network.name)));
  }
  record.made = [];
  return true;
}

async function passGuard({ step: { undoGuard } }: StepRecord, execution: Execution): Promise<void> {
  const { labs, lab, signal } = execution;
  if (undoGuard !== undefined) await labs.waitFor(lab, undoGuard, { timeout: timeoutIn(execution), signal });
}

/** Whether this command succeeds. False also without a command, and if its node cannot be asked. */
export async function succeeds(command: NodeCommand | undefined, execution: Execution): Promise<boolean> {
  if (command === undefined) return false;
  try {
    const words = known(command.words, execution.record.captured);
    return (
      (await execution.engine.exec(idOf(execution, command.node), words, { timeout: timeoutIn(execution) }))
        .exitCode === 0
    );
  } catch (error) {
    if (error instanceof LabError) return false;
    throw error;
  }
}

const timeoutIn = ({ engine }: Execution) => commandTimeout * (engine.traits.timeoutFactor ?? 1);

async function startNodes(nodes: readonly string[], execution: Execution): Promise<boolean> {
  const ids = nodes.flatMap((node) => execution.ids.get(node) ?? []);
  await Promise.all(ids.map((id) => execution.engine.nodes.start(id)));
  return true;
}

async function recreateNodes(specs: readonly NodeSpec[], execution: Execution): Promise<boolean> {
  const { nodes } = await execution.engine.list(execution.lab);
  const gone = specs.filter(({ node }) => !nodes.some((one) => one.node === node));
  for (const spec of gone) {
    const id = await execution.engine.nodes.create({ ...spec, takesOver: true }, AbortSignal.timeout(creationTimeout));
    execution.ids.set(spec.node, id);
    await execution.engine.nodes.start(id);
  }
  return gone.length > 0;
}

/**
 * Runs all commands, even if some fail, and shows their errors as the note of the step.
 * @param nothingToUndo whether an error only means that there was nothing to undo. Other errors are thrown at the end
 */
export async function undoCommands(
  commands: readonly NodeCommand[],
  nothingToUndo: ((output: string) => boolean) | undefined,
  record: StepRecord,
  execution: Execution,
): Promise<boolean> {
  const failures: string[] = [];
  let real: string | undefined;
  for (const command of commands) {
    const id = execution.ids.get(command.node);
    if (id === undefined) continue;
    const words = known(command.words, execution.record.captured);
    const options = { timeout: timeoutIn(execution), ...inputOf(command, execution.record.captured) };
    const result = await execution.engine.exec(id, words, options).catch((error: unknown) => {
      if (!(error instanceof LabError) || error.code !== 'node/not-running') throw error;
      // The commands for the other nodes are needed all the more.
      failures.push(error.message);
      real ??= error.message;
      return null;
    });
    if (result === null) continue;
    if (result.exitCode === 0) {
      const { capture } = command;
      if (capture?.secret === true) execution.record.secrets.add(result.stdout.trim(), capture.foreign);
      if (capture !== undefined) execution.record.captured.set(capture.name, result.stdout.trim());
      continue;
    }
    const reason = result.timedOut
      ? `did not end within ${timeoutIn(execution) / 1000} s`
      : (result.stderr || result.stdout).trim();
    const failure = `${words.join(' ')}: ${reason}`;
    failures.push(failure);
    if (nothingToUndo?.(reason) === false) real ??= failure;
  }
  record.note = failures.join('\n');
  if (real !== undefined) throw new LabError('command/failed', real);
  return true;
}
