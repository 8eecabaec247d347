import { assertNever, LabError } from '../../shared/errors.ts';
import { quoteRemedy } from '../../shared/verdict/remedy.ts';
import type { NodeAction } from '../../shared/model/node-action.ts';
import { createNoSuchNodeError, createUnreachableError } from '../lib/unknown-errors.ts';
import { stopGraceSeconds, type EngineNodes, type EngineSnapshots } from './engine.ts';
import type { FoundResources, FoundNode } from './found-resources.ts';
import { labelKeys } from './labels.ts';

export interface NodeActionDependencies {
  readonly engine: {
    readonly nodes: Omit<EngineNodes, 'create' | 'remove'>;
    readonly snapshots: Pick<EngineSnapshots, 'list'>;
  };
  readonly labs: { requireResources(lab: string): Promise<FoundResources> };
}

/**
 * Applies an action (start, stop, pause, cut and so on) to a node. Succeeds if the node is already in the requested
 * state.
 * @throws LabError 'input/unknown' | 'input/invalid' if the state of the node does not allow the action | 'lab/busy' if
 *   a snapshot is being taken | 'engine/*'
 */
export async function actOnNode(
  deps: NodeActionDependencies,
  lab: string,
  nodeName: string,
  action: NodeAction,
): Promise<void> {
  const { nodes } = await deps.labs.requireResources(lab);
  const node = nodes.find((candidate) => candidate.node === nodeName);
  if (!node) throw createNoSuchNodeError(lab, nodeName, nodes);
  await actOnFoundNode(deps, node, action);
}

/**
 * Stops, starts or restarts all nodes of a lab at the same time. Starting also resumes paused nodes.
 * @throws LabError of the first node that failed, after all nodes are done
 */
export async function actOnLab(
  deps: NodeActionDependencies,
  lab: string,
  action: 'stop' | 'start' | 'restart',
): Promise<void> {
  const { nodes } = await deps.labs.requireResources(lab);
  const results = await Promise.allSettled(
    nodes.map((node) => actOnFoundNode(deps, node, action === 'start' && node.state === 'paused' ? 'resume' : action)),
  );
  for (const result of results) if (result.status === 'rejected') throw result.reason;
}

/** Like {@link actOnNode}, for a node that the caller has just looked up. */
export async function actOnFoundNode(deps: NodeActionDependencies, node: FoundNode, action: NodeAction): Promise<void> {
  const { engine } = deps;
  if (node.state === 'unreachable' && (action === 'pause' || action === 'resume'))
    throw createUnreachableError(node.node);
  // An unreachable node may be running, so a stop or a kill is sent to the engine.
  const isUp = node.state === 'running' || node.state === 'paused' || node.state === 'unreachable';
  switch (action) {
    case 'stop':
      if (isUp) await engine.nodes.stop(node.id, stopGraceSeconds);
      return;
    case 'kill':
      if (isUp) await engine.nodes.kill(node.id);
      return;
    case 'start':
      if (node.state === 'paused') throw createStateError(node, 'is paused', 'resume');
      if (node.state !== 'running') await engine.nodes.start(node.id);
      return;
    case 'restart':
      if (node.state === 'paused') throw createStateError(node, 'is paused', 'resume');
      if (isUp) await engine.nodes.stop(node.id, stopGraceSeconds);
      await engine.nodes.start(node.id);
      return;
    case 'pause':
      if (!isUp) throw createStateError(node, 'is not running', 'start');
      if (node.state === 'running') await engine.nodes.pause(node.id);
      return;
    case 'resume':
      if (!isUp) throw createStateError(node, 'is not running', 'start');
      if (node.state === 'paused') await resume(engine, node);
      return;
    case 'cut':
      for (const { network } of node.attachedNetworks) await engine.nodes.disconnect(node.id, network);
      return;
    case 'reconnect':
      await reconnect(deps, node);
      return;
    default:
      assertNever(action);
  }
}

/**
 * Resumes a paused node, unless a snapshot is being taken, possibly by another process. A snapshot pauses all nodes so
 * that they are saved at the same moment.
 */
async function resume(engine: NodeActionDependencies['engine'], { id, lab, node }: FoundNode): Promise<void> {
  const snapshotInProgress = (await engine.snapshots.list(lab)).find(
    ({ operationInProgress }) => operationInProgress === 'take',
  );
  if (snapshotInProgress === undefined) return engine.nodes.unpause(id);
  throw new LabError('lab/busy', `${node} is paused because the snapshot ${snapshotInProgress.name} is being taken.`, {
    fix: `Wait until this has ended. If Quorate was killed meanwhile: \`quorate finish ${lab}\``,
  });
}

/** Reconnects a node to the networks from which it was disconnected, with the original addresses from its label. */
async function reconnect(deps: NodeActionDependencies, node: FoundNode): Promise<void> {
  const disconnectedNetworks = Object.entries(parseAddresses(node)).filter(
    ([network]) => !node.attachedNetworks.some((attached) => attached.network === network),
  );
  for (const [network, address] of disconnectedNetworks) await deps.engine.nodes.connect(node.id, network, address);
}

/**
 * Parses the label with a node's addresses by network, e.g. `{"a-mgmt":"172.28.0.11"}`. Ignores values in an unknown
 * format, which another version of Quorate may have written.
 */
function parseAddresses(node: FoundNode): Record<string, string> {
  const parsed: unknown = JSON.parse(node.labels[labelKeys.addresses] ?? '{}');
  if (typeof parsed !== 'object' || parsed === null) return {};
  return Object.fromEntries(
    Object.entries(parsed).filter((entry): entry is [string, string] => typeof entry[1] === 'string'),
  );
}

function createStateError(node: FoundNode, statePhrase: string, requiredAction: 'start' | 'resume'): LabError {
  return new LabError('input/invalid', `${node.node} ${statePhrase}.`, {
    field: 'action',
    fix: `First: ${quoteRemedy(node.lab, { do: requiredAction, nodes: [node.node] })}`,
  });
}
