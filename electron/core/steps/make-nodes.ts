import type { NodeSpec } from '../../engines/specs.ts';
import { labelKeys } from '../../engines/labels.ts';
import type { StepRecord } from './execution-record.ts';
import { waitForAll } from '../../lib/wait-for-all.ts';
import { getNodeId, type ExecutionContext } from './execution.ts';
import { createAndRecord } from './create-and-record.ts';
import type { StepOf } from './step.ts';
import { skipCommand, trackCommand } from './track.ts';

/**
 * Runs a step of the kind `nodes`, in three phases:
 * 1. Remove the containers of the nodes in `step.replacedNodes`.
 * 2. Create all missing containers in parallel. An existing container only gets the networks that it still lacks.
 * 3. Start the nodes that are not running, beginning with `step.nodeToStartFirst`. Nodes with the label `staysStopped`
 *    are never started.
 */
export async function runNodesStep(
  step: StepOf<'nodes'>,
  record: StepRecord,
  execution: ExecutionContext,
): Promise<void> {
  const { nodes, replacedNodes = [] } = step;
  // The record lists the commands in this order: one for each removal, one for each creation, and one for each start.
  const creationCommands = record.commands.slice(replacedNodes.length);
  const startCommands = creationCommands.slice(nodes.length);
  record.note = execution.engine.traits.nodeStartNotice ?? record.note;
  await waitForAll(
    replacedNodes.map((node, index) =>
      trackCommand(record.commands[index], execution, async () => {
        await execution.engine.nodes.remove(getNodeId(execution, node));
        execution.engineIdsByNode.delete(node);
        execution.runningNodes.delete(node);
      }),
    ),
  );
  const unconnectedNetworksByNode = await findUnconnectedNetworks(nodes, execution);
  const creations = nodes.map((spec, index) => {
    const command = creationCommands[index];
    const existingId = execution.engineIdsByNode.get(spec.node);
    const networksToConnect = unconnectedNetworksByNode.get(spec.node) ?? [];
    if (existingId !== undefined && networksToConnect.length === 0) return skipCommand(command);
    if (existingId !== undefined)
      return trackCommand(command, execution, async () => {
        for (const { name, address } of networksToConnect)
          await execution.engine.nodes.connect(existingId, name, address);
      });
    return trackCommand(command, execution, async () => {
      const create = (signal: AbortSignal) => execution.engine.nodes.create(spec, signal);
      // Creating a replacement cannot be cancelled or undone: the old container is gone, so the lab would lose the
      // node.
      const creating = replacedNodes.includes(spec.node)
        ? create(AbortSignal.timeout(step.timeout))
        : createAndRecord(record, spec.name, execution, create);
      execution.engineIdsByNode.set(spec.node, await creating);
    });
  });
  await waitForAll(creations);
  execution.signal.throwIfAborted();
  const starts = nodes.map(({ node, labels }, index) => ({
    node,
    start: async () => {
      const isIdle = labels[labelKeys.staysStopped] !== undefined;
      const command = startCommands[index];
      if (execution.runningNodes.has(node) || isIdle) await skipCommand(command);
      else await trackCommand(command, execution, () => execution.engine.nodes.start(getNodeId(execution, node)));
      if (isIdle) return;
      execution.runningNodes.add(node);
      // Release the commands of the next step that are waiting for this node.
      execution.pendingNodeStarts.get(node)?.resolve(true);
    },
  }));
  const isFirst = ({ node }: { readonly node: string }) => node === step.nodeToStartFirst;
  await waitForAll(starts.filter(isFirst).map(({ start }) => start()));
  execution.signal.throwIfAborted();
  await waitForAll(starts.filter((one) => !isFirst(one)).map(({ start }) => start()));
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
