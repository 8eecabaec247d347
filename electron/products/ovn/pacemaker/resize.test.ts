import { expect, it } from 'vitest';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { FoundNode } from '../../../engines/found.ts';
import { ovnPacemaker } from './ovn-pacemaker.ts';
import {
  found,
  labOf,
  lines,
  names,
  nodeOf,
  pcsOf,
  requestFor,
  running,
  runsOn,
  viewOf,
} from '../../../../test/fakes/products/pacemaker-plans.ts';

it('adds a node with its own password, and removes one with pcs, by force if the node is stopped', () => {
  const present = { found: running, view: viewOf(names) };
  expect(pcsOf(ovnPacemaker.addMember({ ...labOf(present), node: 'node-4' }))).toEqual([
    'node-1: pcs host auth node-4 addr=172.28.0.14 -u hacluster <<EOF\n${hacluster}\nEOF',
    'node-1: pcs cluster node add node-4 --start --enable',
  ]);
  const joined = ovnPacemaker
    .addMember({ ...labOf({ found: running, view: viewOf(['node-1', 'node-2']) }), node: 'node-3' })
    .flatMap((step) => (step.kind === 'commands' ? (step.undo ?? []) : []));
  expect(joined.filter(({ words }) => words.includes('sh')).map(({ node }) => node)).toEqual(['node-1', 'node-2']);
  const removal = (state: FoundNode['state']) => {
    const nodes = found(...names.map((name) => nodeOf(name, name === 'node-1' ? state : 'running')));
    return ovnPacemaker.removeMember({ ...labOf({ ...present, found: nodes }), node: 'node-1', force: false });
  };
  const remove = (state: FoundNode['state']) => lines(removal(state));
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
  const request = requestFor({ nb_master_protocol: 'ssl' });
  const present = { found: running, view: viewOf(names) };
  const add = lines(ovnPacemaker.addMember({ ...labOf(present, request), node: 'node-4' }));
  expect(add.filter((line) => line.includes('ovs-pki')).map((line) => line.split(' ').slice(-2).join(' '))).toEqual([
    'node-4 switch',
  ]);
  expect(() => ovnPacemaker.removeMember({ ...labOf(present, request), node: 'node-1', force: false })).toThrow(
    'certificate authority',
  );
  expect(ovnPacemaker.removeMember({ ...labOf(present, request), node: 'node-2', force: false })).not.toEqual([]);
});

it('adds no node while a member is disconnected', () => {
  const view = viewOf(names);
  const nodes = view.nodes.map((node) => ({ ...node, cut: node.name === 'node-1' }));
  const lab = labOf({ found: running, view: { ...view, nodes } });
  expect(() => ovnPacemaker.addMember({ ...lab, node: 'node-4' })).toThrow('pcs cannot reach node-1');
});

it('runs its commands on a node with Pacemaker', () => {
  const add = (view: LabView) => ovnPacemaker.addMember({ ...labOf({ found: running, view }), node: 'node-4' });
  expect(pcsOf(add(runsOn('node-3')))).toEqual([
    'node-3: pcs host auth node-4 addr=172.28.0.14 -u hacluster <<EOF\n${hacluster}\nEOF',
    'node-3: pcs cluster node add node-4 --start --enable',
  ]);
  expect(() => add(runsOn())).toThrow('Pacemaker does not run on any connected node.');
});
