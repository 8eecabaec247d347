import { LabError } from '../../../shared/errors.ts';
import { actOnNode } from '../../engines/node-actions.ts';
import { markStarted, markEnded, type StepRecord } from './execution-record.ts';
import { getNodeId, type ExecutionContext } from './execution.ts';
import type { StartFile, StepOf } from './step.ts';

/**
 * Runs a step of the kind `node`, which applies an action such as start, kill or pause to one node.
 * @throws LabError
 */
export async function runNodeStep(
  step: StepOf<'node'>,
  record: StepRecord,
  execution: ExecutionContext,
): Promise<void> {
  const { engine, lab } = execution;
  const { node, action, file } = step;
  if (file !== undefined) record.note = await writeFileBeforeAction(file, node, execution);
  record.commands.forEach(markStarted);
  execution.notifyChange();
  try {
    await actOnNode({ engine, labs: { requireResources: () => engine.list(lab) } }, lab, node, action);
  } catch (error) {
    for (const command of record.commands) markEnded(command, error);
    throw error;
  }
  for (const command of record.commands) {
    command.exitCode = 0;
    markEnded(command);
  }
  if (action === 'kill') execution.runningNodes.delete(node);
  if (action === 'start' || action === 'resume') execution.runningNodes.add(node);
}

/** Undoes a step of the kind `node`. @returns whether there was anything to undo @throws LabError */
export async function undoNodeStep(
  { node, undo: undoAction }: StepOf<'node'>,
  { engine, lab }: ExecutionContext,
): Promise<boolean> {
  if (undoAction === undefined) return false;
  const resources = await engine.list(lab);
  // A node that has run while it was cut may still have an outdated role. It is not reconnected, so that clients cannot
  // reach it in that role.
  if (undoAction === 'reconnect' && resources.nodes.some((one) => one.node === node && one.state === 'running'))
    return false;
  await actOnNode({ engine, labs: { requireResources: () => Promise.resolve(resources) } }, lab, node, undoAction);
  return true;
}

/**
 * Edits a file in the node before the action. A failure does not stop the step.
 * @returns a note for the step, which says whether the file was written
 */
async function writeFileBeforeAction(
  { path, mode, edit }: StartFile,
  node: string,
  execution: ExecutionContext,
): Promise<string> {
  const { engine } = execution;
  const id = getNodeId(execution, node);
  try {
    const oldContent = await engine.copyFrom(id, path);
    await engine.copyInto(id, [{ path, mode, content: edit(new TextDecoder().decode(oldContent ?? undefined)) }]);
    return `Wrote ${path} first.`;
  } catch (error) {
    if (!(error instanceof LabError) || error.code === 'cancelled') throw error;
    return `${path} could not be written first: ${error.message}`;
  }
}
