import type { Element } from '@xmldom/xmldom';
import { xmlAttribute, xmlChild, xmlChildren, xmlDescendants } from './xml.ts';

/** For each resource, group, clone or tag, the ids of those without which it cannot run. */
export interface ResourceDependencies {
  /** What a clone, a group, a tag or a template consists of. */
  readonly parts: Readonly<Record<string, readonly string[]>>;
  /** Pairs of a dependent id and the id that it needs. */
  readonly needs: readonly (readonly [string, string])[];
}

const getId = (element: Element) => xmlAttribute(element, 'id');

/** Pairs each id with each one before it. */
const pairWithEarlier = (ids: readonly string[]) =>
  ids.flatMap((id, index) => ids.slice(0, index).map((earlier) => [id, earlier] as const));

/**
 * Reads the dependencies from the `<configuration>` of a CIB (Pacemaker Explained 2.1, "Resource Constraints" and
 * "Groups"). A resource needs the earlier members of its group, what a mandatory order starts before it, and what it
 * must be colocated with. Optional orders and finite scores are only preferences.
 */
export function parseResourceDependencies(configuration: Element | null): ResourceDependencies {
  const resources = xmlChild(configuration, 'resources');
  const constraints = xmlChild(configuration, 'constraints');
  const primitives = xmlDescendants(resources, 'primitive');
  const listMembers = (parent: Element) => [...xmlChildren(parent, 'group'), ...xmlChildren(parent, 'primitive')];
  const containers = ['clone', 'group', 'bundle'].flatMap((kind) => xmlDescendants(resources, kind));
  const parts = [
    ...containers.map((container) => [container, listMembers(container)] as const),
    ...xmlChildren(xmlChild(configuration, 'tags'), 'tag').map((tag) => [tag, xmlChildren(tag, 'obj_ref')] as const),
    ...xmlChildren(resources, 'template').map(
      (template) => [template, primitives.filter((one) => xmlAttribute(one, 'template') === getId(template))] as const,
    ),
  ];
  return {
    parts: Object.fromEntries(parts.map(([whole, members]) => [getId(whole), members.map(getId)])),
    needs: [
      ...xmlDescendants(resources, 'group').flatMap((group) => pairWithEarlier(listMembers(group).map(getId))),
      ...xmlChildren(constraints, 'rsc_order').flatMap(listOrderNeeds),
      ...xmlChildren(constraints, 'rsc_colocation').flatMap(listColocationNeeds),
    ],
  };
}

const listSetMembers = (constraint: Element) => xmlDescendants(constraint, 'resource_ref').map(getId);

function listOrderNeeds(order: Element): ResourceDependencies['needs'] {
  // `score="0"` is the older way to write `kind="Optional"`.
  const kind = xmlAttribute(order, 'kind') || (xmlAttribute(order, 'score') === '0' ? 'Optional' : 'Mandatory');
  if (kind !== 'Mandatory') return [];
  const first = xmlAttribute(order, 'first');
  if (first === '') return pairWithEarlier(listSetMembers(order));
  const then = xmlAttribute(order, 'then');
  // "Stop A, then stop B" implies the reverse order for the start.
  const isTeardown = (action: string) => action === 'stop' || action === 'demote';
  const firstAction = xmlAttribute(order, 'first-action');
  const isReversed = isTeardown(firstAction) && isTeardown(xmlAttribute(order, 'then-action') || firstAction);
  return [isReversed ? [first, then] : [then, first]];
}

function listColocationNeeds(colocation: Element): ResourceDependencies['needs'] {
  const scores = [colocation, ...xmlChildren(colocation, 'resource_set')].map((one) => xmlAttribute(one, 'score'));
  if (!scores.some((score) => /^\+?INFINITY$/.test(score) || Number(score) >= 1_000_000)) return [];
  const dependent = xmlAttribute(colocation, 'rsc');
  if (dependent !== '') return [[dependent, xmlAttribute(colocation, 'with-rsc')]];
  // The direction differs within and between sets, and with their options, so assume that all need each other.
  const members = listSetMembers(colocation);
  return [...pairWithEarlier(members), ...pairWithEarlier(members.toReversed())];
}

/**
 * Lists these resources, everything that they need directly or indirectly, and the groups, clones, tags and templates
 * that contain any of them, since a setting of those applies to their parts.
 */
export function listNeededResources(
  { parts, needs }: ResourceDependencies,
  resources: readonly string[],
): ReadonlySet<string> {
  const listWholes = (id: string): readonly string[] =>
    Object.keys(parts).flatMap((whole) => (parts[whole]?.includes(id) === true ? [whole, ...listWholes(whole)] : []));
  const needed = new Set(resources);
  // A set's iteration also visits the entries that are added meanwhile.
  for (const id of needed) {
    const dependents = new Set([id, ...listWholes(id)]);
    for (const part of parts[id] ?? []) needed.add(part);
    for (const [dependent, other] of needs) if (dependents.has(dependent)) needed.add(other);
  }
  return new Set([...needed].flatMap((id) => [id, ...listWholes(id)]));
}
