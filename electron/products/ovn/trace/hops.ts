import type { TunnelView } from '../../../../shared/model/lab-network.ts';
import { portsByName, portTitle, type OwnedPort } from '../../../../shared/network/graph.ts';
import { titleOf, type LogicalNetwork } from '../../../../shared/network/network.ts';
import type { Hop } from '../../../../shared/network/trace.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import { disabledCause, disabledRouterBehind, routedTo, unparsedAt } from './causes.ts';
import { balancedElsewhere, placeOf, withMappings, withTunnels } from './chassis.ts';
import { plain, settled, type Draft } from './draft.ts';
import { receiver, sender } from './end-hops.ts';
import type { Ports } from './ends.ts';
import { answersPing, asksForMac, expires, explainPassage } from './explain-passage.ts';
import { answeringRouter } from './next-router.ts';
import { asksDhcp, groupMac, type Probe } from './probe.ts';
import type { Passage, Unparsed } from './trace-output.ts';

interface Known {
  readonly unparsed?: readonly Unparsed[];
  /** Why the flows of a passage may not be those of the real packet. */
  readonly doubt?: (passage: Passage) => string | null;
}

/**
 * The way of a packet. ovn-trace only knows the logical flows: it delivers to unbound ports, and through dead gateways
 * and tunnels.
 * @param tunnels null to ask only the rules
 * @param passages empty if the workload would not find its next hop
 */
export function hopsOf(
  network: LogicalNetwork,
  tunnels: readonly TunnelView[] | null,
  probe: Probe,
  passages: readonly Passage[],
  { unparsed = [], doubt = () => null }: Known = {},
): readonly Hop[] {
  const ports = portsByName(network);
  const onlyRules = tunnels === null;
  const isForGroup = groupMac(probe.from.owner, probe.destination) !== null;
  const ended = (all: readonly Draft[]) =>
    settled(onlyRules ? all : withMappings(network, withTunnels(network, tunnels, all)));
  let drafts = [sender(ports, probe, onlyRules)];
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
    const here = onlyRules ? null : (drafts.findLast(({ node }) => node !== null)?.node ?? null);
    const unsure = doubt(passage) ?? balancedElsewhere(at, passage, here);
    const { node, fault } = placeOf(at, passage);
    const down = onlyRules ? null : fault;
    const outside =
      disabled === null && down === null && asksForMac(passage)
        ? beyondRouter(network, ports, passage, probe, onlyRules)
        : null;
    drafts.push({
      ...crossing(network, ports, passage, at, leaves),
      node,
      ...(down === null ? {} : { text: down, stops: true }),
      ...(disabled === null ? {} : { text: `${portTitle(ports, disabled)} is disabled` }),
      ...(unsure === null ? {} : { text: unsure, stops: 'maybe' }),
      ...(rules.length === 0 ? {} : { unparsed: rules }),
      ...outside?.router,
    });
    if (isForGroup && leaves !== null)
      return settled([...drafts.slice(0, -1), ...flooded(ports, probe, passage, drafts)]);
    if (outside !== null && outside.rest.length > 0) return ended([...drafts, ...outside.rest]);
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
  const isGuessed = 'mac' in probe.next && probe.next.isGuessed === true && !probe.isAnswer;
  if (isGuessed && !onlyRules && last?.stops === false) {
    const text = `No port has ${probe.destination}. The packet only goes on if a host that OVN does not know has that address`;
    drafts[drafts.length - 1] = { ...last, text, stops: 'maybe' };
  }
  if (destination?.kind === 'switch') drafts.push(receiver(destination.port, probe, onlyRules));
  return ended(drafts);
}

/** The last hop of a broadcast: its switch, which gives it to many ports, or answers it itself. */
function flooded(ports: Ports, probe: Probe, { outputs }: Passage, drafts: readonly Draft[]): readonly Draft[] {
  const names = outputs.map((name) => portTitle(ports, name));
  const few = names.length <= 4 ? names : [...names.slice(0, 3), `${names.length - 3} others`];
  const ending: Partial<Draft> = outputs.includes(probe.from.port.name)
    ? { text: 'OVN answers the packet itself' }
    : asksDhcp(probe)
      ? {
          text: `OVN gives no address, and floods it to ${listed(few)}. One of these would have to answer`,
          stops: 'maybe',
        }
      : { text: `Floods it to ${listed(few)}` };
  return drafts.slice(-1).map((draft) => ({ ...draft, ...ending, outPort: null }));
}

/**
 * ovn-trace ends where a router asks for a MAC address. Null if only ports of OVN could answer, since it would know
 * theirs. The rules allow the rest of the way if the next switch has no ACLs, and the sender of a packet will answer
 * for its own address.
 */
function beyondRouter(network: LogicalNetwork, ports: Ports, passage: Passage, probe: Probe, onlyRules: boolean) {
  const { out = '', address } = routedTo(passage, probe.destination);
  const link = [...ports.values()].find(({ port }) => port.peer === out);
  const next = link?.kind === 'switch' ? link.owner : undefined;
  const isSender = probe.isAnswer === true && probe.to?.kind === 'switch' && probe.to.owner === next;
  const open = next?.ports.find((one) => (isSender ? one === probe.to?.port : one.addresses.includes('unknown')));
  if (link === undefined || next === undefined || open === undefined) return null;
  const asks = `Routes it to ${portTitle(ports, out)}, and asks for the MAC address of ${address}`;
  const staysInside = answeringRouter(network, ports, passage, probe.destination) !== null;
  if (staysInside || next.acls.length > 0 || !(onlyRules || (isSender && address === probe.destination)))
    return {
      router: { text: `${asks}. The packet only goes on if that host answers`, stops: 'maybe' } as const,
      rest: [],
    };
  const hop = {
    ...plain,
    kind: 'switch',
    id: next.id,
    name: titleOf(next),
    inPort: link.port.name,
    outPort: open.name,
  } as const;
  return {
    router: { text: asks, outPort: out, stops: false },
    rest: [{ ...hop, text: 'Has no ACLs', stops: false }, receiver(open, probe, onlyRules)],
  };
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

function crossing(
  network: LogicalNetwork,
  ports: Ports,
  passage: Passage,
  at: OwnedPort,
  leaves: string | null,
): Draft {
  const { kind, owner } = at;
  const hop = {
    ...explainPassage(network, at, passage, leaves, (name) => portTitle(ports, name)),
    kind,
    id: owner.id,
    name: titleOf(owner),
    inPort: passage.inPort,
    outPort: leaves,
    node: null,
    stops: leaves === null,
  };
  return kind === 'router' && answersPing(passage) ? { ...hop, text: 'Answers the ping', stops: false } : hop;
}
