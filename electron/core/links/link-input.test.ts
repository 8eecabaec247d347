import { expect, it } from 'vitest';
import { parseLinkFault, parsePartitionArguments, parseFaultDuration, type LinkCommandOptions } from './link-input.ts';

it('reads numbers with and without their units', () => {
  expect(parseLinkFault({ delay: '1.1s', jitter: '10ms', loss: '0.5%', rate: '2.5Mbit/s', port: '6643' })).toEqual({
    delayMs: 1100,
    jitterMs: 10,
    loss: 0.5,
    rateKbit: 2500,
    port: 6643,
  });
  expect(parseLinkFault({ delay: '200', cut: true })).toEqual({ delayMs: 200, loss: 100 });
  expect(['30', '30s', '1.5m'].map((time) => parseFaultDuration({ for: time }).seconds)).toEqual([30, 30, 90]);
});

it.each<[LinkCommandOptions, string]>([
  [{ delay: '' }, '`--delay` must be a duration, not empty'],
  [{ delay: '-1' }, '`--delay` must be at least 0 ms'],
  [{ delay: '0.5' }, '`--delay` must be a whole number of ms'],
  [{ delay: '5constructor' }, '`--delay` must be a duration'],
  [{ loss: '101' }, '`--loss` must be at most 100 %'],
  [{ rate: '100' }, '`--rate` must be a number with its unit'],
  [{ port: '7; id' }, 'not "7; id"'],
  [{ for: '30s' }, '--for needs a fault'],
])('refuses %j', (options, message) => {
  expect(() => parseLinkFault(options)).toThrow(message);
});

it('reads exactly one partition', () => {
  expect(parsePartitionArguments(['a', 'b,c,'], {})).toEqual({ shape: 'groups', groups: [['a'], ['b', 'c']] });
  expect(parsePartitionArguments(['a'], { oneWay: true })).toEqual({ shape: 'groups', groups: [['a']], oneWay: true });
  expect([parsePartitionArguments([], { isolate: true }), parsePartitionArguments([], { oneWay: 'a' })]).toEqual([
    { shape: 'isolate' },
    { shape: 'one-way', node: 'a' },
  ]);
  expect(() => parsePartitionArguments([], {})).toThrow('Name either the sides or one shape.');
  expect(() => parsePartitionArguments(['a'], { ring: true })).toThrow('not several');
});
