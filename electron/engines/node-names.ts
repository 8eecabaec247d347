import { nodeLimits } from '../../shared/model/request.ts';
import type { NodeSpec } from './specs.ts';

/**
 * The entries of `/etc/hosts` for engines without DNS. Docker resolves the names of a lab's other nodes. Here a node
 * knows all possible ones from the beginning: in the first network, the last byte of the address of `node-K` is 10 + K.
 */
export function hostsWithoutDns({ node, networks, hosts }: NodeSpec): Readonly<Record<string, string>> {
  const subnet = networks[0]?.address.replace(/\d+$/, '');
  if (subnet === undefined) return hosts ?? {};
  const all = Array.from(
    { length: nodeLimits.max },
    (_, index) => [`node-${index + 1}`, `${subnet}${11 + index}`] as const,
  );
  return { ...hosts, ...Object.fromEntries(all.filter(([name]) => name !== node)) };
}
