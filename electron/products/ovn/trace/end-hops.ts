import { getRowTitle, type SwitchPort } from '../../../../shared/network/network.ts';
import { isIpv6 } from '../../../lib/ip.ts';
import { emptyHopFields, type HopDraft } from './draft.ts';
import type { PortsByName } from './endpoints.ts';
import type { TraceProbe } from './probe.ts';

/**
 * Builds the first hop of a traced packet: the port or router that sends it. The hop is a draft, whose `stops` says
 * whether the packet ends there (true, false or `maybe`).
 * @param probe the packet; `isAnswer` is set if it is a reply
 * @param onlyRules whether to judge by the rules alone, and ignore whether ports are up
 */
export function buildSenderHop(ports: PortsByName, probe: TraceProbe, onlyRules: boolean): HopDraft {
  const {
    from: { port },
    protocol,
    source,
    destination,
  } = probe;
  const address = isIpv6(destination) ? `[${destination}]:${probe.port}` : `${destination}:${probe.port}`;
  const textByProtocol = {
    icmp: `Pings ${destination}`,
    tcp: `Opens a connection to ${address}`,
    udp: `Sends UDP to ${address}`,
  };
  const text = probe.isAnswer ? `Answers to ${destination}` : textByProtocol[protocol];
  // If the sending switch port is connected to a router, the packet is that router's own.
  const router = ports.get(port.peer ?? '');
  if (router !== undefined)
    return {
      ...emptyHopFields,
      kind: router.kind,
      id: router.owner.id,
      name: getRowTitle(router.owner),
      text,
      stops: false,
    };
  // The source address is only mentioned if it is not the port's own.
  let sourceSuffix = '';
  if (port.type === 'localnet') sourceSuffix = ` from ${source}, outside`;
  else if (!port.ips.includes(source)) sourceSuffix = ` from ${source}`;
  return buildPortHop(port, `${text}${sourceSuffix}`, onlyRules);
}

/** Builds the last hop of a traced packet, as if it got that far: the port that receives it. */
export function buildReceiverHop(port: SwitchPort, { isAnswer }: TraceProbe, onlyRules: boolean): HopDraft {
  const physicalNetwork = port.options['network_name'] ?? '';
  const text =
    port.type === 'localnet'
      ? `Leaves OVN to the network ${physicalNetwork}`
      : `Receives the ${isAnswer ? 'answer' : 'packet'}`;
  return buildPortHop(port, text, onlyRules);
}

/**
 * Builds the hop of a switch port. If the port does not work, the hop stops the packet, and the reason replaces `text`.
 */
function buildPortHop(port: SwitchPort, text: string, onlyRules: boolean): HopDraft {
  const { id, state, boundTo } = port;
  const name = getRowTitle(port);
  // A `localport` exists on every chassis, and is never bound to one, so it has no state.
  if (port.type === 'localport' && state === null && !onlyRules) {
    const unknownText = `${name} is a local port. OVN does not say which nodes have an interface for it`;
    return { ...emptyHopFields, kind: 'port', id, name, text: unknownText, stops: 'maybe' };
  }
  const faultByState = {
    unbound: `${name} is not bound to any node`,
    disabled: `${name} is disabled`,
    down: `${name} is bound, but not up`,
    'node-down': `${name} is on ${boundTo?.node}, which does not run`,
    unknown: `It is unknown whether ${name} is up, because the Southbound does not respond`,
  };
  // Disabling a port is part of the rules, whereas the other states are not.
  const isStateIgnored = onlyRules && state !== 'disabled';
  const fault = state === null || state === 'up' || isStateIgnored ? null : faultByState[state];
  let stops: HopDraft['stops'] = false;
  if (fault !== null) stops = state === 'unknown' ? 'maybe' : true;
  return { ...emptyHopFields, kind: 'port', id, name, node: boundTo?.node ?? null, text: fault ?? text, stops };
}
