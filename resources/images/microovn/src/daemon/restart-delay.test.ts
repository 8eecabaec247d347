import { expect, it } from 'vitest';
import { getRestartDelayMs } from './restart-delay.ts';

/** Of a service that runit 2.1.2 has started at 1798233212.813 s. */
const status = Buffer.from('400000006b2edc86307710fc4200000000750001', 'hex');

it.each([
  ['has run for 0.3 s', 1_798_233_213_113, 721],
  ['has run for 2 s', 1_798_233_214_813, 0],
  ['was started before the clock was set back', 1_798_233_000_000, 0],
])('a service that %s', (_name, now, delay) => {
  expect(getRestartDelayMs(status, now)).toBe(delay);
});
