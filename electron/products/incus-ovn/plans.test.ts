import { expect, it } from 'vitest';
import { buildSamplePlanInput } from '../../../test/fakes/products/plans.ts';
import { incusOvn } from './incus-ovn.ts';

const newLab = { resources: { nodes: [], networks: [], listingErrors: [] }, view: null };
const plan = (settings = {}) => incusOvn.planDeploy(buildSamplePlanInput('incus-ovn', newLab, settings));

it("creates the nodes once, and gives the uplink's host no right over the machine", () => {
  const nodes = plan().flatMap((step) => (step.kind === 'nodes' ? step.nodes : []));
  expect(nodes.map(({ node, needs }) => [node, needs.includes('containers')])).toEqual([
    ['node-1', true],
    ['node-2', true],
    ['node-3', true],
    ['outside', false],
  ]);
  const networks = plan().flatMap((step) => (step.kind === 'networks' ? step.networks : []));
  expect(networks.map(({ internal }) => internal)).toEqual([true, true]);
});

it('ends with the traffic of the demo, with the network, or with the two clusters', () => {
  const ends = [{}, { demo: false }, { network: false }].map((settings) => plan(settings).at(-1)?.id);
  expect(ends).toEqual(['traffic', 'network', 'ovn-raft-packet']);
});
