import { isDropping } from '../../../../shared/network/acl-order.ts';
import { indexPortsByName } from '../../../../shared/network/graph.ts';
import { getRowTitle, type Acl, type LogicalNetwork } from '../../../../shared/network/network.ts';
import { isIpv6 } from '../../../lib/ip.ts';
import { listPortIps, listConnectedRouterPorts } from './endpoints.ts';
import { formatAclTitle, explainTraversal } from './explain-traversal.ts';
import { getMulticastMac, type TraceProbe } from './probe.ts';
import type { OvnTrace } from './simulate.ts';
import { parseOvnTrace } from './trace-output.ts';

/** Whether an ACL could drop ARP. Most ACLs only match IP, and ruling them out saves a run of ovn-trace. */
function mayDropArp(acl: Acl): boolean {
  if (!isDropping(acl)) return false;
  const hasArpOrNegationOrAlternative = /\barp|!(?!=)|\|\|/.test(acl.match);
  const namesIpProtocol = /\b(ip[46]?|tcp|udp|sctp|icmp[46]?)\b/.test(acl.match);
  return hasArpOrNegationOrAlternative || !namesIpProtocol;
}

/**
 * Explains why a workload may never send its packet: an ACL drops its ARP request for the next hop. Returns null if
 * none does. OVN always allows neighbour discovery for IPv6.
 */
export async function explainBlockedArp(
  network: LogicalNetwork,
  probe: TraceProbe,
  ovnTrace: OvnTrace,
): Promise<string | null> {
  const { sender, nextHop, source, sourceMac, destination } = probe;
  const suspectAcls = network.acls.filter((acl) => mayDropArp(acl) && sender.owner.acls.includes(acl.id));
  // Only a workload (a port without a peer) that sends unicast IPv4 uses ARP.
  const needsArp = sender.port.peer === null && !isIpv6(source) && getMulticastMac(sender.owner, destination) === null;
  const hasNoNextHop = 'missingReason' in nextHop;
  if (suspectAcls.length === 0 || !needsArp || hasNoNextHop) return null;
  const nextHopRouterPort = listConnectedRouterPorts(indexPortsByName(network), sender.owner).find(
    ({ port }) => port.mac === nextHop.mac,
  );
  const nextHopIp = (nextHopRouterPort && listPortIps(nextHopRouterPort).find((ip) => !isIpv6(ip))) ?? destination;
  const arpRequest = [
    `inport==${JSON.stringify(sender.port.name)} && eth.src==${sourceMac} && eth.dst==ff:ff:ff:ff:ff:ff`,
    `arp.op==1 && arp.sha==${sourceMac} && arp.spa==${source} && arp.tpa==${nextHopIp}`,
  ];
  // A passage is the request's path through one switch or router, and the first is the sender's switch. If the request
  // leaves it by a port, nothing dropped it.
  const [passage] = parseOvnTrace((await ovnTrace(['--no-friendly-names', arpRequest.join(' && ')])).output);
  if (passage === undefined || passage.outputPorts.length > 0) return null;
  // The request was dropped, so it has no output port.
  const outPort = null;
  const getPortTitle = (portName: string) => portName;
  const { matched: matchedIds } = explainTraversal(
    network,
    { kind: 'switch', ...sender },
    passage,
    outPort,
    getPortTitle,
  );
  const acl = suspectAcls.find(({ id }) => matchedIds.includes(id));
  if (acl === undefined) return null;
  return `${formatAclTitle(acl)} drops ARP, so ${getRowTitle(sender.port)} only sends this while it still knows the MAC address of ${nextHopIp}`;
}
