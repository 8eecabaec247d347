import { resolveNode } from '../../../shared/verdict/roles.ts';
import type { ActionRequest } from './lab.ts';

/**
 * The node that a setting of an action means by its name or role.
 * @param except nodes that `follower` does not mean
 * @throws LabError 'input/unknown' | 'input/invalid' with the field `settings.KEY`
 */
export function nodeInSetting(
  { request, found, view, settings }: Pick<ActionRequest, 'request' | 'found' | 'view' | 'settings'>,
  key: string,
  except: readonly string[] = [],
): string {
  const lab = view ?? { name: request.name, nodes: found.nodes.map(({ node }) => ({ name: node })), databases: [] };
  return resolveNode(lab, String(settings[key] ?? '').trim(), { except, field: `settings.${key}` }).node;
}
