import { expect, test } from 'vitest';
import type { FaultSpan } from '../../../shared/model/experiment.ts';
import { OutputPauses } from './output-pauses.ts';

const fault: FaultSpan = { kind: 'links', title: 'Cut', nodes: [], from: 3000, inPlace: 3200, ending: 9000, to: 9500 };

/** @param output a character for each second: `o` for stdout, `e` for stderr, and `.` for nothing */
function listStalls(output: string, faults = [fault]) {
  const pauses = new OutputPauses(0);
  for (const [second, character] of output.split('').entries())
    if (character !== '.') pauses.add(character === 'o' ? 'stdout' : 'stderr', second * 1000 + 100);
  return pauses
    .listStalls(faults)
    .map(({ from, to, ...rest }) => ({ seconds: [from - 100, to - 100].map((ms) => ms / 1000), ...rest }));
}

test.each([
  ['is silent until the end has been confirmed', 'ooo.......ooo', [2, 10], false],
  ['resumes before the end has been confirmed', 'ooo......oooo', [2, 9], false],
  ['stops in the middle of the fault', 'oooooo....ooo', [5, 10], false],
  ['has a longer silence later', 'ooo.......o............o', [2, 10], false],
  ['prints only errors', 'oooeeeeeeeooo', [2, 10], true],
  ['prints an error when the fault ends', 'ooo.......eoo', [2, 10], false],
  ['logs everything to stderr', 'eee.......eee', [2, 10], false],
])('an application has stalled if it %s', (_, output, seconds, hasErrors) => {
  expect(listStalls(output)).toEqual([{ seconds, faults: ['Cut'], hasErrors }]);
});

test.each([
  ['recovers during the fault', 'ooo....oooooo'],
  ['only pauses for the repair', 'ooooooooo....o'],
  ['logs its progress to stderr', 'oeeeeeeeeeeeo'],
])('an application has not stalled if it %s', (_, output) => {
  expect(listStalls(output)).toEqual([]);
});

test('a stall names the faults that have ended meanwhile, however short, but no action', () => {
  const action = { kind: 'action', title: 'Promote', nodes: [], from: 4000, inPlace: 5000, to: 5000 } as const;
  const short = { ...fault, title: 'Short', ending: 3500, to: 3600 };
  expect(listStalls('ooo.......o', [fault, action, short])).toMatchObject([{ faults: ['Cut', 'Short'] }]);
});
