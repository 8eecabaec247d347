import { expect, it } from 'vitest';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import { ovnPacemaker } from './ovn-pacemaker.ts';
import {
  pacemakerListing,
  buildPacemakerPlanInput,
  listPacemakerCommands,
  pacemakerNodeNames,
  pacemakerFoundNode,
  listPcsCommands,
  buildPacemakerRequest,
  runningPacemakerListing,
  buildViewWithPacemakerNodes,
  buildPacemakerView,
} from '../../../../test/fakes/products/pacemaker-plans.ts';

it('adds a node with its own password, and removes one with pcs, by force if the node is stopped', () => {
  const present = { resources: runningPacemakerListing, view: buildPacemakerView(pacemakerNodeNames) };
  expect(listPcsCommands(ovnPacemaker.planAddMember({ ...buildPacemakerPlanInput(present), node: 'node-4' }))).toEqual([
    'node-1: pcs host auth node-4 addr=172.28.0.14 -u hacluster <<EOF\n${hacluster}\nEOF',
    'node-1: pcs cluster node add node-4 --start --enable',
  ]);
  const joined = ovnPacemaker
    .planAddMember({
      ...buildPacemakerPlanInput({
        resources: runningPacemakerListing,
        view: buildPacemakerView(['node-1', 'node-2']),
      }),
      node: 'node-3',
    })
    .flatMap((step) => (step.kind === 'commands' ? (step.undo ?? []) : []));
  expect(joined.filter(({ words }) => words.includes('sh')).map(({ node }) => node)).toEqual(['node-1', 'node-2']);
  const removal = (state: FoundNode['state']) => {
    const nodes = pacemakerListing(
      ...pacemakerNodeNames.map((name) => pacemakerFoundNode(name, name === 'node-1' ? state : 'running')),
    );
    return ovnPacemaker.planRemoveMember({
      ...buildPacemakerPlanInput({ ...present, resources: nodes }),
      node: 'node-1',
      force: false,
    });
  };
  const remove = (state: FoundNode['state']) => listPacemakerCommands(removal(state));
  expect(remove('running')[0]).toBe('node-2: pcs cluster node remove node-1');
  expect(remove('stopped')[0]).toBe('node-2: pcs cluster node remove node-1 --force --skip-offline');
  expect(
    remove('running')
      .filter((line) => line.includes('crm_node'))
      .map((line) => line.slice(0, 6)),
  ).toEqual(['node-2', 'node-3']);
  expect(remove('running')).toContain('node-2: ovn-sbctl --timeout=20 --if-exists chassis-del node-1');
  // Without the container, nothing would show that a removal was interrupted, and Pacemaker can bring a node back that
  // it still knows.
  expect(removal('running').at(-1)).toMatchObject({ kind: 'remove-nodes', nodes: ['node-1'] });
});

it('issues a certificate for a new node, and refuses to remove the node with the certificate authority', () => {
  const request = buildPacemakerRequest({ nb_master_protocol: 'ssl' });
  const present = { resources: runningPacemakerListing, view: buildPacemakerView(pacemakerNodeNames) };
  const add = listPacemakerCommands(
    ovnPacemaker.planAddMember({ ...buildPacemakerPlanInput(present, request), node: 'node-4' }),
  );
  expect(add.filter((line) => line.includes('ovs-pki')).map((line) => line.split(' ').slice(-2).join(' '))).toEqual([
    'node-4 switch',
  ]);
  expect(() =>
    ovnPacemaker.planRemoveMember({ ...buildPacemakerPlanInput(present, request), node: 'node-1', force: false }),
  ).toThrow('certificate authority');
  expect(
    ovnPacemaker.planRemoveMember({ ...buildPacemakerPlanInput(present, request), node: 'node-2', force: false }),
  ).not.toEqual([]);
});

it('adds no node while a member is disconnected', () => {
  const view = buildPacemakerView(pacemakerNodeNames);
  const nodes = view.nodes.map((node) => ({ ...node, cut: node.name === 'node-1' }));
  const lab = buildPacemakerPlanInput({ resources: runningPacemakerListing, view: { ...view, nodes } });
  expect(() => ovnPacemaker.planAddMember({ ...lab, node: 'node-4' })).toThrow('pcs cannot reach node-1');
});

it('runs its commands on a node with Pacemaker', () => {
  const add = (view: LabView) =>
    ovnPacemaker.planAddMember({
      ...buildPacemakerPlanInput({ resources: runningPacemakerListing, view }),
      node: 'node-4',
    });
  expect(listPcsCommands(add(buildViewWithPacemakerNodes('node-3')))).toEqual([
    'node-3: pcs host auth node-4 addr=172.28.0.14 -u hacluster <<EOF\n${hacluster}\nEOF',
    'node-3: pcs cluster node add node-4 --start --enable',
  ]);
  expect(() => add(buildViewWithPacemakerNodes())).toThrow('Pacemaker does not run on any connected node.');
});
