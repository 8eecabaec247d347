import type { NodeSpec } from '../engines/engine.ts';
import { label } from '../engines/labels.ts';
import type { StepRecord } from './execution-record.ts';
import { allOf, idOf, type Flow } from './execution.ts';
import { createAndRecord } from './create-and-record.ts';
import type { StepOf } from './step.ts';
import { skipCommand, track } from './track.ts';

/**
 * Creates all missing containers at the same time, then starts the ones that are not running. `first` starts before the others; idle
 * nodes are never started.
 */
export async function makeNodes(step: StepOf<'nodes'>, record: StepRecord, flow: Flow): Promise<void> {
  const { nodes } = step;
  const count = nodes.length;
  record.note = flow.engine.traits.note ?? record.note;
  const missing = await missingNetworks(nodes, flow);
  const creations = nodes.map((spec, index) => {
    const command = record.commands[index];
    const id = flow.ids.get(spec.node);
    const networks = missing.get(spec.node) ?? [];
    if (id !== undefined && networks.length === 0) return skipCommand(command);
    if (id !== undefined)
      return track(command, flow, async () => {
        for (const { name, address } of networks) await flow.engine.connect(id, name, address);
      });
    return track(command, flow, async () => {
      const create = (signal: AbortSignal) => flow.engine.createNode(spec, signal);
      flow.ids.set(spec.node, await createAndRecord(record, spec.name, flow, create));
    });
  });
  await allOf(creations);
  flow.signal.throwIfAborted();
  const starts = nodes.map(({ node, labels }, index) => ({
    node,
    start: async () => {
      const isIdle = labels[label.idle] !== undefined;
      const command = record.commands[count + index];
      if (flow.running.has(node) || isIdle) await skipCommand(command);
      else await track(command, flow, () => flow.engine.start(idOf(flow, node)));
      if (isIdle) return;
      flow.running.add(node);
      flow.starting.get(node)?.resolve(true);
    },
  }));
  const isFirst = ({ node }: { readonly node: string }) => node === step.first;
  await allOf(starts.filter(isFirst).map(({ start }) => start()));
  flow.signal.throwIfAborted();
  await allOf(starts.filter((one) => !isFirst(one)).map(({ start }) => start()));
}

/**
 * Networks that still have to be connected to a container, by node. They are connected one after the other, and the backend may have been
 * killed in between. This only applies to containers that never ran: if a node has run and lacks a network, a user disconnected it.
 */
async function missingNetworks(
  specs: readonly NodeSpec[],
  flow: Flow,
): Promise<ReadonlyMap<string, NodeSpec['networks']>> {
  if (specs.every(({ node }) => !flow.ids.has(node) || flow.running.has(node))) return new Map();
  const { nodes } = await flow.engine.list(flow.lab);
  return new Map(
    nodes
      .filter(({ state }) => state === 'created')
      .map(({ node, attached }) => {
        const wanted = specs.find((spec) => spec.node === node)?.networks ?? [];
        return [node, wanted.filter(({ name }) => !attached.some(({ network }) => network === name))];
      }),
  );
}
