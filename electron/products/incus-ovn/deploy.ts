import { omitKeys } from '../../../shared/omit-keys.ts';
import { shouldFormCluster } from '../../core/recipes/by-hand.ts';
import {
  getNodeAddresses,
  imageAndNetworkSteps,
  listNodesToDeploy,
  nodesStep,
} from '../../core/recipes/lab-objects.ts';
import type { LabContext } from '../../core/recipes/lab.ts';
import { withoutAuxiliaryNodes } from '../../core/recipes/recipe-part.ts';
import { bootstrapOf, joinOf } from '../../core/steps/guide.ts';
import type { Step } from '../../core/steps/step.ts';
import { planDemoSteps } from './demo.ts';
import { connectUplinkStep, planNetworkSteps } from './network-steps.ts';
import { buildCloudNodeKind, buildUplinkHostSpec, uplinkHostImage } from './nodes.ts';
import { incusPart, ovnPart } from './parts.ts';

/**
 * Plans a deploy, or the rest of an interrupted one: OVN's cluster, Incus's cluster, the networks and the demo. OVN
 * settles while the members of Incus join, so its waits come after them.
 */
export function planCloudDeploy(lab: LabContext): readonly Step[] {
  const { request, subnets, image } = lab;
  const nodes = listNodesToDeploy(withoutAuxiliaryNodes(lab));
  const kind = buildCloudNodeKind(request, image);
  const { network, demo } = request.settings;
  const host = buildUplinkHostSpec(lab);
  const membersStep = nodesStep(
    request,
    nodes.map((node) => getNodeAddresses(node, subnets)),
    kind,
  );
  const [ovn, incus] = [ovnPart, incusPart].map(
    (part) => part.plan(lab, (recipe, own) => recipe.planDeploy(own)).steps,
  );
  const isWait = ({ kind: stepKind }: Step) => stepKind === 'wait';
  // Of Incus's steps, only its guards have to run before the nodes are started again.
  const isGuard = ({ kind: stepKind }: Step) => stepKind === 'procedure';
  const guardCount = incus?.findIndex((step) => !isGuard(step)) ?? 0;
  const incusSteps = (incus ?? [])
    .slice(guardCount)
    .map((step) => (step.kind === 'commands' ? omitKeys(step, 'runsAsEachNodeStarts') : step));
  const infrastructure: readonly Step[] = [
    ...(incus ?? []).slice(0, guardCount),
    ...imageAndNetworkSteps(request, subnets, 'incus-ovn', kind),
    {
      kind: 'image',
      id: 'host-image',
      title: `Prepare the image of ${host.node}`,
      timeout: 1_800_000,
      image: uplinkHostImage,
      tag: host.image,
      vm: request.vm,
    },
    { ...membersStep, title: `${membersStep.title} and ${host.node}`, nodes: [...membersStep.nodes, host] },
  ];
  if (!shouldFormCluster(request)) return [...infrastructure, ...incusSteps];
  return [
    ...infrastructure,
    ...(ovn ?? []).filter((step) => !isWait(step)),
    connectUplinkStep(nodes, (node) => (node === nodes[0] ? bootstrapOf : joinOf)(node, 'provider')),
    ...incusSteps,
    ...(ovn ?? []).filter(isWait),
    ...(network === true ? planNetworkSteps(lab, nodes) : []),
    ...(network === true && demo === true ? planDemoSteps(lab, nodes) : []),
  ];
}
