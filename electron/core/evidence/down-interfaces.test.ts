import fc from 'fast-check';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { threeVoters } from '../../../test/fakes/shared/states.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import type { Recipe } from '../recipes/recipe.ts';
import { parseDownInterfaces } from './down-interfaces.ts';
import { LabEvidence } from './lab-evidence.ts';

const output = JSON.stringify([
  { ifname: 'br-int', flags: ['BROADCAST'], addr_info: [] },
  { ifname: 'vm2', flags: ['BROADCAST'], addr_info: [{ local: '10.0.0.2' }] },
  { ifname: 'veth1a2b', flags: ['BROADCAST'], link_netnsid: 1, addr_info: [] },
  { ifname: 'br-phy', flags: ['NO-CARRIER', 'UP'], addr_info: [{ local: '172.28.1.12' }] },
  { ifname: 'enp5s0', flags: ['BROADCAST'], addr_info: [{ local: '172.28.0.12' }] },
  { ifname: 'eth1', flags: ['BROADCAST'], link_netnsid: 0, addr_info: [] },
]);

it('only counts the interfaces that connect a node to its lab', () => {
  expect(parseDownInterfaces(output, ['172.28.0.12', '172.28.1.12'])).toEqual([
    { name: 'enp5s0', addresses: ['172.28.0.12'] },
    { name: 'eth1', addresses: [] },
  ]);
});

it('finds none in any other output', () => {
  fc.assert(fc.property(fc.oneof(fc.string(), fc.json()), (text) => parseDownInterfaces(text, []).length === 0));
});

/** Returns the warnings of a lab in which `eth1` of node-2 is down, and the nodes whose interfaces were read. */
async function inspect(warnings: readonly Warning[], cut = false) {
  const readNodes: string[] = [];
  const engine: Pick<NodeAccess, 'exec' | 'copyFrom'> = {
    exec: (id, [program]) => {
      if (program === 'ip') readNodes.push(id);
      const stdout = program === 'ip' && id === 'node-2' ? output : '';
      return Promise.resolve({ exitCode: 0, stdout, stderr: '', timedOut: false });
    },
    copyFrom: () => Promise.resolve(null),
  };
  const evidence = new LabEvidence({
    lab: 'a',
    engine: engine as NodeAccess,
    recipe: { logs: [] } as unknown as Recipe,
    now: () => 0,
    readLastChangeTime: () => Promise.resolve(0),
    onChange: () => undefined,
  });
  onTestFinished(() => evidence.close());
  const nodes = ['node-1', 'node-2', 'node-3'].map((name) => {
    return { id: name, name, node: name, state: 'running', cut, addresses: [], labels: {}, attachedNetworks: [] };
  });
  const lab = { name: 'a', observed: true, state: 'complete', nodes, networks: [], databases: [threeVoters()] };
  const view = { ...lab, warnings, at: 0 } as unknown as LabView;
  await vi.waitFor(() => {
    evidence.annotateView(view, nodes as unknown as FoundNode[], /* isSettled */ true);
    expect(evidence.isPending).toBe(false);
  });
  return { warnings: evidence.withInterfaceWarnings(view).warnings, readNodes };
}

const symptom: Warning = { code: 'replica/unreachable', message: 'No response.', node: 'node-2' };

it('warns of the interface of a node in trouble, with the command that brings it up', async () => {
  const remedies = [{ do: 'type', node: 'node-2', command: 'ip link set eth1 up' }];
  expect((await inspect([symptom])).warnings).toMatchObject([{ code: 'interface/down', remedies }, symptom]);
});

it('reads nothing in a healthy lab, and leaves a disconnected node to `reconnect`', async () => {
  expect(await inspect([])).toEqual({ warnings: [], readNodes: [] });
  expect((await inspect([symptom], /* cut */ true)).warnings).toEqual([symptom]);
});
