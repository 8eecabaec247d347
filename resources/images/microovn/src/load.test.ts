import { loadavg } from 'node:os';
import { expect, it, vi } from 'vitest';
import { stretchTimeout } from './load.ts';

vi.mock('node:os', () => ({ cpus: () => [{}, {}], loadavg: vi.fn<() => number[]>() }));

it.for([
  [0.5, 2000],
  [8, 2000],
  [32, 8000],
  [135, 20_000],
] as const)('at a load of %d on two processors, stretches 2 s to %d ms', ([load, timeoutMs]) => {
  vi.mocked(loadavg).mockReturnValue([load, 0, 0]);
  expect(stretchTimeout(2000)).toBe(timeoutMs);
});
