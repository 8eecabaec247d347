import * as v from 'valibot';
import { LabError } from '../../shared/errors.ts';
import { normaliseLinks } from '../../shared/links/change.ts';
import { listNetworkLinks, withNetworkLinks } from '../../shared/links/reach.ts';
import { linkInput, type LabLink } from '../../shared/model/link.ts';
import { withTimeout } from '../lib/with-timeout.ts';
import type { FoundResources } from './found-resources.ts';
import { labelKeys, parseAddressLabel } from './labels.ts';
import type { AttachedProcess } from './node-access.ts';
import type { SidecarSpec } from './specs.ts';

/**
 * The `SidecarSpec.purpose` of the sidecars that inject link faults (loss, delay, rate limits) between nodes. They run
 * `resources/images/net/root/usr/local/bin/quorate-links`, whose command line and handshake this module implements.
 */
export const linksPurpose = 'links';

/** How long `quorate-links` has to report that its faults are in effect. */
const readyTimeoutMs = 30_000;

/**
 * Checks whether a fault is applied on the sending node rather than the receiving one. Frames can only be delayed or
 * throttled at the sender, and the tunnels of a userspace datapath bypass all firewall rules at the receiver.
 */
const isAtSender = ({ delayMs, rateKbit, network }: LabLink): boolean =>
  delayMs > 0 || rateKbit !== undefined || network === 'underlay';

/** Returns the name of the node whose sidecar applies a fault. */
export const getFaultHolder = (link: LabLink): string => (isAtSender(link) ? link.from : link.to);

const storedLinksSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.array(v.object({ ...linkInput.entries, network: v.string(), until: v.optional(v.number()) })),
);

/** Parses the link faults that an engine stores as JSON. Returns null if the text is missing or malformed. */
export function parseStoredLinks(text: string | undefined): readonly LabLink[] | null {
  const links = v.safeParse(storedLinksSchema, text);
  return links.success ? (links.output as LabLink[]) : null;
}

/** Returns the faults that have not expired. */
export const filterUnexpiredLinks = (links: readonly LabLink[], now = Date.now()): readonly LabLink[] =>
  links.filter(({ until = Infinity }) => until > now);

/**
 * Builds the `quorate-links` command for the faults of one node, and lists the capabilities that its sidecar needs.
 * @throws LabError 'input/invalid' if a peer has no address
 */
export function buildLinkProgram(
  links: readonly LabLink[],
  lab: Pick<FoundResources, 'nodes' | 'networks'>,
): Pick<SidecarSpec, 'command' | 'needs'> {
  // A link names its network by role, e.g. `mgmt`.
  const getPeerAddress = (name: string, role: string) => {
    const peer = lab.nodes.find((candidate) => candidate.node === name);
    const network = lab.networks.find(({ labels }) => labels[labelKeys.role] === role);
    const address = peer && parseAddressLabel(peer.labels)[network?.name ?? ''];
    if (address !== undefined) return address;
    throw new LabError('input/invalid', `${name} has no address in the network ${role}.`, { field: 'network' });
  };
  // One argument for each fault, e.g. `to=172.28.0.12,delay=100`. Values that are absent or 0 are left out.
  const faultArguments = links.map((link) => {
    const { from, to, network, loss, delayMs: delay, jitterMs: jitter, rateKbit: rate, port, until } = link;
    const peer = isAtSender(link) ? `to=${getPeerAddress(to, network)}` : `from=${getPeerAddress(from, network)}`;
    const values = Object.entries({ loss, delay, jitter, rate, port, until }).filter(([, value = 0]) => value !== 0);
    return [peer, ...values.map(([name, value]) => `${name}=${value}`)].join(',');
  });
  return {
    command: ['quorate-links', ...faultArguments],
    // Only faults at the sender need a tun device.
    needs: ['net-admin', 'net-raw', ...(links.some(isAtSender) ? (['tun'] as const) : [])],
  };
}

/**
 * Waits until `quorate-links` prints `ready`, which means that its faults are in effect. Then sends the program the
 * current time in epoch milliseconds, the unit of each fault's expiry (`until`).
 * @throws LabError 'engine/refused' with the program's output
 */
export function waitForLinkProgram(program: AttachedProcess, node: string, links: readonly LabLink[]): Promise<void> {
  let output = '';
  const fix = links.some(isAtSender)
    ? 'Delays, rates and faults of an underlay need Linux 5.16; cuts and loss in the management network need 5.13.'
    : 'Cuts and loss need Linux 5.13 with nftables.';
  const createError = (message: string, options = {}) =>
    new LabError('engine/refused', message, { detail: output.trim(), ...options });
  const ready = new Promise<void>((resolve, reject) => {
    const onOutput = (bytes: Uint8Array) => {
      output += Buffer.from(bytes).toString();
      if (!/^ready\n/m.test(output)) return;
      program.write(Buffer.from(`${Date.now()}\n`));
      resolve();
    };
    program.onData(onOutput);
    program.onError(onOutput);
    program.onEnd(() => reject(createError(`The faults of ${node} could not be applied.`, { fix })));
  });
  return withTimeout(ready, readyTimeoutMs, () =>
    createError(`The faults of ${node} did not begin within ${readyTimeoutMs / 1000} s.`),
  );
}

/**
 * Returns the networks with their link faults filled in. Expired faults and those of nodes that no longer exist are
 * left out.
 */
export function addLinksToNetworks(
  { networks, nodes }: Pick<FoundResources, 'networks' | 'nodes'>,
  storedFaults: readonly { readonly lab: string; readonly links: readonly LabLink[] }[],
): FoundResources['networks'] {
  if (storedFaults.length === 0) return networks;
  return networks.map((network) => {
    const { lab, labels } = network;
    const nodeNames = new Set(nodes.filter((node) => node.lab === lab).map(({ node }) => node));
    const labFaults = storedFaults
      .filter((stored) => stored.lab === lab)
      .flatMap(({ links }) => filterUnexpiredLinks(links));
    const activeFaults = normaliseLinks(labFaults).filter(({ from, to }) => nodeNames.has(from) && nodeNames.has(to));
    return withNetworkLinks(network, listNetworkLinks(activeFaults, labels[labelKeys.role] ?? ''));
  });
}
