import { getRowTitle, type SwitchPort } from '../../../../shared/network/network.ts';
import { isIpv6 } from '../../../lib/ip.ts';
import { emptyHopFields, type HopDraft } from './draft.ts';
import type { PortsByName } from './endpoints.ts';
import type { TraceProbe } from './probe.ts';

/** Builds the first hop of a traced packet: the port or router that sends it. */
export function buildSenderHop(ports: PortsByName, packet: TraceProbe, checksRulesOnly: boolean): HopDraft {
  const {
    sender: { port: senderPort },
    protocol,
    source,
    destination,
  } = packet;
  const destinationWithPort = isIpv6(destination) ? `[${destination}]:${packet.port}` : `${destination}:${packet.port}`;
  const textByProtocol = {
    icmp: `Pings ${destination}`,
    tcp: `Opens a connection to ${destinationWithPort}`,
    udp: `Sends UDP to ${destinationWithPort}`,
  };
  const text = packet.isReply ? `Answers to ${destination}` : textByProtocol[protocol];
  // If the sending switch port is connected to a router, the packet is that router's own.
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
  // The source address is mentioned if the packet comes from outside OVN, or if it is not the port's own.
  let sourceSuffix = '';
  if (senderPort.type === 'localnet') sourceSuffix = ` from ${source}, outside`;
  else if (!senderPort.ips.includes(source)) sourceSuffix = ` from ${source}`;
  return buildPortHop(senderPort, `${text}${sourceSuffix}`, checksRulesOnly);
}

/** Builds the last hop of a traced packet, as if it got that far: the port that receives it. */
export function buildReceiverHop(port: SwitchPort, { isReply }: TraceProbe, checksRulesOnly: boolean): HopDraft {
  const physicalNetwork = port.options['network_name'] ?? '';
  const text =
    port.type === 'localnet'
      ? `Leaves OVN to the network ${physicalNetwork}`
      : `Receives the ${isReply ? 'answer' : 'packet'}`;
  return buildPortHop(port, text, checksRulesOnly);
}

/**
 * Builds the hop of a switch port. If the port does not work, the hop stops the packet, and the reason replaces `text`.
 */
function buildPortHop(port: SwitchPort, text: string, checksRulesOnly: boolean): HopDraft {
  const { id, state, boundTo } = port;
  const name = getRowTitle(port);
  // A `localport` exists on every chassis, and is never bound to one, so it has no state.
  if (port.type === 'localport' && state === null && !checksRulesOnly) {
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
  // A port is disabled by the configured rules. The other states arise at run time.
  const isStateIgnored = checksRulesOnly && state !== 'disabled';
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
