import { expect, it } from 'vitest';
import { buildViewWithLinkFaults, partitionFaults } from '../../test/fakes/shared/linked.ts';
import { cluster } from '../../test/fakes/shared/replicas.ts';
import type { Warning } from '../model/warning.ts';
import { analyseFaults } from './faults.ts';

it.for([
  ['across a partition is the reaction to it', 'node-3', 1],
  ['on one side of it is a fault of its own', 'node-2', 2],
] as const)('a resource that is promoted twice %s', ([, other, faultCount]) => {
  const database = cluster(['up', 'up', 'up']);
  const warning: Warning = {
    code: 'resource/two-promoted',
    message: 'It is promoted twice.',
    subjects: ['node-1', other],
    database: database.id,
  };
  const view = buildViewWithLinkFaults([database], partitionFaults([1, 2], [3]), { warnings: [warning] });
  expect(analyseFaults(view, []).faults).toHaveLength(faultCount);
});
