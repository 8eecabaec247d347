import type { TunnelView } from '../../../../shared/model/lab-network.ts';
import { indexPortsByName, portTitle, type OwnedPort } from '../../../../shared/network/graph.ts';
import { getRowTitle, type LogicalNetwork } from '../../../../shared/network/network.ts';
import type { TraceHop } from '../../../../shared/network/trace.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { findDisabledCause, findDisabledRouterBehind, getRoutingDecision, listUnparsedRules } from './causes.ts';
import {
  explainRemoteLoadBalancer,
  locateGatewayChassis,
  stopAtMissingMappings,
  stopAtBrokenTunnels,
} from './chassis.ts';
import { emptyHopFields, finaliseHops, type HopDraft } from './draft.ts';
import { buildReceiverHop, buildSenderHop } from './end-hops.ts';
import type { PortsByName } from './endpoints.ts';
import { isPingReply, needsMacResolution, isTtlExpired, explainPassage } from './explain-passage.ts';
import { findNextHopRouter } from './next-router.ts';
import { isDhcpRequest, getMulticastMac, type TraceProbe } from './probe.ts';
import type { DatapathTraversal, UnparsedFlow } from './trace-output.ts';

interface TraceCaveats {
  readonly unparsed?: readonly UnparsedFlow[];
  /** Explains why the flows of a passage may not be those of the real packet, or returns null. */
  readonly doubt?: (passage: DatapathTraversal) => string | null;
}

/**
 * Converts ovn-trace's passages (one per switch or router) into the hops that the user sees, and corrects them with the
 * lab's real state. ovn-trace only knows the logical flows: it delivers to unbound ports, and through dead gateways and
 * tunnels.
 * @param tunnels the state of the tunnels, or null to judge by the rules alone
 * @param passages empty if the workload would not find its next hop
 */
export function buildTraceHops(
  network: LogicalNetwork,
  tunnels: readonly TunnelView[] | null,
  probe: TraceProbe,
  passages: readonly DatapathTraversal[],
  { unparsed = [], doubt = () => null }: TraceCaveats = {},
): readonly TraceHop[] {
  const ports = indexPortsByName(network);
  const onlyRules = tunnels === null;
  const isForGroup = getMulticastMac(probe.from.owner, probe.destination) !== null;
  const finalise = (allDrafts: readonly HopDraft[]) =>
    finaliseHops(
      onlyRules ? allDrafts : stopAtMissingMappings(network, stopAtBrokenTunnels(network, tunnels, allDrafts)),
    );
  let drafts = [buildSenderHop(ports, probe, onlyRules)];
  if ('missing' in probe.next) {
    const { owner, port } = probe.from;
    drafts.push({
      ...emptyHopFields,
      kind: 'switch',
      id: owner.id,
      name: getRowTitle(owner),
      inPort: port.name,
      text: probe.next.missing,
      stops: true,
    });
  }
  let end: OwnedPort | null = null;
  for (const [index, passage] of passages.entries()) {
    // Each passage becomes one hop. Its text is overridden if the lab's state or a known gap of ovn-trace applies.
    const ingress = ports.get(passage.inPort);
    if (ingress === undefined) continue;
    const next = passages[index + 1];
    const destinationOutput = passage.outputs.find((name) => name === probe.to?.port.name);
    // A packet for a NAT address of the router itself enters it again without an output.
    const outPort =
      destinationOutput ?? passage.outputs.at(-1) ?? (next === undefined ? null : (passage.egress.at(-1) ?? null));
    const disabled =
      outPort === null && 'mac' in probe.next
        ? findDisabledCause(ports, passages.slice(0, index + 1), { mac: probe.next.mac, ip: probe.destination })
        : null;
    const rules = listUnparsedRules(network, ingress, unparsed);
    const currentNode = onlyRules ? null : (drafts.findLast(({ node }) => node !== null)?.node ?? null);
    const uncertainty = doubt(passage) ?? explainRemoteLoadBalancer(ingress, passage, currentNode);
    const { node, fault } = locateGatewayChassis(ingress, passage);
    const gatewayFault = onlyRules ? null : fault;
    const outside =
      disabled === null && gatewayFault === null && needsMacResolution(passage)
        ? continuePastRouter(network, ports, passage, probe, onlyRules)
        : null;
    drafts.push({
      ...buildPassageHop(network, ports, passage, ingress, outPort),
      node,
      ...(gatewayFault === null ? {} : { text: gatewayFault, stops: true }),
      ...(disabled === null ? {} : { text: `${portTitle(ports, disabled)} is disabled` }),
      ...(uncertainty === null ? {} : { text: uncertainty, stops: 'maybe' }),
      ...(rules.length === 0 ? {} : { unparsed: rules }),
      ...outside?.router,
    });
    if (isForGroup && outPort !== null)
      return finaliseHops([...drafts.slice(0, -1), ...buildFloodHop(ports, probe, passage, drafts)]);
    if (outside !== null && outside.rest.length > 0) return finalise([...drafts, ...outside.rest]);
    if (isTtlExpired(passage)) drafts = collapseLoop(drafts);
    end = ports.get(outPort ?? passage.egress.at(-1) ?? '') ?? null;
    if (destinationOutput !== undefined && end?.kind === 'switch' && end.port.peer === null) break;
  }
  const destination = end?.kind === 'switch' && end.port.peer === null ? end : probe.to;
  const last = drafts.at(-1);
  if (last?.stops === false && last.outPort !== null && end !== destination) {
    const router = findDisabledRouterBehind(ports, last.outPort);
    const text = router === null ? `${last.outPort} is not connected to anything` : `${router} is disabled`;
    drafts[drafts.length - 1] = { ...last, text, stops: true };
  }
  const isGuessed = 'mac' in probe.next && probe.next.isGuessed === true && !probe.isAnswer;
  if (isGuessed && !onlyRules && last?.stops === false) {
    const text = `No port has ${probe.destination}. The packet only goes on if a host that OVN does not know has that address`;
    drafts[drafts.length - 1] = { ...last, text, stops: 'maybe' };
  }
  if (destination?.kind === 'switch') drafts.push(buildReceiverHop(destination.port, probe, onlyRules));
  return finalise(drafts);
}

/** Builds the last hop of a broadcast: its switch, which floods it to many ports, or replies to it itself. */
function buildFloodHop(
  ports: PortsByName,
  probe: TraceProbe,
  { outputs }: DatapathTraversal,
  drafts: readonly HopDraft[],
): readonly HopDraft[] {
  const names = outputs.map((name) => portTitle(ports, name));
  const shownNames = names.length <= 4 ? names : [...names.slice(0, 3), `${names.length - 3} others`];
  const ending: Partial<HopDraft> = outputs.includes(probe.from.port.name)
    ? { text: 'OVN answers the packet itself' }
    : isDhcpRequest(probe)
      ? {
          text: `OVN gives no address, and floods it to ${formatList(shownNames)}. One of these would have to answer`,
          stops: 'maybe',
        }
      : { text: `Floods it to ${formatList(shownNames)}` };
  return drafts.slice(-1).map((draft) => ({ ...draft, ...ending, outPort: null }));
}

/**
 * Continues a trace that ovn-trace has ended where a router resolves a MAC address. Returns null if only ports of OVN
 * could reply, since the router would know their addresses. The rules allow the rest of the path if the next switch has
 * no ACLs, and the sender of a packet will reply to ARP for its own address.
 */
function continuePastRouter(
  network: LogicalNetwork,
  ports: PortsByName,
  passage: DatapathTraversal,
  probe: TraceProbe,
  onlyRules: boolean,
) {
  const { out = '', address } = getRoutingDecision(passage, probe.destination);
  const link = [...ports.values()].find(({ port }) => port.peer === out);
  const next = link?.kind === 'switch' ? link.owner : undefined;
  const isSender = probe.isAnswer === true && probe.to?.kind === 'switch' && probe.to.owner === next;
  const exitPort = next?.ports.find((one) => (isSender ? one === probe.to?.port : one.addresses.includes('unknown')));
  if (link === undefined || next === undefined || exitPort === undefined) return null;
  const arpText = `Routes it to ${portTitle(ports, out)}, and asks for the MAC address of ${address}`;
  const staysInside = findNextHopRouter(network, ports, passage, probe.destination) !== null;
  if (staysInside || next.acls.length > 0 || !(onlyRules || (isSender && address === probe.destination)))
    return {
      router: { text: `${arpText}. The packet only goes on if that host answers`, stops: 'maybe' } as const,
      rest: [],
    };
  const hop = {
    ...emptyHopFields,
    kind: 'switch',
    id: next.id,
    name: getRowTitle(next),
    inPort: link.port.name,
    outPort: exitPort.name,
  } as const;
  return {
    router: { text: arpText, outPort: out, stops: false },
    rest: [{ ...hop, text: 'Has no ACLs', stops: false }, buildReceiverHop(exitPort, probe, onlyRules)],
  };
}

/** Removes the repeated rounds of a routing loop, for a packet whose TTL has expired at the last hop. */
function collapseLoop(drafts: readonly HopDraft[]): HopDraft[] {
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

/** Builds the hop for one passage through a switch or router, from its flows alone. */
function buildPassageHop(
  network: LogicalNetwork,
  ports: PortsByName,
  passage: DatapathTraversal,
  ingress: OwnedPort,
  outPort: string | null,
): HopDraft {
  const { kind, owner } = ingress;
  const hop = {
    ...explainPassage(network, ingress, passage, outPort, (name) => portTitle(ports, name)),
    kind,
    id: owner.id,
    name: getRowTitle(owner),
    inPort: passage.inPort,
    outPort,
    node: null,
    stops: outPort === null,
  };
  return kind === 'router' && isPingReply(passage) ? { ...hop, text: 'Answers the ping', stops: false } : hop;
}
