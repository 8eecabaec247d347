import { expect, test } from 'vitest';
import { createManualFaultDelays } from '../../../../../test/fakes/products/fault-delays.ts';
import { FaultDelays, type IsDue } from './delays.ts';

test.for([
  ['a backlog is shown again at once', true, 0, true],
  ['not after its node has restarted', true, 125_000, false],
  ['nor is another problem', false, 0, false],
] as const)('after an election has hidden it, %s', ([, isBacklog, since, isShown]) => {
  const delays = createManualFaultDelays(0);
  const seen = (at: number, startedAt = 0) =>
    delays.round(at, (isDue) => isDue('node-1 7', 'stalled', [{ since: startedAt, timeoutFactor: 1 }], isBacklog));
  expect([seen(100_000), seen(120_000)]).toEqual([false, true]);
  delays.round(121_000, () => null);
  expect(seen(130_000, since)).toBe(isShown);
});

test('a backlog that returns minutes later has to last again', () => {
  const delays = createManualFaultDelays(0);
  const seen = (at: number) =>
    delays.round(at, (isDue) => isDue('node-1 7', 'stalled', [{ since: 0, timeoutFactor: 1 }], true));
  expect([seen(100_000), seen(120_000), seen(300_000)]).toEqual([false, true, true]);
  delays.round(301_000, () => null);
  expect(seen(500_000)).toBe(false);
});

test('supposes that a problem is due once it has lasted for a moment, beside those that are due', () => {
  let now = 100_000;
  const delays = new FaultDelays({ now: () => now, getSettledMs: () => now, reportChange: () => {} });
  const nodes = [{ since: -100_000, timeoutFactor: 1 }];
  const check = (isDue: IsDue) => (['certain', 'slow'] as const).filter((kind) => isDue(kind, kind, nodes));
  const results = [0, 2000, 23_000].map((ms) => {
    now += ms;
    return [delays.runRound(check), delays.suppose(check)];
  });
  delays.close();
  expect(results).toEqual([
    [['certain'], []],
    [['certain'], ['certain', 'slow']],
    [['certain', 'slow'], []],
  ]);
});

test('an observer that starts just after its node waits for a setting, and suspects other problems at once', () => {
  let now = 100_000;
  const delays = new FaultDelays({ now: () => now, getSettledMs: () => now - 99_900, reportChange: () => {} });
  const nodes = [{ since: 95_000, timeoutFactor: 1 }];
  const check = (isDue: IsDue) => (['setting', 'absent'] as const).filter((kind) => isDue(kind, kind, nodes));
  const results = [0, 3000].map((ms) => {
    now += ms;
    return [delays.runRound(check), delays.suppose(check), delays.waiting];
  });
  delays.close();
  expect(results).toEqual([
    [[], ['absent'], true],
    [['setting'], ['setting', 'absent'], false],
  ]);
});
