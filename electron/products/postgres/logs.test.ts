import { expect, it } from 'vitest';
import { parseLogLines } from '../../core/recipes/log-file.ts';
import { postgresServerLog } from './logs.ts';

it("calls checkpoints and the refusals of the observer's own session routine, with their details", () => {
  const text = [
    '[199] LOG:  checkpoint starting: time',
    '[210] postgres@postgres FATAL:  the database system is not yet accepting connections',
    '[210] postgres@postgres DETAIL:  Consistent recovery state has not been yet reached.',
    '[211] app@app FATAL:  the database system is starting up',
    '[212] app@app DETAIL:  Consistent recovery state has not been yet reached.',
  ].map((line) => `2027-01-05 03:47:44.883 UTC ${line}`);
  const lines = parseLogLines(text.join('\n'), postgresServerLog, {
    node: 'node-1',
    previousLine: null,
    modifiedAt: 0,
  });
  expect(lines.map(({ isRoutine }) => isRoutine === true)).toEqual([true, true, true, false, false]);
});
