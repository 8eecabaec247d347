import { commandsStep, nodeCommand } from '../../core/recipes/commands.ts';
import type { LabContext } from '../../core/recipes/lab.ts';
import { guided } from '../../core/steps/guide.ts';
import type { Step } from '../../core/steps/step.ts';
import { getMemberName } from '../lxd/members.ts';
import { tinyImageAlias } from '../lxd/tiny-image.ts';
import { listInstances } from './observe/objects.ts';
import { uplink } from './uplink.ts';

const demoInstances = ['c1', 'c2', 'c3'] as const;
const trafficTimeoutSeconds = 40;

/**
 * Plans the instances of the demo, and proves that each reaches the next by its name, and downloads 1 MB from the
 * uplink's host.
 */
export function planDemoSteps({ view, byHand }: LabContext, nodes: readonly string[]): readonly Step[] {
  const currentView = byHand?.view ?? view;
  const existing = listInstances(currentView?.entities);
  const placements = demoInstances.map((name, index) => ({
    name,
    node: nodes[index % nodes.length] ?? '',
    next: demoInstances[(index + 1) % demoInstances.length] ?? name,
  }));
  const buildLaunch = ({ name, node }: (typeof placements)[number]) => {
    const { entity } = existing.find((one) => one.entity.name === name) ?? {};
    if (entity !== undefined) return entity.state === 'Stopped' ? [nodeCommand(node, 'incus', 'start', name)] : [];
    const target = `--target=${getMemberName(currentView, node)}`;
    const launch = nodeCommand(node, 'incus', 'launch', tinyImageAlias, name, target);
    const guide = { id: `launch:${name}`, result: 'Launch the instances', subject: node, title: `Launch ${name}` };
    const explanation = `${name} gets its disk on ${node}, and its address from OVN.`;
    // A cluster is formed without them, so they are no step for a user who forms it.
    return byHand === undefined ? guided({ ...guide, explanation }, [launch]) : [launch];
  };
  const buildProof = ({ name, node, next }: (typeof placements)[number]) => {
    const reach = (host: string) => `until ping -q -c 1 -W 1 ${host} >/dev/null 2>&1; do sleep 0.1; done`;
    const download = `wget -q -O - http://${uplink.host.address}/1mb | wc -c | grep -x 1000000`;
    const script = [reach(uplink.host.address), download, reach(`${next}.incus`)].join(' && ');
    return [nodeCommand(node, 'incus', 'exec', name, '--', 'timeout', `${trafficTimeoutSeconds}`, 'sh', '-c', script)];
  };
  const chainsByNode = nodes.map((node) => placements.filter((one) => one.node === node).flatMap(buildLaunch));
  return [
    commandsStep('instances', 'Launch the instances', chainsByNode, { timeout: 120_000 }),
    commandsStep('traffic', `Reach each other and ${uplink.host.node}`, placements.map(buildProof), {
      explainFailure: (_output, { words: [, , name] }) => ({
        message: `${typeof name === 'string' ? name : 'An instance'} could not reach the next instance, or download 1 MB from ${uplink.host.node}.`,
        fix: 'The underlay must pass ARP, frames with a VLAN tag, and UDP port 6081. Home and `quorate doctor` show whether the firewall of this machine blocks them.',
      }),
    }),
  ];
}
