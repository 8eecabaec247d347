import type { NodeSpec } from '../../engines/specs.ts';
import { getAuxiliaryRole, labelKeys } from '../../engines/labels.ts';
import type { CommandRecord, StepRecord } from './execution-record.ts';
import { waitForAll } from '../../lib/wait-for-all.ts';
import { getNodeId, type ExecutionContext } from './execution.ts';
import { createAndRecord } from './create-and-record.ts';
import { requestPatiently } from './patience.ts';
import type { StepOf } from './step.ts';
import { skipCommand, trackCommand } from './track.ts';
import { writeLabSecrets } from './lab-secrets.ts';
import { readLabelledRequest } from './labelled-request.ts';
import { usesVirtualMachines } from '../../../shared/model/request.ts';

/**
 * Runs a step of the kind `nodes`, in three phases:
 * 1. Remove the containers of the nodes in `step.replacedNodes`.
 * 2. Create all missing containers in parallel. An existing container only gets the networks that it still lacks.
 * 3. Start the nodes that are not running, beginning with `step.nodeToStartFirst`.
 */
export async function runNodesStep(
  step: StepOf<'nodes'>,
  record: StepRecord,
  execution: ExecutionContext,
): Promise<void> {
  const { nodes, replacedNodes = [] } = step;
  // The record already has the commands that the user sees, in this order: one for each removal, one for each creation,
  // and one for each start. `trackCommand` does a piece of work, and shows its progress in such a command.
  const creationCommands = record.commands.slice(replacedNodes.length);
  const startCommands = creationCommands.slice(nodes.length);
  record.note = execution.engine.traits.nodeStartNotice ?? record.note;
  await waitForAll(replacedNodes.map((node, index) => removeContainer(node, record.commands[index], execution)));

  const unconnectedNetworksByNode = await findUnconnectedNetworks(nodes, execution);
  const creations = nodes.map((spec, index) => {
    const command = creationCommands[index];
    const existingId = execution.engineIdsByNode.get(spec.node);
    if (existingId === undefined)
      return trackCommand(command, execution, () => createContainer(spec, step, record, execution));
    const networksToConnect = unconnectedNetworksByNode.get(spec.node) ?? [];
    if (networksToConnect.length === 0) return skipCommand(command);
    return trackCommand(command, execution, async () => {
      for (const { name, address } of networksToConnect)
        await execution.engine.nodes.connect(existingId, name, address);
    });
  });
  await waitForAll(creations);

  const startNodesWhere = (isSelected: (spec: NodeSpec) => boolean) =>
    waitForAll(
      nodes.flatMap((spec, index) =>
        isSelected(spec) ? [startNode(spec, record, startCommands[index], execution)] : [],
      ),
    );
  execution.signal.throwIfAborted();
  await startNodesWhere(({ node }) => node === step.nodeToStartFirst);
  execution.signal.throwIfAborted();
  await startNodesWhere(({ node }) => node !== step.nodeToStartFirst);
}

function removeContainer(node: string, command: CommandRecord | undefined, execution: ExecutionContext): Promise<void> {
  return trackCommand(command, execution, async () => {
    await execution.engine.nodes.remove(getNodeId(execution, node));
    execution.engineIdsByNode.delete(node);
    execution.runningNodes.delete(node);
  });
}

/**
 * Creates a node's container, and records it so that an undo removes it. A replacement is the exception: the old
 * container is gone, so a cancel or an undo would cost the lab the node. It is not recorded, and only a timeout stops
 * it.
 */
async function createContainer(
  spec: NodeSpec,
  { replacedNodes = [], timeout }: StepOf<'nodes'>,
  record: StepRecord,
  execution: ExecutionContext,
): Promise<void> {
  const create = (signal: AbortSignal) => execution.engine.nodes.create(spec, signal);
  const creating = replacedNodes.includes(spec.node)
    ? create(AbortSignal.timeout(timeout))
    : createAndRecord(record, spec.name, execution, create);
  execution.engineIdsByNode.set(spec.node, await creating);
}

/** Gives a member the lab's secrets. One from a snapshot has its own. @throws LabError 'engine/*' */
export async function storeLabSecrets(
  { node, labels, snapshot }: NodeSpec,
  execution: ExecutionContext,
): Promise<void> {
  const { labSecrets } = execution.record;
  if (Object.keys(labSecrets).length === 0 || snapshot !== undefined || getAuxiliaryRole(labels) !== null) return;
  await writeLabSecrets(execution.engine, getNodeId(execution, node), labSecrets);
}

/** Starts a node, unless it is running, or is restored from a snapshot in which it was not running. */
async function startNode(
  spec: NodeSpec,
  record: StepRecord,
  command: CommandRecord | undefined,
  execution: ExecutionContext,
): Promise<void> {
  const { node, labels } = spec;
  // A container gets the secrets first, so that `quorate finish` finds them in any node that has run. A virtual machine
  // must run to get files.
  const isMachine = usesVirtualMachines(readLabelledRequest([spec]));
  const storeSecrets = () => requestPatiently(execution, record, () => storeLabSecrets(spec, execution));
  const start = () =>
    requestPatiently(execution, record, () => execution.engine.nodes.start(getNodeId(execution, node)));
  if (!isMachine) await storeSecrets();
  const staysStopped = labels[labelKeys.staysStopped] !== undefined;
  if (execution.runningNodes.has(node) || staysStopped) await skipCommand(command);
  else await trackCommand(command, execution, start);
  if (staysStopped) return;
  if (isMachine) await storeSecrets();
  execution.runningNodes.add(node);
  // The next step may have begun already. Release its commands that are waiting for this node.
  execution.pendingNodeStarts.get(node)?.resolve(true);
}

/**
 * Finds, for each node, the networks that still have to be connected to its container. Networks are connected one after
 * the other, and the backend may have been killed in between. Only containers that have never run are considered: if a
 * node has run and lacks a network, a user disconnected it.
 */
async function findUnconnectedNetworks(
  specs: readonly NodeSpec[],
  execution: ExecutionContext,
): Promise<ReadonlyMap<string, NodeSpec['networks']>> {
  const areAllMissingOrRunning = specs.every(
    ({ node }) => !execution.engineIdsByNode.has(node) || execution.runningNodes.has(node),
  );
  if (areAllMissingOrRunning) return new Map();
  const { nodes } = await execution.engine.list(execution.lab);
  return new Map(
    nodes
      .filter(({ state }) => state === 'created')
      .map(({ node, attachedNetworks }) => {
        const planned = specs.find((spec) => spec.node === node)?.networks ?? [];
        return [node, planned.filter(({ name }) => !attachedNetworks.some(({ network }) => network === name))];
      }),
  );
}
