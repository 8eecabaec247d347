import { isDropping } from '../../../../shared/network/acl-order.ts';
import { indexPortsByName } from '../../../../shared/network/graph.ts';
import { getRowTitle, type Acl, type LogicalNetwork } from '../../../../shared/network/network.ts';
import { isIpv6 } from '../../../lib/ip.ts';
import { listPortIps, listConnectedRouterPorts } from './endpoints.ts';
import { formatAclTitle, explainTraversal } from './explain-traversal.ts';
import { getMulticastMac, type TraceProbe } from './probe.ts';
import type { OvnTrace } from './simulate.ts';
import { parseOvnTrace } from './trace-output.ts';

/**
 * Whether an ACL could drop ARP, judged by the text of its match. A match that names an IP protocol cannot, unless it
 * also has `arp`, a negation (`!`) or an alternative (`||`). Ruling out such ACLs saves a run of ovn-trace.
 */
function mayDropArp(acl: Acl): boolean {
  if (!isDropping(acl)) return false;
  const hasArpOrNegationOrAlternative = /\barp|!(?!=)|\|\|/.test(acl.match);
  const namesIpProtocol = /\b(ip[46]?|tcp|udp|sctp|icmp[46]?)\b/.test(acl.match);
  return hasArpOrNegationOrAlternative || !namesIpProtocol;
}

/**
 * Explains why a workload may never send its packet: an ACL drops its ARP request for the next hop. If the sender's
 * switch has an ACL that could do so, it traces that request to see whether the ACL does. Returns null if none does.
 * IPv6 needs no such check, because OVN always allows neighbour discovery.
 */
export async function explainBlockedArp(
  network: LogicalNetwork,
  probe: TraceProbe,
  ovnTrace: OvnTrace,
): Promise<string | null> {
  const { sender, nextHop, source, sourceMac, destination } = probe;
  const senderSwitch = sender.owner;
  const suspectAcls = network.acls.filter((acl) => mayDropArp(acl) && senderSwitch.acls.includes(acl.id));
  // A port with a peer leads to a router or another switch. Only a workload that sends unicast IPv4 uses ARP.
  const isWorkload = sender.port.peer === null;
  const needsArp = isWorkload && !isIpv6(source) && getMulticastMac(senderSwitch, destination) === null;
  const hasNoNextHop = 'missingReason' in nextHop;
  if (suspectAcls.length === 0 || !needsArp || hasNoNextHop) return null;
  // The workload asks for its router's address if the next hop is a router, and otherwise for the destination's.
  const nextHopRouterPort = listConnectedRouterPorts(indexPortsByName(network), senderSwitch).find(
    ({ port }) => port.mac === nextHop.mac,
  );
  const nextHopIp = (nextHopRouterPort && listPortIps(nextHopRouterPort).find((ip) => !isIpv6(ip))) ?? destination;
  const arpRequest = [
    `inport==${JSON.stringify(sender.port.name)} && eth.src==${sourceMac} && eth.dst==ff:ff:ff:ff:ff:ff`,
    `arp.op==1 && arp.sha==${sourceMac} && arp.spa==${source} && arp.tpa==${nextHopIp}`,
  ];
  // A traversal is the request's path through one switch or router. The first is that of the sender's switch.
  const [traversal] = parseOvnTrace((await ovnTrace(['--no-friendly-names', arpRequest.join(' && ')])).output);
  const wasDropped = traversal !== undefined && traversal.outputPorts.length === 0;
  if (!wasDropped) return null;
  // Of the explanation, only `matched` is needed: the ids of the Northbound rows, such as ACLs, that the request
  // matched.
  const { matched } = explainTraversal(
    network,
    { kind: 'switch', ...sender },
    traversal,
    /* outPort */ null,
    /* getPortTitle */ (portName) => portName,
  );
  const acl = suspectAcls.find(({ id }) => matched.includes(id));
  if (acl === undefined) return null;
  return `${formatAclTitle(acl)} drops ARP, so ${getRowTitle(sender.port)} only sends this while it still knows the MAC address of ${nextHopIp}`;
}
