import type { TunnelView } from '../../../../shared/model/lab.ts';
import { portsByName, type OwnedPort } from '../../../../shared/network/graph.ts';
import {
  titleOf,
  type ChassisPlace,
  type LogicalNetwork,
  type RouterPort,
  type SwitchPort,
} from '../../../../shared/network/network.ts';
import type { Hop } from '../../../../shared/network/trace.ts';
import { disabledCause, disabledRouterBehind, unparsedAt } from './causes.ts';
import { answersPing, expires, explainPassage } from './explain-passage.ts';
import { isIpv6 } from '../../../lib/ip.ts';
import type { Probe } from './probe.ts';
import type { Passage, Unparsed } from './trace-output.ts';

/** A hop as if the packet had come so far. `stops`: it ends here. */
type Draft = Omit<Hop, 'state'> & { readonly stops: boolean };

const plain = { node: null, inPort: null, outPort: null, stage: null, matched: [] } as const;

/**
 * The way of a packet. ovn-trace only knows the logical flows: it delivers to unbound ports, and through dead gateways and tunnels.
 * @param passages empty if the workload would not find its next hop
 */
export function hopsOf(
  network: LogicalNetwork,
  tunnels: readonly TunnelView[],
  probe: Probe,
  passages: readonly Passage[],
  unparsed: readonly Unparsed[] = [],
): readonly Hop[] {
  const ports = portsByName(network);
  let drafts = [sender(probe)];
  if ('missing' in probe.next) {
    const { owner, port } = probe.from;
    drafts.push({
      ...plain,
      kind: 'switch',
      id: owner.id,
      name: titleOf(owner),
      inPort: port.name,
      text: probe.next.missing,
      stops: true,
    });
  }
  let end: OwnedPort | null = null;
  for (const [index, passage] of passages.entries()) {
    const at = ports.get(passage.inPort);
    if (at === undefined) continue;
    const next = passages[index + 1];
    const wanted = passage.outputs.find((name) => name === probe.to?.port.name);
    // A packet for a NAT address of the router itself enters it again without an output.
    const leaves = wanted ?? passage.outputs.at(-1) ?? (next === undefined ? null : (passage.egress.at(-1) ?? null));
    const disabled =
      leaves === null && 'mac' in probe.next
        ? disabledCause(ports, passages.slice(0, index + 1), { mac: probe.next.mac, ip: probe.destination })
        : null;
    const rules = unparsedAt(network, at, unparsed);
    drafts.push({
      ...crossing(network, at, passage, leaves),
      ...(disabled === null ? {} : { text: `${disabled} is disabled` }),
      ...(rules.length === 0 ? {} : { unparsed: rules }),
    });
    if (expires(passage)) drafts = oneRound(drafts);
    end = ports.get(leaves ?? passage.egress.at(-1) ?? '') ?? null;
    if (wanted !== undefined && end?.kind === 'switch' && end.port.peer === null) break;
  }
  const destination = end?.kind === 'switch' && end.port.peer === null ? end : probe.to;
  const last = drafts.at(-1);
  if (last?.stops === false && last.outPort !== null && end !== destination) {
    const router = disabledRouterBehind(ports, last.outPort);
    const text = router === null ? `${last.outPort} is not connected to anything` : `${router} is disabled`;
    drafts[drafts.length - 1] = { ...last, text, stops: true };
  }
  if (destination?.kind === 'switch') drafts.push(receiver(destination.port));
  const hops = withTunnels(network, tunnels, drafts);
  const stop = hops.findIndex(({ stops }) => stops);
  return hops.map(({ stops, ...hop }, index) => {
    if (stop === -1 || index < stop) return { ...hop, state: 'passed' };
    if (index === stop) return { ...hop, state: 'dropped' };
    return { ...hop, state: 'unreached', text: hop.kind === 'port' && !stops ? 'Not reached' : hop.text };
  });
}

/** Leaves out the repeated rounds of a packet whose TTL has run out at the last hop. */
function oneRound(drafts: readonly Draft[]): Draft[] {
  const last = drafts.at(-1);
  if (last === undefined) return [];
  const visits = drafts.flatMap(({ inPort }, index) => (inPort === last.inPort ? index : []));
  if (visits.length === 1) return drafts.with(-1, { ...last, text: 'The TTL runs out' });
  const round = new Set(drafts.slice(visits.at(-2)).map(({ id }) => id));
  const routers = drafts.filter(({ id, kind }) => kind === 'router' && round.has(id));
  const names = [...new Map(routers.map(({ id, name }) => [id, name])).values()];
  const where = names.length === 1 ? `at ${last.name}` : `between ${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
  return [...drafts.slice(0, visits[1]), { ...last, text: `Loop ${where}, until the TTL runs out` }];
}

function sender({ from: { port }, protocol, destination, port: number }: Probe): Draft {
  const address = isIpv6(destination) ? `[${destination}]:${number}` : `${destination}:${number}`;
  const does = {
    icmp: `Pings ${destination}`,
    tcp: `Opens a connection to ${address}`,
    udp: `Sends UDP to ${address}`,
  };
  return portHop(port, does[protocol]);
}

function receiver(port: SwitchPort): Draft {
  const provider = port.options['network_name'] ?? '';
  return portHop(port, port.type === 'localnet' ? `Leaves OVN to the network ${provider}` : 'Receives the packet');
}

function portHop(port: SwitchPort, text: string): Draft {
  const { id, name, state, boundTo } = port;
  const faults = {
    unbound: `${name} is not bound to any node`,
    disabled: `${name} is disabled`,
    down: `${name} is bound, but not up`,
    'node-down': `${name} is on ${boundTo?.node}, which does not run`,
    unknown: `It is unknown whether ${name} is up, because the Southbound does not respond`,
  };
  const fault = state === null || state === 'up' ? null : faults[state];
  return { ...plain, kind: 'port', id, name, node: boundTo?.node ?? null, text: fault ?? text, stops: fault !== null };
}

function crossing(network: LogicalNetwork, at: OwnedPort, passage: Passage, leaves: string | null): Draft {
  const { kind, owner } = at;
  const hop = {
    ...explainPassage(network, at, passage, leaves),
    kind,
    id: owner.id,
    name: titleOf(owner),
    inPort: passage.inPort,
    outPort: leaves,
    node: null,
    stops: leaves === null,
  };
  if (at.kind === 'switch') return hop;
  const gateway = at.owner.ports.find(({ name }) => name === passage.gateway);
  const place: ChassisPlace | null = at.owner.pinnedTo ?? (gateway === undefined ? null : carrierOf(gateway));
  const located = { ...hop, node: place?.node ?? null };
  if (place === null && gateway !== undefined)
    return { ...located, text: `No chassis has claimed the gateway ${gateway.name}`, stops: true };
  if (place?.runs === false)
    return {
      ...located,
      text: `Its gateway chassis ${place.chassis} ${place.node === null ? 'does not exist' : 'does not run'}`,
      stops: true,
    };
  return answersPing(passage) ? { ...located, text: 'Answers the ping', stops: false } : located;
}

/** The nodes choose a gateway by BFD. The Southbound only records that, up to an election later if the failed node was its leader. */
function carrierOf({ activeOn, gateways }: RouterPort): ChassisPlace | null {
  const hasFailed =
    activeOn?.runs === false || gateways.some(({ chassis, bfd }) => chassis === activeOn?.chassis && bfd === 'down');
  return (hasFailed ? gateways.find(({ runs, bfd }) => runs && bfd === 'up') : undefined) ?? activeOn;
}

/** Stops the packet where it would change nodes through a tunnel that is down. A switch with a localnet port uses no tunnels. */
function withTunnels(
  network: LogicalNetwork,
  tunnels: readonly TunnelView[],
  drafts: readonly Draft[],
): readonly Draft[] {
  const bridged = new Set(
    network.switches.filter(({ ports }) => ports.some(({ type }) => type === 'localnet')).map(({ id }) => id),
  );
  let here: string | null = null;
  return drafts.map((draft) => {
    const [from, to] = [here, draft.node];
    here = bridged.has(draft.id) ? null : (to ?? here);
    if (from === null || to === null || from === to || draft.stops) return draft;
    const ends = [from, to];
    const isDown = tunnels.some((one) => one.state === 'down' && ends.includes(one.from) && ends.includes(one.to));
    return isDown ? { ...draft, text: `The tunnel between ${from} and ${to} is down`, stops: true } : draft;
  });
}
