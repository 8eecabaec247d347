import * as v from 'valibot';
import { LabError } from '../../shared/errors.ts';
import { sortedLinks } from '../../shared/links/change.ts';
import { linksIn, networkWith } from '../../shared/links/reach.ts';
import { linkInput, type LabLink } from '../../shared/model/link.ts';
import { withTimeout } from '../lib/with-timeout.ts';
import type { Found } from './found.ts';
import { label, addressesIn } from './labels.ts';
import type { Attached } from './node-access.ts';
import type { SidecarSpec } from './specs.ts';

/** `SidecarSpec.purpose` of the sidecars that run `resources/images/net/root/usr/local/bin/quorate-links`. */
export const linksPurpose = 'links';

/** Milliseconds until the program has to say that its faults act. */
const readyTimeout = 30_000;

/**
 * Whether the sender applies a fault. Frames can only be held back there, and tunnels of a userspace datapath pass all
 * rules of a receiver. The receiver applies the other faults.
 */
const isAtSender = ({ delayMs, rateKbit, network }: LabLink): boolean =>
  delayMs > 0 || rateKbit !== undefined || network === 'underlay';

/** The node whose sidecar applies a fault. */
export const holderOf = (link: LabLink): string => (isAtSender(link) ? link.from : link.to);

const storedLinks = v.pipe(
  v.string(),
  v.parseJson(),
  v.array(v.object({ ...linkInput.entries, network: v.string(), until: v.optional(v.number()) })),
);

/** The faults that an engine keeps as JSON. Null if the text is something else. */
export function readStoredLinks(text: string | undefined): readonly LabLink[] | null {
  const links = v.safeParse(storedLinks, text);
  return links.success ? (links.output as LabLink[]) : null;
}

/** The faults that have not ended. */
export const lasting = (links: readonly LabLink[], now = Date.now()): readonly LabLink[] =>
  links.filter(({ until = Infinity }) => until > now);

/** What a sidecar runs for the faults of its node. @throws LabError 'input/invalid' if a peer has no address */
export function linkProgram(
  links: readonly LabLink[],
  lab: Pick<Found, 'nodes' | 'networks'>,
): Pick<SidecarSpec, 'command' | 'needs'> {
  const addressOf = (name: string, role: string) => {
    const peer = lab.nodes.find((one) => one.node === name);
    const network = lab.networks.find(({ labels }) => labels[label.role] === role);
    const address = peer && addressesIn(peer.labels)[network?.name ?? ''];
    if (address !== undefined) return address;
    throw new LabError('input/invalid', `${name} has no address in the network ${role}.`, { field: 'network' });
  };
  const faults = links.map((link) => {
    const { from, to, network, loss, delayMs: delay, jitterMs: jitter, rateKbit: rate, port, until } = link;
    const peer = isAtSender(link) ? `to=${addressOf(to, network)}` : `from=${addressOf(from, network)}`;
    const values = Object.entries({ loss, delay, jitter, rate, port, until }).filter(([, value = 0]) => value !== 0);
    return [peer, ...values.map(([name, value]) => `${name}=${value}`)].join(',');
  });
  return {
    command: ['quorate-links', ...faults],
    needs: ['net-admin', 'net-raw', ...(links.some(isAtSender) ? (['tun'] as const) : [])],
  };
}

/**
 * Waits until the faults act, and tells the program the time.
 * @throws LabError 'engine/refused' with its output
 */
export function untilReady(program: Attached, node: string, links: readonly LabLink[]): Promise<void> {
  let output = '';
  const fix = links.some(isAtSender)
    ? 'Delays, rates and faults of an underlay need Linux 5.16; cuts and loss in the management network need 5.13.'
    : 'Cuts and loss need Linux 5.13 with nftables.';
  const failure = (message: string, options = {}) =>
    new LabError('engine/refused', message, { detail: output.trim(), ...options });
  const ready = new Promise<void>((resolve, reject) => {
    const read = (bytes: Uint8Array) => {
      output += Buffer.from(bytes).toString();
      if (!/^ready\n/m.test(output)) return;
      program.write(Buffer.from(`${Date.now()}\n`));
      resolve();
    };
    program.onData(read);
    program.onError(read);
    program.onEnd(() => reject(failure(`The faults of ${node} could not be applied.`, { fix })));
  });
  return withTimeout(ready, readyTimeout, () =>
    failure(`The faults of ${node} did not begin within ${readyTimeout / 1000} s.`),
  );
}

/** The networks with those of their lab's faults that last, and whose nodes exist. */
export function withHeldLinks(
  { networks, nodes }: Pick<Found, 'networks' | 'nodes'>,
  held: readonly { readonly lab: string; readonly links: readonly LabLink[] }[],
): Found['networks'] {
  if (held.length === 0) return networks;
  return networks.map((network) => {
    const { lab, labels } = network;
    const names = new Set(nodes.filter((node) => node.lab === lab).map(({ node }) => node));
    const ofLab = held.filter((one) => one.lab === lab).flatMap(({ links }) => lasting(links));
    const between = sortedLinks(ofLab).filter(({ from, to }) => names.has(from) && names.has(to));
    return networkWith(network, linksIn(between, labels[label.role] ?? ''));
  });
}
