import { expect, it } from 'vitest';
import { formatObservationAge } from './words.ts';

it('shows ages from 0.2 s on', () => {
  expect([
    formatObservationAge(1000, 1100),
    formatObservationAge(1000, 1300),
    formatObservationAge(1000, 5000),
    formatObservationAge(null, 5000),
  ]).toEqual(['', '0.3 s ago', '4.0 s ago', '']);
});
