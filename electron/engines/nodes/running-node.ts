import { LabError } from '../../../shared/errors.ts';
import { quoteRemedy } from '../../../shared/verdict/remedy.ts';
import type { LabListing } from '../engine.ts';
import type { FoundNode } from '../found-resources.ts';
import { createUnknownLabError, createNoSuchNodeError, createUnreachableError } from '../../lib/unknown-errors.ts';

/**
 * Works out why a command ended without an exit code, and returns the matching error. Its node may still be running,
 * since Quorate's agent or the connection can fail on their own.
 * @param whenText e.g. `during the copy`
 */
export async function explainLostCommand(
  engine: LabListing,
  { lab, node, id }: FoundNode,
  whenText: string,
): Promise<LabError> {
  const { nodes, listingErrors } = await engine.list(lab).catch(() => ({ nodes: [], listingErrors: ['no response'] }));
  const state = nodes.find((candidate) => candidate.id === id)?.state;
  if (state === undefined && listingErrors.length > 0)
    return new LabError('engine/unreachable', `The engine of ${node} stopped responding ${whenText}.`);
  if (state === undefined || state === 'stopped')
    return new LabError('node/not-running', `${node} stopped ${whenText}.`);
  return new LabError('command/failed', `The connection to ${node} broke ${whenText}. The node is still ${state}.`, {
    fix: 'Try again. If it happens again, check whether the node is out of memory.',
  });
}

/** Lists the nodes of a lab in any state. The result is never empty. @throws LabError 'input/unknown' | 'engine/*' */
export async function requireLabNodes(engine: LabListing, lab: string): Promise<readonly FoundNode[]> {
  const { nodes, listingErrors } = await engine.list(lab);
  if (nodes.length === 0 && listingErrors.length > 0)
    throw new LabError('engine/unreachable', listingErrors.join('\n'));
  if (nodes.length === 0) throw createUnknownLabError(lab);
  return nodes;
}

/**
 * Returns the named node of a lab, which must be running.
 * @throws LabError 'input/unknown' | 'node/not-running' | 'engine/*'
 */
export async function requireRunningNode(engine: LabListing, lab: string, name: string): Promise<FoundNode> {
  const nodes = await requireLabNodes(engine, lab);
  const node = nodes.find((candidate) => candidate.node === name);
  if (!node) throw createNoSuchNodeError(lab, name, nodes);
  if (node.state === 'running') return node;
  if (node.state === 'unreachable') throw createUnreachableError(name);
  const fix = quoteRemedy(lab, { do: node.state === 'paused' ? 'resume' : 'start', nodes: [name] });
  throw new LabError('node/not-running', `${name} is ${node.state}.`, { fix });
}
