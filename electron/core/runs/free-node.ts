import { LabError } from '../../../shared/errors.ts';
import { nodeLimits } from '../../../shared/model/request.ts';
import type { FoundResources } from '../../engines/found-resources.ts';

/**
 * Returns the lowest unused node name (`node-<number>`) for a new node.
 * @param staleMembers nodes that the cluster still lists as members although their containers are gone. They would keep
 *   the lab from becoming healthy
 * @throws LabError 'input/invalid' if there is a stale member, or if the lab already has the maximum number of nodes
 */
export function chooseFreeNodeName(
  resources: FoundResources,
  staleMembers: readonly string[],
  maxNodes: number = nodeLimits.usualMax,
): string {
  const [staleMember] = staleMembers;
  if (staleMember !== undefined) {
    throw new LabError('input/invalid', `${staleMember} is still a member of the cluster, but its container is gone.`, {
      field: 'node',
      fix: `Remove ${staleMember}, then add a node.`,
    });
  }
  for (let number = nodeLimits.min; number <= maxNodes; number++) {
    if (!resources.nodes.some(({ node }) => node === `node-${number}`)) return `node-${number}`;
  }
  throw new LabError('input/invalid', `This lab can have at most ${maxNodes} nodes.`, { field: 'nodes' });
}
