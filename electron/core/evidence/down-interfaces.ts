import * as v from 'valibot';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import { formatShellLine } from '../../../shared/text/shell-line.ts';
import { advise } from '../../../shared/verdict/remedy.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import { getLabelledAddresses } from '../../engines/nodes/addresses.ts';
import { tryParseJson } from '../../lib/state/state-file.ts';
import type { DownInterface, EvidencePart } from './evidence-source.ts';

const interfacesSchema = v.array(
  v.object({
    ifname: v.string(),
    flags: v.array(v.string()),
    link_netnsid: v.optional(v.number()),
    addr_info: v.optional(v.array(v.object({ local: v.optional(v.string()) })), []),
  }),
);

/**
 * Finds the interfaces that connect a node to its lab and were set down, in the output of `ip -json address` (iproute2
 * 6.1 and 6.15). Those are the ones with an address of the node, and the engine's `ethN`, whose address may have moved
 * to a bridge. Products keep other interfaces down as a matter of course. Unreadable output gives an empty list.
 * @param labAddresses the node's addresses in the networks of its lab
 */
export function parseDownInterfaces(output: string, labAddresses: readonly string[]): readonly DownInterface[] {
  const result = v.safeParse(interfacesSchema, tryParseJson(output));
  if (!result.success) return [];
  return result.output.flatMap(({ ifname: name, flags, link_netnsid: peerNamespace, addr_info: assigned }) => {
    const addresses = labAddresses.filter((address) => assigned.some(({ local }) => local === address));
    const isFromEngine = peerNamespace !== undefined && /^eth\d+$/.test(name);
    // `UP` is the administrative state. Setting an interface up does nothing for one that only lacks its carrier.
    return !flags.includes('UP') && (addresses.length > 0 || isFromEngine) ? [{ name, addresses }] : [];
  });
}

/** Reads which of a node's interfaces are down. A node that is not running, or that has no `ip`, has none. */
export async function readDownInterfaces(
  engine: NodeAccess,
  node: FoundNode,
  signal: AbortSignal,
): Promise<EvidencePart> {
  const { id, state, timeoutFactor = 1 } = node;
  if (state !== 'running') return {};
  const options = { timeoutMs: 4000 * timeoutFactor, signal, isPoll: true };
  const { stdout } = await engine.exec(id, ['ip', '-json', 'address'], options);
  return { downInterfaces: parseDownInterfaces(stdout, [...getLabelledAddresses(node).values()]) };
}

/** Builds the warning about an interface of a node that is down. */
export function buildInterfaceWarning(lab: LabView['name'], node: string, { name, addresses }: DownInterface): Warning {
  const effect = addresses.length === 0 ? '' : ` No other node can reach ${formatList(addresses, 'or')}.`;
  const command = formatShellLine(['ip', 'link', 'set', name, 'up']);
  return {
    code: 'interface/down',
    message: `The interface ${name} of ${node} is down.${effect}`,
    ...advise(lab, 'Bring it up', { do: 'type', node, command }),
    node,
    lostAddresses: addresses,
  };
}
