import { LabError } from '../../../shared/errors.ts';
import { hasFormedCluster } from '../../core/recipes/by-hand.ts';
import { commandsStep } from '../../core/recipes/commands.ts';
import { getNodeAddresses, nodesStep } from '../../core/recipes/lab-objects.ts';
import type { JoinRequest, LabContext, RemovalRequest } from '../../core/recipes/lab.ts';
import { withoutAuxiliaryNodes } from '../../core/recipes/recipe-part.ts';
import { guided, joinOf } from '../../core/steps/guide.ts';
import type { Step } from '../../core/steps/step.ts';
import { labelKeys } from '../../engines/labels.ts';
import { isDatabaseLocked } from '../lxd/commands.ts';
import { choosePeerMember, listLxdMemberNodes } from '../lxd/deploy.ts';
import { buildNorthboundCommand, connectUplinkStep } from './network-steps.ts';
import { buildCloudNodeKind } from './nodes.ts';
import { incusPart, ovnPart } from './parts.ts';
import { northboundKey } from '../lxd/observe/cluster-config.ts';

/** Plans a new node: it becomes a chassis first, because Incus starts its OVN networks as a part of the join. */
export function planCloudAddition(lab: LabContext & JoinRequest): readonly Step[] {
  const { request, subnets, image, node } = lab;
  const kind = { ...buildCloudNodeKind(request, image), labels: { [labelKeys.isAddedLater]: 'yes' } };
  const start = nodesStep(request, [getNodeAddresses(node, subnets)], kind);
  const incus = incusPart.plan(lab, (recipe, own) => recipe.planAddMember(own));
  if (!hasFormedCluster(lab) && lab.byHand === undefined) return [start, ...incus.steps];
  const address = getNodeAddresses(node, subnets).addressByRole['mgmt'];
  const guide = {
    ...joinOf(node, 'northbound'),
    title: `Tell Incus about the Northbound on ${node}`,
    explanation: 'Incus only tries the servers in its list, so it needs the new one.',
    isDone: ({ config }: { readonly config?: Readonly<Record<string, string>> }) =>
      config?.[northboundKey]?.includes(`:${address}:`) === true,
  };
  const update = buildNorthboundCommand(lab, requirePeer(lab), [...listOtherMembers(lab), node].toSorted());
  return [
    start,
    ...ovnPart.plan(lab, (recipe, own) => recipe.planAddMember(own)).steps,
    connectUplinkStep([node], () => joinOf(node, 'provider')),
    ...incus.steps,
    commandsStep(`northbound:${node}`, guide.title, [guided(guide, [update])], {
      isTemporaryRefusal: isDatabaseLocked,
    }),
  ];
}

/**
 * Plans a removal. Incus comes first: its guard protects the node's instances, and a member that leaves takes its
 * chassis out of the gateways, for which it needs OVN.
 */
export function planCloudRemoval(lab: LabContext & RemovalRequest): readonly Step[] {
  const { node } = lab;
  if (!withoutAuxiliaryNodes(lab).resources.nodes.some((one) => one.node === node) && !node.startsWith('node-'))
    throw new LabError('input/invalid', `${node} is no member of the cluster.`, { field: 'node' });
  const parts = hasFormedCluster(lab) ? [incusPart, ovnPart] : [incusPart];
  const [incus, ovn] = parts.map((part) => part.plan(lab, (recipe, own) => recipe.planRemoveMember(own)));
  const forget = () =>
    commandsStep(
      `northbound:${node}`,
      `Take ${node} off Incus's list of Northbound servers`,
      [[buildNorthboundCommand(lab, requirePeer(lab), listOtherMembers(lab))]],
      { isTemporaryRefusal: isDatabaseLocked },
    );
  return [
    ...(incus?.steps ?? []),
    ...(ovn === undefined ? [] : [forget(), ...ovn.steps]),
    { kind: 'remove-nodes', id: `remove:${node}`, title: `Remove ${node}`, timeout: 60_000, nodes: [node] },
    ...(incus?.afterRemoval ?? []),
    ...(ovn?.afterRemoval ?? []),
  ];
}

const listOtherMembers = (lab: LabContext & { readonly node: string }): readonly string[] =>
  withoutAuxiliaryNodes(lab)
    .resources.nodes.map(({ node }) => node)
    .filter((node) => node !== lab.node)
    .toSorted();

function requirePeer(lab: LabContext & { readonly node: string }): string {
  const own = incusPart.narrow(lab);
  const peer = choosePeerMember(own, listLxdMemberNodes(own), lab.node);
  if (peer === null) throw new LabError('node/not-running', 'No other member is running.');
  return peer;
}
