import { expect, it } from 'vitest';
import { stubMachineLoad } from '../../../../test/fakes/machine-load.ts';
import { stretchTimeout } from './load.ts';

it.for([
  [0.25, 2000],
  [4, 2000],
  [16, 8000],
  [67, 20_000],
] as const)('at a load of %d for each processor, stretches 2 s to %d ms', ([load, timeoutMs]) => {
  stubMachineLoad(load);
  expect(stretchTimeout(2000)).toBe(timeoutMs);
});
