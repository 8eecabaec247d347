import { LabError } from '../../../shared/errors.ts';
import { captureLimits, type CaptureRequest } from '../../../shared/model/capture.ts';
import { compareNames } from '../../../shared/text/name-order.ts';
import type { FoundResources, FoundNode } from '../../engines/found-resources.ts';
import { labelKeys } from '../../engines/labels.ts';
import { createNoSuchNodeError } from '../../lib/unknown-errors.ts';
import type { TapPoint } from './taps/tap.ts';

/** A node's network interface on which a packet capture listens, as it was when the capture began. */
export interface CapturePoint extends TapPoint {
  /** The node as the engine listed it when the capture began. */
  readonly foundNode: FoundNode;
  readonly engineNetworkName: string;
}

const maxFilterLength = 4000;

/** Whether a node's interfaces are up. A paused node still receives packets. */
export const canReceivePackets = ({ state }: FoundNode): boolean => state === 'running' || state === 'paused';

/**
 * Selects the interfaces that a capture request listens on: those of the requested nodes (by default all) in the
 * requested network (by default all of the lab's). Networks that do not belong to the lab are never captured.
 * @returns the interfaces, and a sentence for each node that is left out
 * @throws LabError 'input/*' | 'node/not-running'
 */
export function selectCapturePoints(
  lab: string,
  resources: FoundResources,
  request: CaptureRequest,
): { readonly points: readonly CapturePoint[]; readonly notes: readonly string[] } {
  checkRequest(request);
  const rolesByEngineName = selectNetworks(lab, resources, request.network);
  const requestedNodes = [...new Set(request.nodes)].map((name) => {
    const node = resources.nodes.find((one) => one.node === name);
    if (node === undefined) throw createNoSuchNodeError(lab, name, resources.nodes);
    return node;
  });
  const nodes =
    requestedNodes.length > 0 ? requestedNodes : resources.nodes.toSorted((a, b) => compareNames(a.node, b.node));
  const points = nodes.filter(canReceivePackets).flatMap((node) =>
    node.attachedNetworks.flatMap(({ network: engineNetworkName }) => {
      const role = rolesByEngineName.get(engineNetworkName);
      return role === undefined ? [] : [{ node: node.node, network: role, foundNode: node, engineNetworkName }];
    }),
  );
  const uncapturedNodes = nodes.filter((node) => !points.some((point) => point.foundNode === node));
  const describeWhyUncaptured = (node: FoundNode) =>
    canReceivePackets(node) ? `is not connected to ${request.network ?? 'a network of the lab'}` : `is ${node.state}`;
  if (points.length === 0) {
    const [firstUncaptured] = uncapturedNodes;
    if (firstUncaptured === undefined) throw new LabError('node/not-running', `${lab} has no nodes.`);
    const fix = canReceivePackets(firstUncaptured)
      ? `\`quorate reconnect ${lab} ${firstUncaptured.node}\``
      : `\`quorate start ${lab} ${firstUncaptured.node}\``;
    throw new LabError(
      'node/not-running',
      uncapturedNodes.map((node) => `${node.node} ${describeWhyUncaptured(node)}.`).join(' '),
      {
        fix,
      },
    );
  }
  if (points.length > captureLimits.maxInterfaces)
    throw new LabError(
      'input/invalid',
      `A capture can listen on ${captureLimits.maxInterfaces} interfaces, and these are ${points.length}.`,
      { field: 'nodes', fix: 'Choose fewer nodes, or one network.' },
    );
  return {
    points,
    notes: uncapturedNodes.map((node) => `${node.node} ${describeWhyUncaptured(node)}, so nothing is captured there.`),
  };
}

function checkRequest({ nodes, link, filter = '' }: CaptureRequest): void {
  const isLinkToItself = link === true && new Set(nodes).size === 1;
  if (isLinkToItself) throw new LabError('input/invalid', 'A link needs two different nodes.', { field: 'nodes' });
  if (filter.length > maxFilterLength || filter.includes('\0'))
    throw new LabError('input/invalid', `A filter must be text of at most ${maxFilterLength} characters.`, {
      field: 'filter',
    });
}

/**
 * Returns the requested network, or all of the lab's, as a map from a network's name in the engine to its role. The
 * role is the network's short name within the lab.
 * @param requestedName the role, or the name in the engine, of the requested network
 */
function selectNetworks(
  lab: string,
  resources: FoundResources,
  requestedName: string | undefined,
): ReadonlyMap<string, string> {
  const allNetworks = resources.networks.map(({ name, labels }) => [name, labels[labelKeys.role] ?? name] as const);
  if (requestedName === undefined) return new Map(allNetworks);
  const matchingNetworks = allNetworks.filter(([name, role]) => name === requestedName || role === requestedName);
  if (matchingNetworks.length > 0) return new Map(matchingNetworks);
  throw new LabError('input/unknown', `${lab} has no network "${requestedName}".`, {
    field: 'network',
    fix: `It has ${allNetworks.map(([, networkRole]) => networkRole).join(', ')}.`,
  });
}

/** Returns why nothing can be captured at a point any more, e.g. `node-1 has stopped`. Null if no reason is known. */
export function describeLostCapturePoint(point: CapturePoint, currentResources: FoundResources): string | null {
  const { foundNode: original, node: name } = point;
  const node = currentResources.nodes.find((one) => one.node === name);
  if (node === undefined) return `${name} was removed`;
  if (node.id !== original.id) return `${name} was replaced`;
  // The engine does not respond, so nothing is known about the node.
  if (node.state === 'unreachable') return null;
  if (!canReceivePackets(node)) return `${name} has stopped`;
  const hasNewStartTime = node.state === 'running' && original.state === 'running' && node.since !== original.since;
  if (hasNewStartTime) return `${name} was restarted`;
  const isAttached = node.attachedNetworks.some(({ network }) => network === point.engineNetworkName);
  return isAttached ? null : `${name} was disconnected`;
}
