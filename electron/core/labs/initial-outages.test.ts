import { expect, it } from 'vitest';
import { activeBackup } from '../../../test/fakes/shared/replicas.ts';
import { InitialOutageTracker } from './initial-outages.ts';

const why = 'VirtualIP is on no node';
const whole = activeBackup(['active', 'backup']);
const unreachable = { ...whole, outage: { why } };

it('marks the outage of a deploy until clients could write once', () => {
  const writes = new InitialOutageTracker();
  const seen = (...databases: Parameters<InitialOutageTracker['markInitialOutages']>) =>
    writes.markInitialOutages(...databases)[0]?.outage;
  expect(seen([activeBackup(['backup', 'backup'])], true)).toBeUndefined();
  expect(seen([unreachable], true)).toEqual({ why, initial: true });
  expect(seen([whole], true)).toBeUndefined();
  expect(seen([unreachable], true)).toEqual({ why });
});

it('marks no outage of a lab that was not being deployed', () => {
  const writes = new InitialOutageTracker();
  for (const changes of [false, true]) expect(writes.markInitialOutages([unreachable], changes)).toEqual([unreachable]);
});
