import { expect, it } from 'vitest';
import type { NodeCardModel } from './card.ts';
import { buildFlowNodes, type CardNode } from './flow-nodes.ts';
import { sizeByForm } from './form.ts';
import { arrangeNodes } from './arrange/arrange.ts';

function card(name: string, state: NodeCardModel['state'] = 'running'): [string, NodeCardModel] {
  const rest = {
    address: '',
    condition: null,
    join: null,
    roles: [],
    routes: [],
    mostUrgentRole: null,
    memberStatus: null,
    replicationPosition: null,
    entitySummary: null,
    instances: null,
    virtualAddresses: [],
    host: '',
    footer: '',
    footerRight: '',
    label: name,
  };
  return [name, { name, state, ...rest }];
}
const cards = new Map([card('node-1'), card('node-2'), card('node-3')]);
const { positions } = arrangeNodes({ nodes: [...cards.keys()] }, { width: 1096, height: 430 });
const shown = { cards, positions, selectedNames: [], nodeSize: sizeByForm.card };
const first = buildFlowNodes(shown, []);
const kept = (after: readonly CardNode[]) => after.map((node, index) => node === first[index]);

it('reuses the object of an unchanged node', () => {
  expect(first.map((node) => node.id)).toEqual(['node-1', 'node-2', 'node-3']);
  expect(kept(buildFlowNodes(shown, first))).toEqual([true, true, true]);
});

it.each([
  ['place', { positions: new Map([...positions, ['node-2', { x: 16, y: 480 }]]) }],
  ['selection', { selectedNames: ['node-2'] }],
])('replaces the object of a node whose %s changed, with the same data', (_what, change) => {
  const after = buildFlowNodes({ ...shown, ...change }, first);
  expect(kept(after)).toEqual([true, false, true]);
  expect(after[1]?.data).toBe(first[1]?.data);
});

it('draws unhealthy nodes above the others, and the selected node on top', () => {
  const killed = new Map([...cards, card('node-3', 'dead')]);
  expect(buildFlowNodes({ ...shown, cards: killed, selectedNames: ['node-2'] }, []).map((node) => node.zIndex)).toEqual(
    [1, 3, 2],
  );
});
