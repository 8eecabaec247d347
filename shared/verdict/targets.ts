import type { NodeView } from '../model/node.ts';
import { findRole, type DatabaseWithRoleNames } from '../model/role-words.ts';
import { listZones, type NodeGroup } from '../model/zones.ts';
import { LabError } from '../errors.ts';
import { formatList } from '../text/sentences.ts';
import {
  createUnknownNodeError,
  resolveNodes,
  type LabWithRoles,
  type ResolvedNode,
  type RoleContext,
} from './roles.ts';

/** The parts of a `LabView` that are needed to find nodes by their names, roles and zones. */
export interface LabWithZones extends LabWithRoles {
  readonly nodes: readonly (LabWithRoles['nodes'][number] & Pick<NodeView, 'zone'>)[];
}

type LabNames = Pick<LabWithZones, 'nodes'> & { readonly databases: readonly DatabaseWithRoleNames[] };

/** What a *target* resolves to. A target is an argument that names a node, a role or a zone. */
export interface ResolvedTarget extends ResolvedNode {
  /** The nodes of the zone, if the target is one. `node` is then the zone's name. */
  readonly zoneNodes?: readonly string[];
}

/** Lists the nodes that a target stands for. */
export const listTargetNodes = ({ node, zoneNodes }: Omit<ResolvedTarget, 'explanation'>): readonly string[] =>
  zoneNodes ?? [node];

/** Returns the node of a target. @throws LabError 'input/invalid' if it is a zone */
export function requireSingleNode({ node, zoneNodes }: ResolvedTarget): string {
  if (zoneNodes === undefined) return node;
  throw new LabError('input/invalid', `${node} is a zone, but this needs one node.`, {
    field: 'node',
    fix: `Name ${formatList(zoneNodes, 'or')}.`,
  });
}

const isNodeOrRole = ({ nodes, databases }: LabNames, word: string) =>
  nodes.some(({ name }) => name === word) || findRole(word, databases) !== undefined;

/** Finds the zone that a word names. Nodes and roles win, since a product lets its users give a zone any name. */
export const findNamedZone = (lab: LabNames, word: string): NodeGroup | undefined =>
  isNodeOrRole(lab, word) ? undefined : listZones(lab.nodes).find(({ name }) => name === word);

/** Replaces the zones among these words by their nodes. */
export const expandZones = (lab: LabNames, words: readonly string[]): readonly string[] =>
  words.flatMap((word) => findNamedZone(lab, word)?.nodes ?? word);

/** Refuses a word that is no node, role or zone of a lab. @throws LabError 'input/unknown' */
export function assertKnownTargets(lab: LabNames & { readonly name: string }, words: readonly string[]): void {
  const unknownWord = expandZones(lab, words).find((word) => !isNodeOrRole(lab, word));
  if (unknownWord === undefined) return;
  const error = createUnknownNodeError(lab, unknownWord);
  const zones = listZones(lab.nodes).map(({ name }) => name);
  const intendedName = [...zones, ...lab.nodes.map(({ name }) => name)].find(
    (name) => simplifyName(name) === simplifyName(unknownWord),
  );
  const suggestion = intendedName === undefined ? '' : `Did you mean ${intendedName}? `;
  const zoneList = zones.length === 0 ? '' : ` Its zones are ${zones.join(', ')}.`;
  throw new LabError(error.code, error.message, { field: 'node', fix: `${suggestion}${error.fix}${zoneList}` });
}

/**
 * Drops the case and the punctuation of a name. A name that differs in more, as `rack-b` does from `rack-c`, is another
 * target, and must not be suggested for a command that kills it.
 */
const simplifyName = (name: string) => name.toLowerCase().replaceAll(/[._-]/g, '');

/**
 * Resolves all targets of one command, and returns them in their order. `follower` is a node outside the named zones.
 * @throws LabError as `resolveNodes`
 */
export function resolveTargets(
  lab: LabWithZones,
  words: readonly string[],
  context: RoleContext = {},
): readonly ResolvedTarget[] {
  if (lab.concealed !== true) assertKnownTargets(lab, words);
  const zones = words.map((word) => findNamedZone(lab, word));
  const exceptNodes = [...(context.exceptNodes ?? []), ...zones.flatMap((zone) => zone?.nodes ?? [])];
  const otherWords = words.filter((_word, index) => zones[index] === undefined);
  const remainingNodes = [...resolveNodes(lab, otherWords, { ...context, exceptNodes })];
  return zones.flatMap((zone): ResolvedTarget[] =>
    zone === undefined
      ? remainingNodes.splice(0, 1)
      : [{ node: zone.name, zoneNodes: zone.nodes, explanation: `"${zone.name}" is ${formatList(zone.nodes)}.` }],
  );
}
