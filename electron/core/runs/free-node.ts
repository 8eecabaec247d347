import { LabError } from '../../../shared/errors.ts';
import { nodeLimits } from '../../../shared/model/request.ts';
import type { FoundResources } from '../../engines/found-resources.ts';

/**
 * Returns the lowest unused node name (`node-<number>`) for a new node.
 * @param staleMembers nodes that the cluster still lists as members although their containers are gone. While there is
 *   one, the lab would not become healthy after a node was added
 * @throws LabError 'input/invalid' if there is a stale member, or if the lab already has the maximum number of nodes
 */
export function chooseFreeNodeName(
  found: FoundResources,
  staleMembers: readonly string[],
  max: number = nodeLimits.usual,
): string {
  const [first] = staleMembers;
  if (first !== undefined) {
    throw new LabError('input/invalid', `${first} is still a member of the cluster, but its container is gone.`, {
      field: 'node',
      fix: `Remove ${first}, then add a node.`,
    });
  }
  for (let number = nodeLimits.min; number <= max; number++) {
    if (!found.nodes.some(({ node }) => node === `node-${number}`)) return `node-${number}`;
  }
  throw new LabError('input/invalid', `This lab can have at most ${max} nodes.`, { field: 'nodes' });
}
