import { LabError } from '../../../shared/errors.ts';
import { captureLimits, type CaptureRequest } from '../../../shared/model/capture.ts';
import { compareNames } from '../../../shared/text/name-order.ts';
import type { Found, FoundNode } from '../../engines/found.ts';
import { label } from '../../engines/labels.ts';
import { unknownNode } from '../../lib/unknown.ts';
import type { TapPoint } from './taps/tap.ts';

/** An interface to listen on, as it was when the capture began. */
export interface CapturePoint extends TapPoint {
  readonly found: FoundNode;
  /** Of the network in the engine. */
  readonly fullName: string;
}

const longestFilter = 4000;

/** A paused node still receives packets. */
export const hasNetwork = ({ state }: FoundNode): boolean => state === 'running' || state === 'paused';

/**
 * The interfaces that a capture listens on. They are all in the lab's own networks, whatever else its nodes were
 * connected to.
 * @returns also a sentence for each node that is left out
 * @throws LabError 'input/*' | 'node/not-running'
 */
export function capturePointsOf(
  lab: string,
  found: Found,
  request: CaptureRequest,
): { readonly points: readonly CapturePoint[]; readonly notes: readonly string[] } {
  checkRequest(request);
  const networks = chosenNetworks(lab, found, request.network);
  const wanted = [...new Set(request.nodes)].map((name) => {
    const node = found.nodes.find((one) => one.node === name);
    if (node === undefined) throw unknownNode(lab, name, found.nodes);
    return node;
  });
  const nodes = wanted.length > 0 ? wanted : found.nodes.toSorted((a, b) => compareNames(a.node, b.node));
  const points = nodes.filter(hasNetwork).flatMap((node) =>
    node.attached.flatMap(({ network: fullName }) => {
      const network = networks.get(fullName);
      return network === undefined ? [] : [{ node: node.node, network, found: node, fullName }];
    }),
  );
  const absent = nodes.filter((node) => !points.some((point) => point.found === node));
  const why = (node: FoundNode) =>
    hasNetwork(node) ? `is not connected to ${request.network ?? 'a network of the lab'}` : `is ${node.state}`;
  if (points.length === 0) {
    const [first] = absent;
    if (first === undefined) throw new LabError('node/not-running', `${lab} has no nodes.`);
    const fix = hasNetwork(first)
      ? `\`quorate reconnect ${lab} ${first.node}\``
      : `\`quorate start ${lab} ${first.node}\``;
    throw new LabError('node/not-running', absent.map((node) => `${node.node} ${why(node)}.`).join(' '), { fix });
  }
  if (points.length > captureLimits.interfaces)
    throw new LabError(
      'input/invalid',
      `A capture can listen on ${captureLimits.interfaces} interfaces, and these are ${points.length}.`,
      { field: 'nodes', fix: 'Choose fewer nodes, or one network.' },
    );
  return { points, notes: absent.map((node) => `${node.node} ${why(node)}, so nothing is captured there.`) };
}

function checkRequest({ nodes, link, filter = '' }: CaptureRequest): void {
  if (link === true && new Set(nodes).size === 1)
    throw new LabError('input/invalid', 'A link needs two different nodes.', { field: 'nodes' });
  if (filter.length > longestFilter || filter.includes('\0'))
    throw new LabError('input/invalid', `A filter must be text of at most ${longestFilter} characters.`, {
      field: 'filter',
    });
}

/** Roles by the full name. */
function chosenNetworks(lab: string, found: Found, role: string | undefined): ReadonlyMap<string, string> {
  const all = found.networks.map(({ name, labels }) => [name, labels[label.role] ?? name] as const);
  const chosen = all.filter((names) => role === undefined || names.includes(role));
  if (chosen.length > 0 || role === undefined) return new Map(chosen);
  throw new LabError('input/unknown', `${lab} has no network "${role}".`, {
    field: 'network',
    fix: `It has ${all.map(([, one]) => one).join(', ')}.`,
  });
}

/** Why nothing can be heard at a point any more, e.g. `node-1 has stopped`. Null if nothing is known against it. */
export function lossOf(point: CapturePoint, now: Found): string | null {
  const { found: before, node: name } = point;
  const node = now.nodes.find((one) => one.node === name);
  if (node === undefined) return `${name} was removed`;
  if (node.id !== before.id) return `${name} was replaced`;
  if (node.state === 'unreachable') return null;
  if (!hasNetwork(node)) return `${name} has stopped`;
  if (node.state === 'running' && before.state === 'running' && node.since !== before.since)
    return `${name} was restarted`;
  const isAttached = node.attached.some(({ network }) => network === point.fullName);
  return isAttached ? null : `${name} was disconnected`;
}
