import type { Observations } from './observer.ts';

/**
 * Merges what the watches of two products on the same nodes report. Where only one can be right, such as whether a node
 * responds, or who the members are, the first product decides.
 */
export function mergeObservations(first: Observations, second: Observations): Observations {
  const nodes = [...new Set([...first.answers.keys(), ...second.answers.keys()])];
  return {
    ...second,
    ...first,
    databases: [...first.databases, ...second.databases],
    services: new Map(nodes.map((node) => [node, [first, second].flatMap(({ services }) => services.get(node) ?? [])])),
    versions: new Map(nodes.map((node) => [node, { ...first.versions?.get(node), ...second.versions?.get(node) }])),
    unfinishedMembers: new Set([...(first.unfinishedMembers ?? []), ...(second.unfinishedMembers ?? [])]),
    warnings: [...first.warnings, ...second.warnings],
    unconfirmed: [...(first.unconfirmed ?? []), ...(second.unconfirmed ?? [])],
  };
}
