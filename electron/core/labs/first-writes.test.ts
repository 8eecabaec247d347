import { expect, it } from 'vitest';
import { activeBackup } from '../../../test/fakes/shared/replicas.ts';
import { FirstWrites } from './first-writes.ts';

const why = 'VirtualIP is on no node';
const whole = activeBackup(['active', 'backup']);
const unreachable = { ...whole, outage: { why } };

it('marks the outage of a deploy until clients could write once', () => {
  const writes = new FirstWrites();
  const seen = (...databases: Parameters<FirstWrites['mark']>) => writes.mark(...databases)[0]?.outage;
  expect(seen([activeBackup(['backup', 'backup'])], true)).toBeUndefined();
  expect(seen([unreachable], true)).toEqual({ why, initial: true });
  expect(seen([whole], true)).toBeUndefined();
  expect(seen([unreachable], true)).toEqual({ why });
});

it('marks no outage of a lab that was not being deployed', () => {
  const writes = new FirstWrites();
  for (const changes of [false, true]) expect(writes.mark([unreachable], changes)).toEqual([unreachable]);
});
