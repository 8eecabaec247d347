import { getRowTitle, type SwitchPort } from '../../../../shared/network/network.ts';
import { isIpv6 } from '../../../lib/ip.ts';
import { emptyHopFields, type HopDraft } from './draft.ts';
import type { PortsByName } from './endpoints.ts';
import type { TraceProbe } from './probe.ts';

/**
 * Builds the first hop of a traced packet: the port or router that sends it.
 * @param ignoresLabState judges by OVN's configuration alone, as if every port were bound to a running node
 */
export function buildSenderHop(ports: PortsByName, packet: TraceProbe, ignoresLabState: boolean): HopDraft {
  const { protocol, source, destination } = packet;
  const senderPort = packet.sender.port;
  const destinationWithPort = isIpv6(destination) ? `[${destination}]:${packet.port}` : `${destination}:${packet.port}`;
  const textByProtocol = {
    icmp: `Pings ${destination}`,
    tcp: `Opens a connection to ${destinationWithPort}`,
    udp: `Sends UDP to ${destinationWithPort}`,
  };
  const text = packet.isReply ? `Answers to ${destination}` : textByProtocol[protocol];
  // A router sends packets of its own, such as the reply to a ping. The sender is then the switch port that leads to
  // the router (its `peer`), but the hop shows the router.
  const peerRouterPort = ports.get(senderPort.peer ?? '');
  if (peerRouterPort !== undefined)
    return {
      ...emptyHopFields,
      kind: peerRouterPort.kind,
      id: peerRouterPort.owner.id,
      name: getRowTitle(peerRouterPort.owner),
      text,
      stopsPacket: false,
    };
  // The source address is mentioned if it is not the port's own, or if the packet comes from outside OVN, through a
  // localnet port.
  let sourceSuffix = '';
  if (senderPort.type === 'localnet') sourceSuffix = ` from ${source}, outside`;
  else if (!senderPort.ips.includes(source)) sourceSuffix = ` from ${source}`;
  return buildPortHop(senderPort, `${text}${sourceSuffix}`, ignoresLabState);
}

/**
 * Builds the last hop of a traced packet, as if it got that far: the port that receives it.
 * @param ignoresLabState see {@link buildSenderHop}
 */
export function buildReceiverHop(port: SwitchPort, { isReply }: TraceProbe, ignoresLabState: boolean): HopDraft {
  const physicalNetwork = port.options['network_name'] ?? '';
  const text =
    port.type === 'localnet'
      ? `Leaves OVN to the network ${physicalNetwork}`
      : `Receives the ${isReply ? 'answer' : 'packet'}`;
  return buildPortHop(port, text, ignoresLabState);
}

/**
 * Builds the hop of a switch port. If the port does not work, the hop stops the packet, and the reason replaces `text`.
 */
function buildPortHop(port: SwitchPort, text: string, ignoresLabState: boolean): HopDraft {
  const { id, state, boundTo } = port;
  const name = getRowTitle(port);
  // A `localport` exists on every chassis and is bound to none, so OVN has no state for it. It may or may not work.
  if (port.type === 'localport' && state === null && !ignoresLabState) {
    const unknownText = `${name} is a local port. OVN does not say which nodes have an interface for it`;
    return { ...emptyHopFields, kind: 'port', id, name, text: unknownText, stopsPacket: 'maybe' };
  }
  const faultByState = {
    unbound: `${name} is not bound to any node`,
    disabled: `${name} is disabled`,
    down: `${name} is bound, but not up`,
    'node-down': `${name} is on ${boundTo?.node}, which does not run`,
    unknown: `It is unknown whether ${name} is up, because the Southbound does not respond`,
  };
  // `disabled` always counts, because it is part of the configuration. The other states depend on the running lab.
  const isStateIgnored = ignoresLabState && state !== 'disabled';
  const fault = state === null || state === 'up' || isStateIgnored ? null : faultByState[state];
  let stops: HopDraft['stopsPacket'] = false;
  if (fault !== null) stops = state === 'unknown' ? 'maybe' : true;
  return {
    ...emptyHopFields,
    kind: 'port',
    id,
    name,
    node: boundTo?.node ?? null,
    text: fault ?? text,
    stopsPacket: stops,
  };
}
