import { expect, it } from 'vitest';
import { apart, between, linkedLab } from '../../test/fakes/shared/linked.ts';
import { activeBackup, cluster } from '../../test/fakes/shared/replicas.ts';
import type { Warning } from '../model/lab.ts';
import { readRemedy } from './remedy.ts';
import { repairsOf } from './repairs.ts';

const raft = cluster(['up', 'up', 'up'], true, { ports: { peers: 6643, clients: 6641 } });
const heal = { fix: 'To end this fault: `quorate heal demo`', remedies: [{ do: 'heal' }] };
const about = (code: Warning['code'], node: string, more: Partial<Warning> = {}): Warning => ({
  code,
  message: 'A symptom.',
  remedies: [{ do: 'restart', nodes: [node] }],
  node,
  database: 'nb',
  ...more,
});

it.each([
  [between(2, 3), 'The link between node-2 and node-3 is cut.'],
  [between(2, 3, { port: 6643 }), 'The link between node-2 and node-3 is cut on port 6643.'],
  [apart([2], [1, 3]), 'node-2 is cut off from node-1 and node-3.'],
  [apart([3], [1, 2]).filter(({ to }) => to === 'node-3'), 'node-3 receives nothing from node-1 and node-2.'],
])('names the cut, and offers to heal it', (links, message) => {
  const lab = linkedLab([raft], links);
  expect(lab.warnings).toEqual([{ code: 'link/cut', message, ...heal }]);
  expect(repairsOf(lab, [])).toEqual([readRemedy('quorate heal demo')?.remedy]);
});

it('leaves out what a cut explains, and nothing else', () => {
  const explained = [
    about('replica/unreachable', 'node-3'),
    about('replica/half-connected', 'node-1', { peers: ['node-3'] }),
    about('northd/not-working', 'node-3', { peers: [] }),
  ];
  const others = [about('replica/unreachable', 'node-2'), about('replica/cannot-write', 'node-3')];
  const { warnings } = linkedLab([raft], between(1, 3), { warnings: [...explained, ...others] });
  expect(warnings.slice(1)).toEqual(others);
});

it('keeps a symptom of a slow link, but advises no restart', () => {
  const lab = linkedLab([raft], between(1, 3, { loss: 40 }), { warnings: [about('replica/behind', 'node-3')] });
  expect(lab.warnings.map(({ code }) => code)).toEqual(['link/slow', 'replica/behind']);
  expect(repairsOf(lab, [])).toEqual([{ do: 'heal' }]);
});

it('heals a split before it gives up a side, unless a manager would choose the side', () => {
  const warnings = [about('database/split', 'node-1')];
  const split = activeBackup(['active', 'active', 'backup'], 2);
  expect(repairsOf(linkedLab([split], apart([1], [2, 3]), { warnings }), [])).toEqual([{ do: 'heal' }]);
  expect(repairsOf(linkedLab([{ ...split, promotedBy: 'Pacemaker' }], apart([1], [2, 3])), [])).toEqual([]);
});
