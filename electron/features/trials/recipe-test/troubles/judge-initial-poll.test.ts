import { expect, it } from 'vitest';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { buildVerdictInput } from '../../../../../test/fakes/shared/judged.ts';
import { cluster } from '../../../../../test/fakes/shared/replicas.ts';
import { describeMissedTrouble } from './judge-initial-poll.ts';

const viewOf = (...of: Parameters<typeof cluster>) =>
  ({ ...buildVerdictInput([cluster(...of)]), warnings: [], at: 0 }) as unknown as LabView;

const well = viewOf(['up', 'up', 'up']);
const hurt = viewOf(['up', 'up', 'silent']);
const named: LabView = { ...hurt, warnings: [{ code: 'replica/stopped', message: 'It hangs.', node: 'node-3' }] };

it.each<[string | null, LabView, LabView]>([
  [null, named, named],
  ['it says "Can lose any 1 node"', well, named],
  ['it says "Checking…"', { ...well, unsettled: true }, named],
  ['it says "Cannot lose another node"', hurt, viewOf(['up', 'silent', 'silent'], false)],
  ['no warning names node-3', hurt, named],
])('compares an initial poll with a view that was watched: %s', (wrong, first, watched) => {
  expect(describeMissedTrouble(first, watched, ['node-3'])).toBe(wrong);
});
