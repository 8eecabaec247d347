import { portsByName, type OwnedPort } from '../../../../shared/network/graph.ts';
import { titleOf, type LogicalNetwork } from '../../../../shared/network/network.ts';
import type { Hop } from '../../../../shared/network/trace.ts';
import { contains, endpointOf } from '../../../lib/ip.ts';
import type { Ports } from './ends.ts';
import { groupMac, nextHop, type Packet, type Probe } from './probe.ts';
import { natSource, type Translation } from './simulate.ts';
import type { Passage } from './trace-output.ts';

/*
 * The way back. ovn-trace has no connection tracker: it takes our word that a packet belongs to a connection, and does
 * not undo NAT. What the tracker would know comes from the way there.
 */

/** The way of a packet that was delivered. */
export interface WayThere {
  readonly probe: Probe;
  readonly passages: readonly Passage[];
  readonly hops: readonly Hop[];
}

/** The packet with which the receiver answers. Null if nobody answers to the sender alone. */
export function answerTo(network: LogicalNetwork, { probe, passages, hops }: WayThere): Probe | null {
  const ports = portsByName(network);
  const last = hops.at(-1);
  // A router's own answer begins where it enters the switch before it.
  const from = ports.get(hops.findLast(({ kind }) => kind === 'switch')?.outPort ?? '');
  const router = last?.kind === 'router' ? ports.get(last.inPort ?? '') : undefined;
  if (from?.kind !== 'switch' || from.port === probe.from.port) return null;
  if (groupMac(probe.from.owner, probe.destination) !== null || (from.port.peer !== null && router === undefined))
    return null;
  const arrived = passages.reduce<Packet>((packet, passage) => after(packet, passage, from), probe);
  const back = ports.get(ports.get(hops.findLast(({ kind }) => kind === 'switch')?.inPort ?? '')?.port.peer ?? '');
  return answerFrom(network, from, { probe, arrived }, router === undefined ? null : (back?.port.mac ?? null));
}

/** The answer of a workload if nothing translates the packet. Null if the packet is for no workload. */
export const likelyAnswer = (network: LogicalNetwork, probe: Probe): Probe | null =>
  probe.to?.kind === 'switch' ? answerFrom(network, probe.to, { probe, arrived: probe }, null) : null;

/** @param nextMac where a router sends its own answer */
function answerFrom(
  network: LogicalNetwork,
  from: Probe['from'],
  { probe, arrived }: { readonly probe: Probe; readonly arrived: Packet },
  nextMac: string | null,
): Probe {
  const ports = portsByName(network);
  const answer = {
    protocol: probe.protocol,
    sourceMac:
      ports.get(from.port.peer ?? '')?.port.mac ?? from.port.mac ?? ('mac' in probe.next ? probe.next.mac : ''),
    source: arrived.destination,
    sourcePort: arrived.port ?? 0,
    destination: arrived.source,
    port: probe.protocol === 'icmp' ? null : arrived.sourcePort,
    isAnswer: true,
  } as const;
  const isNeighbour = from.owner === probe.from.owner && answer.destination === probe.source;
  const mac = isNeighbour ? probe.sourceMac : nextMac;
  const next = mac === null ? nextHop(network, ports, from, answer) : { mac };
  return { ...answer, from, to: { kind: 'switch', ...probe.from }, next };
}

/** A packet as it leaves a switch or router. @param receiver shows which backend ovn-trace has picked */
function after(packet: Packet, { flows }: Passage, receiver: OwnedPort): Packet {
  const all = (action: RegExp) => flows.flatMap(({ actions }) => action.exec(actions)?.[1] ?? []);
  const backends =
    all(/^ct_lb\w*\(backends=([^;)]+)/m)
      .at(-1)
      ?.split(',')
      .map(endpointOf) ?? [];
  const ips = receiver.kind === 'switch' ? receiver.port.ips : [];
  const backend = backends.find(({ address }) => ips.some((ip) => contains(ip, address))) ?? backends[0];
  const dnat = all(/^(?:ct_dnat\w*\(|ip[46]\.dst = )([\da-f.:]+)[,);]/m).at(-1);
  return {
    ...packet,
    source: natSource(flows) ?? all(/^ip[46]\.src = ([\da-f.:]+);/m).at(-1) ?? packet.source,
    destination: backend?.address ?? dnat ?? packet.destination,
    port: backend?.port ?? packet.port,
  };
}

/**
 * For `simulate`: each router that has changed the source on the way there gives the answer its first destination back.
 */
export function undoingNat(network: LogicalNetwork, there: WayThere) {
  const ports = portsByName(network);
  const open: { readonly router: string; readonly inner: string; readonly outer: string }[] = [];
  for (const { inPort, flows } of there.passages) {
    const [outer, inner] = [natSource(flows), open.at(-1)?.outer ?? there.probe.source];
    if (outer !== undefined) open.push({ router: ports.get(inPort)?.owner.id ?? '', inner, outer });
  }
  return (packet: Packet, passages: readonly Passage[]): Translation | null => {
    const nat = open.pop();
    const at = passages.findIndex(({ inPort }) => ports.get(inPort)?.owner.id === nat?.router);
    const mac = ports.get(passages[at]?.inPort ?? '')?.port.mac;
    if (nat === undefined || mac === undefined || mac === null) return null;
    return {
      at,
      flows: [{ stage: 'lr_in_unsnat', priority: 0, match: '', actions: `ct_dnat(${nat.inner});` }],
      packet: { ...packet, destination: nat.inner },
      mac,
      note: 'ovn-trace does not undo NAT. Quorate goes on with the address that the sender has',
    };
  };
}

/** Why the flows alone do not decide about the answer in a switch or router. Null if they do. */
export function doubtsOf(network: LogicalNetwork, there: WayThere, back: readonly Passage[]) {
  const ports = portsByName(network);
  const matched = new Set(there.hops.flatMap((hop) => hop.matched));
  const untracked = network.acls.filter(({ id, action }) => action === 'allow-stateless' && matched.has(id));
  const translating = translators(ports, there.passages);
  return (passage: Passage): string | null => {
    const at = ports.get(passage.inPort);
    if (at?.kind !== 'switch') return null;
    const isTracked = passage.flows.some(({ match }) => / ct\.rpl|^ct\.rpl/.test(match));
    if (isTracked && untracked.some(({ id }) => at.owner.acls.includes(id)))
      return 'An ACL has let the packet pass without connection tracking, so its answer may count as new or invalid here';
    const before = back.slice(0, back.indexOf(passage)).map(({ inPort }) => ports.get(inPort)?.owner);
    const router = translating.find((one) => one.kind === 'router' && before.includes(one.owner));
    return router !== undefined && !isTracked && at.owner.acls.length > 0
      ? `Its ACLs see the source that ${titleOf(router.owner)} gives back to the answer, which ovn-trace does not know`
      : null;
  };
}

/** The switches and routers that have changed the destination with the help of the connection tracker. */
const translators = (ports: Ports, passages: readonly Passage[]): readonly OwnedPort[] =>
  passages
    .filter(({ flows }) => flows.some(({ actions }) => /^ct_(dnat\w*\([\da-f]|lb\w*\(backends)/m.test(actions)))
    .flatMap(({ inPort }) => ports.get(inPort) ?? []);

/**
 * The hops of an answer, which only counts if it passes all that have translated the packet: its sender expects it from
 * the address it asked.
 */
export function checkedForNat(network: LogicalNetwork, there: WayThere, hops: readonly Hop[]): readonly Hop[] {
  const missed = translators(portsByName(network), there.passages).find(
    ({ owner }) => !hops.some(({ id }) => id === owner.id),
  );
  const last = hops.at(-1);
  if (missed === undefined || last?.state !== 'passed') return hops;
  const text = `The answer has not passed ${titleOf(missed.owner)}, so it does not come from ${there.probe.destination}`;
  return hops.with(-1, { ...last, state: 'dropped', text });
}
