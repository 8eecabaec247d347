import { describe, expect, test } from 'vitest';
import type { TunnelView } from '../../../shared/model/lab-network.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { NodeCommand, Step, StepOf } from '../../core/steps/step.ts';
import { recipes } from '../index.ts';
import { planPacketStepAfterJoin } from './packet.ts';
import { getNodeAddresses } from '../../core/recipes/lab-objects.ts';
import {
  sampleListing,
  buildSamplePlanInput,
  sampleNodeNames,
  runningSampleListing,
  subnets,
  listPlannedNodeCommands,
  buildSamplePlanView,
} from '../../../test/fakes/products/plans.ts';
import type { LabContext } from '../../core/recipes/lab.ts';

const fresh = { resources: sampleListing(), view: null };
const deploy = (lab: LabContext): readonly Step[] => recipes.get(lab.request.recipe)?.planDeploy(lab) ?? [];

describe.each(['ovn-raft', 'microovn', 'ovn-pacemaker'])('a deploy of %s', (kind) => {
  test('ends with a ping of full size to every other node, for which a lost ARP request is repeated quickly', () => {
    expect(listPlannedNodeCommands(deploy(buildSamplePlanInput(kind, fresh))).slice(-4)).toEqual([
      'node-1: ip ntable change name arp_cache dev vm1 retrans 20 mcast_probes 1500',
      'node-1: ping -q -s 1472 -c 1 -i 0.02 -w 30 -I vm1 10.0.0.2',
      'node-1: ping -q -s 1472 -c 1 -i 0.02 -w 30 -I vm1 10.0.0.3',
      'node-1: ip ntable change name arp_cache dev vm1 retrans 1000 mcast_probes 3',
    ]);
  });

  test.each([true, false])('leaves room for the tunnel on every node, with demo=%s', (demo) => {
    const lines = listPlannedNodeCommands(deploy(buildSamplePlanInput(kind, fresh, { demo }))).filter((line) =>
      line.includes('br-int mtu_request='),
    );
    expect(lines.map((line) => line.split(':')[0])).toEqual(sampleNodeNames);
  });

  test.each([true, false])('has a script that waits for the ports, as its health step does, with demo=%s', (demo) => {
    const health = deploy(buildSamplePlanInput(kind, fresh, { demo })).find(
      ({ id }) => id === 'health',
    ) as StepOf<'wait'>;
    const waits = health.exportedCommands.filter(({ words }) => words.includes('external-ids:ovn-installed=true'));
    expect(waits.map(({ node }) => node)).toEqual(demo ? sampleNodeNames : []);
  });

  test('tests the tunnels without a ping if there are no workloads', () => {
    expect(deploy(buildSamplePlanInput(kind, fresh, { demo: false })).at(-1)).toMatchObject({
      id: 'packet',
      kind: 'wait',
    });
  });
});

test.each(['ovn-raft', 'microovn'])('%s pings while it waits for its health, whose error comes first', (kind) => {
  expect(deploy(buildSamplePlanInput(kind, fresh)).slice(-2)).toMatchObject([
    { id: 'health' },
    { id: 'packet', runsWithPrevious: true },
  ]);
});

test.each(['ovn-raft', 'microovn'])('%s waits for its lab and pings again, but only after a time limit', (kind) => {
  const [health, packet] = deploy(buildSamplePlanInput(kind, fresh)).slice(-2) as [StepOf<'wait'>, StepOf<'commands'>];
  const [[flows, , ping]] = packet.chains as [[NodeCommand, NodeCommand, NodeCommand]];
  const after = (command: NodeCommand, output: string) => packet.prepareRetry?.(command, output, false);
  expect(after(ping, '1500 packets transmitted, 0 received, 100% packet loss, time 29994ms')).toBe(
    health.exportedCommands,
  );
  expect(after(flows, '00001|fatal_signal|WARN|terminating with signal 14 (Alarm clock)')).toBe(
    health.exportedCommands,
  );
  expect(after(ping, 'ping: SO_BINDTODEVICE vm1: No such device')).toBeNull();
  expect(
    health.exportedCommands.flatMap((command) => packet.explainFailure?.('', command, false)?.message ?? []),
  ).toEqual([1, 2, 3].map((k) => `ovn-controller on node-${k} did not install the flows of vm${k}.`));
  expect(packet.explainFailure?.('', flows, false)?.message).toContain('did not install the flows of vm1');
});

test('a lab that has been in use is finished without a ping, which its ACLs could drop', () => {
  const steps = deploy(
    buildSamplePlanInput('ovn-raft', { resources: runningSampleListing, view: buildSamplePlanView(sampleNodeNames) }),
  );
  expect(steps.at(-1)).toMatchObject({ id: 'packet', kind: 'wait' });
});

test('no packet is sent with one node, or without a cluster', () => {
  const lab = buildSamplePlanInput('ovn-raft', fresh);
  const plans = [
    { ...lab, request: { ...lab.request, nodes: 1 } },
    buildSamplePlanInput('microovn', fresh, { form: false }),
  ];
  expect(plans.map((one) => deploy(one).at(-1)?.id)).toEqual(['health', 'ready']);
});

describe('a new node', () => {
  const step = planPacketStepAfterJoin(getNodeAddresses('node-3', subnets), getNodeAddresses('node-1', subnets));
  const unmet = (states: readonly TunnelView['state'][], cut: readonly string[] = []) => {
    const view = {
      nodes: sampleNodeNames.map((name) => ({ name, state: 'running', cut: cut.includes(name) })),
      tunnels: states.map((state, index) => ({ from: sampleNodeNames[index], to: 'node-3', state })),
      logical: { chassis: sampleNodeNames.map((name) => ({ name, hostname: name })), sb: { answers: true } },
    };
    return step.unmet(view as unknown as LabView);
  };

  test('needs one tunnel that is up, whatever is wrong with other nodes', () => {
    expect(unmet(['down', 'up'])).toBeNull();
    expect(unmet(['down', 'unknown'])).toBe('no packet has crossed the tunnel between node-3 and any other node');
  });

  test('needs none if no other chassis can answer', () => {
    expect(unmet(['down', 'down'], ['node-1', 'node-2'])).toBeNull();
  });
});
