import type { LabNodes } from '../../../../core/observers/lab-nodes.ts';
import { findNodeAddress } from '../../../../engines/nodes/addresses.ts';

/**
 * Replaces the name of a node or its container in a remote, as in `tcp:node-1:6641`, with its address on the management
 * network. Every engine resolves these names in a lab. Any other remote is returned unchanged.
 */
export const resolveNodeName = (nodes: LabNodes, remote: string): string =>
  remote.replace(/(?<=^(?:tcp|ssl):)[a-z][^:]*/, (host) => {
    const node = nodes.findByName(host) ?? nodes.all.find(({ name }) => name === host);
    return findNodeAddress(node, 'mgmt') ?? host;
  });
