import { resolveNode } from '../../../shared/verdict/roles.ts';
import type { ActionRequest } from './lab.ts';

/**
 * Resolves an action's setting, which holds the name or the role of a node, to that node's name.
 * @param exceptNodes nodes that the role `follower` must not resolve to
 * @throws LabError 'input/unknown' | 'input/invalid' with the field `settings.KEY`
 */
export function resolveNodeSetting(
  { request, resources, view, settings }: Pick<ActionRequest, 'request' | 'resources' | 'view' | 'settings'>,
  key: string,
  exceptNodes: readonly string[] = [],
): string {
  // Without a view, no roles are known, but node names still resolve.
  const lab = view ?? { name: request.name, nodes: resources.nodes.map(({ node }) => ({ name: node })), databases: [] };
  const nameOrRole = String(settings[key] ?? '').trim();
  return resolveNode(lab, nameOrRole, { exceptNodes, errorField: `settings.${key}` }).node;
}
