import * as v from 'valibot';
import { LabError } from '../../shared/errors.ts';
import { normaliseLinks } from '../../shared/links/change.ts';
import { listNetworkLinks, withNetworkLinks } from '../../shared/links/reach.ts';
import { linkInput, type LabLink } from '../../shared/model/link.ts';
import { withTimeout } from '../lib/with-timeout.ts';
import type { FoundResources } from './found-resources.ts';
import { labelKeys, parseAddressLabel } from './labels.ts';
import type { AttachedProcess } from './node-access.ts';
import type { EngineAbility, SidecarSpec } from './specs.ts';

/**
 * The `SidecarSpec.purpose` of the sidecars that inject link faults (loss, delay, rate limits) between nodes. They run
 * `resources/images/net/root/usr/local/bin/quorate-links`, whose command line and handshake this module implements.
 */
export const linkSidecarPurpose = 'links';

/** How long `quorate-links` has to report that its faults are in effect. */
const readyTimeoutMs = 30_000;

/** The properties of a link fault that decide how it is applied. */
type FaultKind = Pick<LabLink, 'delayMs' | 'network'> & { readonly rateKbit?: number | undefined };

/**
 * Checks whether a fault is applied on the sending node rather than the receiving one. Frames can only be delayed or
 * throttled at the sender, and the tunnels of a userspace datapath bypass all firewall rules at the receiver.
 */
const isAppliedAtSender = ({ delayMs, rateKbit, network }: FaultKind): boolean =>
  delayMs > 0 || rateKbit !== undefined || network === 'underlay';

/** Lists what an engine must support to apply these faults. */
export const listLinkAbilities = (faults: readonly FaultKind[]): readonly EngineAbility[] =>
  faults.map((fault) => (isAppliedAtSender(fault) ? 'delay' : 'drop'));

/** Returns the name of the node whose sidecar applies a fault. */
export const getNodeApplyingFault = (fault: LabLink): string => (isAppliedAtSender(fault) ? fault.from : fault.to);

const storedLinksSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.array(v.object({ ...linkInput.entries, network: v.string(), until: v.optional(v.number()) })),
);

/** Parses the link faults that an engine stores as JSON. Returns null if the text is missing or malformed. */
export function parseStoredLinks(text: string | undefined): readonly LabLink[] | null {
  const faults = v.safeParse(storedLinksSchema, text);
  return faults.success ? (faults.output as LabLink[]) : null;
}

/** Returns the faults that have not expired. */
export const filterUnexpiredLinks = (faults: readonly LabLink[], now = Date.now()): readonly LabLink[] =>
  faults.filter(({ until: expiresAt = Infinity }) => expiresAt > now);

/**
 * Builds the `quorate-links` command for the faults of one node, and lists the capabilities that its sidecar needs.
 * @throws LabError 'input/invalid' if a peer has no address
 */
export function buildLinkProgram(
  faults: readonly LabLink[],
  lab: Pick<FoundResources, 'nodes' | 'networks'>,
): Pick<SidecarSpec, 'command' | 'needs'> {
  // A fault names its network by role, e.g. `mgmt`.
  const getPeerAddress = (name: string, role: string) => {
    const peer = lab.nodes.find((candidate) => candidate.node === name);
    const network = lab.networks.find(({ labels }) => labels[labelKeys.role] === role);
    const address = peer === undefined ? undefined : parseAddressLabel(peer.labels)[network?.name ?? ''];
    if (address !== undefined) return address;
    throw new LabError('input/invalid', `${name} has no address in the network ${role}.`, { field: 'network' });
  };
  // One argument for each fault, e.g. `to=172.28.0.12,delay=100`. Values that are absent or 0 are left out.
  const faultArguments = faults.map((fault) => {
    const { from, to, network, loss, delayMs: delay, jitterMs: jitter, rateKbit: rate, port, until } = fault;
    const peerOption = isAppliedAtSender(fault)
      ? `to=${getPeerAddress(to, network)}`
      : `from=${getPeerAddress(from, network)}`;
    const nonZeroOptions = Object.entries({ loss, delay, jitter, rate, port, until }).filter(
      ([, value = 0]) => value !== 0,
    );
    return [peerOption, ...nonZeroOptions.map(([name, value]) => `${name}=${value}`)].join(',');
  });
  return {
    command: ['quorate-links', ...faultArguments],
    // Only faults at the sender need a tun device.
    needs: ['net-admin', 'net-raw', ...(faults.some(isAppliedAtSender) ? (['tun'] as const) : [])],
  };
}

/**
 * Waits until `quorate-links` prints `ready`, which means that its faults are in effect. Then sends the program the
 * current time in epoch milliseconds, because faults expire by this machine's clock, and the engine's clock may differ.
 * @throws LabError 'engine/refused' with the program's output
 */
export function waitForLinkProgram(program: AttachedProcess, node: string, faults: readonly LabLink[]): Promise<void> {
  let output = '';
  const fix = faults.some(isAppliedAtSender)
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
    program.onStderr(onOutput);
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
      .flatMap(({ links: faults }) => filterUnexpiredLinks(faults));
    const activeFaults = normaliseLinks(labFaults).filter(({ from, to }) => nodeNames.has(from) && nodeNames.has(to));
    return withNetworkLinks(network, listNetworkLinks(activeFaults, labels[labelKeys.role] ?? ''));
  });
}
