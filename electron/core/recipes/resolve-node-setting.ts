import { resolveNode } from '../../../shared/verdict/roles.ts';
import type { ActionRequest } from './lab.ts';

/**
 * Resolves an action's setting, which holds the name or the role of a node, to that node's name.
 * @param except nodes that the role `follower` must not resolve to
 * @throws LabError 'input/unknown' | 'input/invalid' with the field `settings.KEY`
 */
export function resolveNodeSetting(
  { request, found, view, settings }: Pick<ActionRequest, 'request' | 'found' | 'view' | 'settings'>,
  key: string,
  except: readonly string[] = [],
): string {
  const lab = view ?? { name: request.name, nodes: found.nodes.map(({ node }) => ({ name: node })), databases: [] };
  return resolveNode(lab, String(settings[key] ?? '').trim(), { exceptNodes: except, field: `settings.${key}` }).node;
}
