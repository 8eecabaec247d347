import type { ReplicaSync } from '../../../../shared/model/replica.ts';
import { findNodeByAddress, type PolledNode } from './find-node.ts';

/**
 * Returns the mode and the lag of a standby, from `followers` in the status line of its source. Returns no field if the
 * source does not respond, or does not list the standby exactly once. The lag is never calculated from the `index` of
 * two nodes, because they are polled at different times.
 */
export function readFollowerStream(
  node: string,
  sourceNode: string | null,
  polledNodes: readonly PolledNode[],
): Pick<ReplicaSync, 'lag' | 'mode' | 'synchronous'> {
  const followers = polledNodes.find(({ name, answers }) => name === sourceNode && answers)?.report?.followers ?? [];
  const [stream, secondStream] = followers.filter(({ address }) => findNodeByAddress(address, polledNodes) === node);
  if (stream === undefined || secondStream !== undefined) return {};
  const { lagBytes, mode, synchronous } = stream;
  return {
    lag: lagBytes === undefined ? null : { bytes: lagBytes, seconds: null },
    ...(mode === undefined ? {} : { mode }),
    ...(synchronous === true ? { synchronous } : {}),
  };
}
