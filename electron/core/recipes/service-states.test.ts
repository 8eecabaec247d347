import { expect, test } from 'vitest';
import { CrashLoopDetector, parseServiceStates } from './service-states.ts';

test('reads what `sv status` prints', () => {
  const printed = `run: /etc/service/a: (pid 12) 3s, normally down; run: log: (pid 9) 50s
down: /etc/service/b: 1s, normally up, want up
down: c: 40s, normally up; run: log: (pid 4) 41s, want up
fail: /etc/service/d: runsv not running`;
  expect(Object.fromEntries(parseServiceStates(printed))).toEqual({
    a: { pid: 12, secondsInState: 3, isWantedUp: true, isEnabled: false },
    b: { pid: null, secondsInState: 1, isWantedUp: true, isEnabled: true },
    c: { pid: null, secondsInState: 40, isWantedUp: false, isEnabled: true },
  });
});

test.each([
  ['was killed once', ['run: a: (pid 1) 90s', 'run: a: (pid 2) 0s', 'run: a: (pid 2) 1s'], false],
  ['was stopped and started', ['down: a: 9s', 'run: a: (pid 2) 0s', 'down: a: 0s', 'run: a: (pid 3) 0s'], false],
  ['ends at once', ['down: a: 0s, want up', 'down: a: 1s, want up'], true],
  ['ends after seconds', ['run: a: (pid 1) 2s', 'run: a: (pid 2) 1s', 'run: a: (pid 3) 0s'], true],
  ['runs again', ['down: a: 0s, want up', 'down: a: 1s, want up', 'run: a: (pid 5) 8s'], false],
])('a service that %s', (_what, looks, isCrashing) => {
  const restarts = new CrashLoopDetector();
  const seen = looks.map((line, at) => restarts.record(parseServiceStates(line), at * 2000));
  expect(seen.at(-1)?.get('a')?.isCrashing).toBe(isCrashing);
});
