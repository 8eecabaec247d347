import { expect, it } from 'vitest';
import type { AgentFacts } from './inventory.ts';
import { buildMirrorEntities, buildMirrorWarnings } from './mirrors.ts';

const host = (node: string, role: string, answers: boolean, disk = 'UpToDate'): AgentFacts => ({
  node,
  answers,
  lastAnswerAt: 1,
  status: {
    name: node,
    isSetUp: true,
    database: null,
    error: null,
    inventory: null,
    mirrors: [{ name: 'data', minor: 10, connection: 'Connected', role, disk }],
  },
});

it('shows a mirror as connected only while both hosts say so', () => {
  const seen = (answers: boolean) =>
    buildMirrorEntities([host('node-1', 'Primary', true), host('node-2', 'Secondary', answers)]);
  expect(seen(true)).toMatchObject([
    { state: 'Connected', on: [{ state: 'Primary, UpToDate' }, { state: 'Secondary, UpToDate' }] },
  ]);
  expect(seen(false)).toMatchObject([{ state: null, on: [{ state: 'Primary, UpToDate' }, { state: null }] }]);
});

it('warns of a connected mirror that has lost a disk', () => {
  expect(
    buildMirrorWarnings([host('node-1', 'Primary', true), host('node-2', 'Secondary', true, 'Diskless')]),
  ).toMatchObject([
    {
      code: 'product/diagnosis',
      node: 'node-2',
      message: 'DRBD on node-2 reports: the disk of the mirror data is Diskless.',
    },
  ]);
});
