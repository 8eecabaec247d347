import { expect, test } from 'vitest';
import { DataPathMonitor, isDataPathInterrupted } from './data-path.ts';

const ends = { from: { port: 'vm2', node: 'node-2' }, to: { port: 'vm3', address: '10.0.0.3' } };

/** A data path for which a test supplies the output of `ping`, with the time of each line. */
function pings() {
  let now = 0;
  let receive: (text: string) => void = () => undefined;
  const open = () => ({ onText: (onText: (text: string) => void) => (receive = onText), close: () => undefined });
  const path = new DataPathMonitor(
    ends,
    { open } as unknown as ConstructorParameters<typeof DataPathMonitor>[1],
    () => now,
    () => undefined,
  );
  const print = (at: number, line: string) => {
    now = at;
    receive(`${line}\n`);
  };
  return {
    path,
    answered: (at: number, n: number, ms: number) =>
      print(at, `64 bytes from 10.0.0.3: icmp_seq=${n} ttl=64 time=${ms} ms`),
    missed: (at: number, n: number) => print(at, `no answer yet for icmp_seq=${n}`),
  };
}

test('calculates when each ping was sent: its round trip before the response, or one interval before it was reported missing', () => {
  const { path, answered, missed } = pings();
  answered(1000, 1, 0.8);
  answered(1350, 2, 150);
  missed(1600, 3);
  expect(path.view(1100)?.ticks.map(({ ms }) => ms)).toEqual([-101, 100, 300]);
  expect(path.view(1100)).toMatchObject({ from: 'vm2', to: 'vm3', sent: 2, answered: 1 });
});

test('counts a ping as missed if the response arrives after the next ping was sent', () => {
  const { path, answered, missed } = pings();
  missed(1200, 1);
  answered(1250, 1, 250);
  answered(1251, 2, 50);
  expect(path.view(500)).toMatchObject({ sent: 2, answered: 1 });
  expect(path.view(500)?.ticks.map(({ ms, ok }) => [ms, ok])).toEqual([
    [500, false],
    [701, true],
  ]);
});

test('knows how long no ping was answered, once they are answered again', () => {
  const { path, answered, missed } = pings();
  answered(1000, 1, 0);
  missed(1400, 2);
  missed(1600, 3);
  expect([isDataPathInterrupted(path.view(1100)), path.view(1100)?.gap]).toEqual([true, undefined]);
  for (const n of [4, 5, 6]) answered(800 + n * 200, n, 0);
  expect([isDataPathInterrupted(path.view(1100)), path.view(1100)?.gap]).toEqual([false, 600]);
});
