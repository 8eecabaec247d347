import { nodeLimits } from '../../shared/model/request.ts';
import type { NodeSpec } from './specs.ts';

/**
 * Builds the `/etc/hosts` entries of a node on an engine that, unlike Docker, has no DNS for the lab's node names. The
 * entries cover every node that the lab could ever have, so nodes added later resolve too: in the first network, the
 * last byte of the address of `node-K` is 10 + K.
 */
export function buildStaticHosts({ node, networks, hosts }: NodeSpec): Readonly<Record<string, string>> {
  // E.g. `172.28.0.` for the address `172.28.0.11`.
  const addressPrefix = networks[0]?.address.replace(/\d+$/, '');
  if (addressPrefix === undefined) return hosts ?? {};
  const possibleNodes = Array.from(
    { length: nodeLimits.max },
    (_, index) => [`node-${index + 1}`, `${addressPrefix}${11 + index}`] as const,
  );
  return { ...hosts, ...Object.fromEntries(possibleNodes.filter(([name]) => name !== node)) };
}
