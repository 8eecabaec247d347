import { isDropping, getAclStage } from '../../../../shared/network/acl-order.ts';
import type { OwnedPort } from '../../../../shared/network/graph.ts';
import { getRowTitle, type Acl, type LogicalNetwork, type LogicalRouter } from '../../../../shared/network/network.ts';
import { subnetContains, parseEndpoint, getSubnet } from '../../../lib/ip.ts';
import type { MatchedFlow, DatapathTraversal } from './trace-output.ts';

/** What a switch or router did with a traced packet. `text` has no full stop. */
export interface TraversalExplanation {
  readonly text: string;
  readonly stage: string | null;
  /** The ids of the Northbound rows that matched. */
  readonly matched: readonly string[];
}

/**
 * The explanation of one matched flow by the user's row that it stems from: an ACL, route, policy, NAT rule or load
 * balancer. `rowId` is null if the flow has no such row, as for a route that OVN adds by itself.
 */
interface Finding {
  readonly rowId: string | null;
  readonly stage: string;
  readonly text: string;
  readonly drops?: boolean;
}

/**
 * Explains a traversal, i.e. the flows that a packet matched in one switch or router, in terms of the user's Northbound
 * rows. A row is identified by the contents of its flow. The flow's `stage-hint` cannot be used for that: OVN merges
 * identical flows of several switches, and the hint then names only one of their ACLs.
 * @param ingress the port by which the packet entered
 * @param outPort the port by which the packet left; null if it was dropped
 * @param getPortTitle returns the display name of a port
 */
export function explainTraversal(
  network: LogicalNetwork,
  ingress: OwnedPort,
  traversal: DatapathTraversal,
  outPort: string | null,
  getPortTitle: (port: string) => string,
): TraversalExplanation {
  const findings = traversal.flows.flatMap((flow) => {
    const ruleFinding =
      ingress.kind === 'router'
        ? explainRouterFlow(ingress.owner, flow, getPortTitle)
        : explainAclFlow(network, ingress.owner.acls, flow);
    const finding = ruleFinding ?? explainBalancerFlow(network, ingress.owner.loadBalancers, flow);
    return finding === null ? [] : [finding];
  });
  const matchedRowIds = [...new Set(findings.flatMap(({ rowId }) => rowId ?? []))];
  const lastFlow = traversal.flows.at(-1);
  if (outPort === null) {
    const droppingFinding = findings.findLast(({ drops }) => drops === true);
    return {
      text: droppingFinding?.text ?? describeDrop(lastFlow),
      stage: droppingFinding?.stage ?? lastFlow?.stage ?? null,
      matched: matchedRowIds,
    };
  }
  const passingFindings = findings.filter(({ drops }) => drops !== true);
  if (passingFindings.length === 0) {
    const macLookupFlow = traversal.flows.findLast(({ stage }) => /l2_lkup|l2_unknown/.test(stage));
    return {
      text: `Forwards to ${getPortTitle(outPort)}`,
      stage: macLookupFlow?.stage ?? null,
      matched: matchedRowIds,
    };
  }
  return {
    text: [...new Set(passingFindings.map(({ text }) => text))].join('. '),
    stage: passingFindings.at(-1)?.stage ?? null,
    matched: matchedRowIds,
  };
}

/** Whether the traversal ends with a router replying to a ping. */
export const isPingReply = ({ flows }: DatapathTraversal): boolean =>
  /^icmp(4\.type = 0|6\.type = 129);$/m.test(flows.at(-1)?.actions ?? '');

/** Whether the traversal ends because a router first has to resolve the MAC address of the next hop. */
export const needsMacResolution = ({ flows }: DatapathTraversal): boolean =>
  flows.at(-1)?.stage === 'lr_in_arp_request';

/** Whether the traversal ends because the packet's TTL has expired. */
export const isTtlExpired = ({ flows }: DatapathTraversal): boolean =>
  flows.at(-1)?.match.includes('ip.ttl == {0, 1}') === true;

/**
 * Whether the match of a flow stems from this rule. ovn-northd may put conditions of its own before the rule's match.
 */
export const hasRuleMatch = (match: string, rule: Pick<Acl, 'match'>): boolean =>
  match === rule.match || match.endsWith(`(${rule.match})`);

/** Formats the display name of an ACL, e.g. `ACL db-default` or `ACL 900 (udp)`. */
export const formatAclTitle = ({ name, priority, match }: Acl): string =>
  `ACL ${name === '' ? `${priority} (${match})` : name}`;

/**
 * Finds the ACL behind a flow. The flow's priority is the ACL's priority plus 1000 (ovn-northd(8), "Ingress Table:
 * from-lport ACL evaluation").
 */
function explainAclFlow(
  network: LogicalNetwork,
  switchAclIds: readonly string[],
  { stage, priority, match }: MatchedFlow,
): Finding | null {
  // The stage is e.g. `ls_in_acl_eval`, `ls_in_acl_after_lb_eval` or `ls_out_acl`.
  const [, direction, afterLb] = /^ls_(in|out)_acl(_after_lb)?(?:_eval)?$/.exec(stage) ?? [];
  if (direction === undefined) return null;
  // As `getAclStage` numbers them: 0 on ingress, 1 on ingress after load balancing, 2 on egress.
  const ingressStage = afterLb === undefined ? 0 : 1;
  const aclStage = direction === 'out' ? 2 : ingressStage;
  const matchesFlow = (acl: Acl) =>
    getAclStage(acl) === aclStage &&
    acl.priority + 1000 === priority &&
    hasRuleMatch(match, acl) &&
    switchAclIds.includes(acl.id);
  const acl = network.acls.find(matchesFlow);
  if (acl === undefined) return null;
  const effect = { drop: 'drops the packet', reject: 'rejects the packet', pass: 'passes it to the next tier' }[
    acl.action
  ];
  return {
    rowId: acl.id,
    stage,
    text: `${formatAclTitle(acl)} ${effect ?? 'allows the packet'}`,
    drops: isDropping(acl),
  };
}

/** Finds the route, policy or NAT rule of a router behind a flow. */
function explainRouterFlow(
  router: LogicalRouter,
  flow: MatchedFlow,
  getPortTitle: (port: string) => string,
): Finding | null {
  return explainRoute(router, flow, getPortTitle) ?? explainPolicy(router, flow) ?? explainNatRule(router, flow);
}

const hasDropAction = (actions: string): boolean => /^drop;$/m.test(actions);

/** Finds the route behind a flow. Such a flow matches e.g. `ip4.dst == 10.0.0.0/24`, and sets `outport = "lrp0";`. */
function explainRoute(
  router: LogicalRouter,
  { stage, match, actions }: MatchedFlow,
  getPortTitle: (port: string) => string,
): Finding | null {
  const [, prefix] = /ip[46]\.(?:dst|src) == ([\da-f.:]+\/\d+)/.exec(match) ?? [];
  if (stage !== 'lr_in_ip_routing' || prefix === undefined) return null;
  // A route's prefix without a length stands for a single address.
  const toSubnet = (routePrefix: string) =>
    getSubnet(routePrefix) ?? `${routePrefix}/${routePrefix.includes(':') ? 128 : 32}`;
  const route = router.routes.find((one) => toSubnet(one.prefix) === getSubnet(prefix));
  const [, port] = /^outport = "(.*)";$/m.exec(actions) ?? [];
  const via = route?.kind === 'static' && route.nextHop !== null && port !== undefined ? ` via ${route.nextHop}` : '';
  const drops = hasDropAction(actions);
  const text = drops
    ? `The route for ${prefix} discards the packet`
    : `Routes ${prefix} to ${port === undefined ? 'one of several next hops' : getPortTitle(port)}${via}`;
  return { rowId: route?.id ?? null, stage, text, drops };
}

/** Finds the routing policy behind a flow. Such a flow has the policy's own priority and match. */
function explainPolicy(router: LogicalRouter, { stage, priority, match, actions }: MatchedFlow): Finding | null {
  if (stage !== 'lr_in_policy') return null;
  const policy = router.policies.find((one) => one.priority === priority && one.match === match);
  if (policy === undefined) return null;
  const drops = hasDropAction(actions);
  let effect = 'allows the packet';
  if (drops) effect = 'drops the packet';
  else if (policy.action === 'reroute') effect = `sends it to ${policy.nextHops.join(' or ')}`;
  return { rowId: policy.id, stage, text: `Policy ${priority} (${match}) ${effect}`, drops };
}

/**
 * Finds the NAT rule behind a flow. The flow matches one side of the rule, and its action names the other:
 * - SNAT matches the rule's `logicalIp` as the source, and changes it to `externalIp`, e.g. `ct_snat(172.16.0.1);`.
 * - DNAT matches `externalIp` as the destination, and changes it to `logicalIp`, e.g. `ct_dnat_in_czone(10.0.0.5);`.
 */
function explainNatRule(router: LogicalRouter, { stage, match, actions }: MatchedFlow): Finding | null {
  const [, natKind, translatedAddress] = /^ct_([sd]nat)(?:_in_czone)?\(([\da-f.:]+)[,)]/m.exec(actions) ?? [];
  if (translatedAddress === undefined) return null;
  // A rule's address may have a prefix length. Without one, `subnetContains` tests whether the addresses are equal.
  const isTranslatedTo = (ruleAddress: string) => subnetContains(ruleAddress, translatedAddress);
  const rule = router.nat.find(({ externalIp, logicalIp }) =>
    natKind === 'snat'
      ? isTranslatedTo(externalIp) && match.includes(`.src == ${logicalIp} `)
      : isTranslatedTo(logicalIp) && match.includes(`.dst == ${externalIp}`),
  );
  return {
    rowId: rule?.id ?? null,
    stage,
    text: `NAT changes the ${natKind === 'snat' ? 'source' : 'destination'} to ${translatedAddress}`,
  };
}

/** Finds the load balancer behind a flow. A virtual address with a port is preferred over one without. */
function explainBalancerFlow(
  network: LogicalNetwork,
  attachedBalancerIds: readonly string[],
  { stage, match, actions }: MatchedFlow,
): Finding | null {
  if (stage !== 'ls_in_lb' && stage !== 'lr_in_dnat') return null;
  // The match names the virtual address and port, e.g. `ct.new && ip4.dst == 10.0.0.100 && tcp.dst == 80`.
  const tokens = match.split(/[\s()]+/);
  const candidates = network.loadBalancers
    .filter(({ id }) => attachedBalancerIds.includes(id))
    .flatMap((balancer) =>
      balancer.vips.map((one) => ({ balancer, backends: one.backends, ...parseEndpoint(one.vip) })),
    )
    .filter(
      ({ balancer, address, port }) =>
        tokens.includes(address) &&
        (port === null || (tokens.includes(String(port)) && match.includes(balancer.protocol))),
    );
  const [mostSpecific] = candidates.toSorted((a, b) => (b.port ?? 0) - (a.port ?? 0));
  if (mostSpecific === undefined) return null;
  const { balancer, backends } = mostSpecific;
  const drops = !actions.includes('backends=');
  const choice = backends.length === 1 ? `sends it to ${backends[0]}` : `picks one of its ${backends.length} backends`;
  const effect = drops ? 'has no backend' : choice;
  return { rowId: balancer.id, stage, text: `Load balancer ${getRowTitle(balancer)} ${effect}`, drops };
}

/** The reason for a drop, by the pipeline stage of the last flow (ovn-northd(8)). */
const dropReasonsByStage: readonly (readonly [RegExp, string])[] = [
  [/^lr_in_ip_routing/, 'No route to the destination'],
  [/^lr_in_arp_request$/, 'The router does not know the MAC address of the next hop yet, and asks for it'],
  [/^lr_in_(ip_input|unsnat)$/, 'The router itself does not accept this packet'],
  [/^lr_in_admission$/, 'The router does not accept packets on this port'],
  [/_acl/, 'No ACL allows the packet'],
  [/_port_sec$/, 'Port security drops the packet'],
  [/_l2_(lkup|unknown)$/, 'No enabled port has the MAC address of the next hop'],
];

const describeDrop = (flow: MatchedFlow | undefined) =>
  dropReasonsByStage.find(([stage]) => stage.test(flow?.stage ?? ''))?.[1] ?? 'The packet goes no further';
