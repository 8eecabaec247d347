import fc from 'fast-check';
import { expect, test } from 'vitest';
import { writeResults, type ClientHistory } from '../../../../shared/model/experiment.ts';
import { checkHistory } from './check-history.ts';

const results = { '+': 'acknowledged', '-': 'refused', '?': 'unknown' } as const;

/** @param signs a write every 500 ms, each of which takes 10 ms */
const client = (node: string, signs: string, reads: ClientHistory['reads'] = []): ClientHistory => ({
  node,
  writes: [...signs].map((sign, at) => ({ n: at + 1, ms: at * 500, took: 10, result: results[sign as '+'] })),
  reads,
});
const final = (rows: Readonly<Record<string, readonly number[]>>) =>
  new Map(Object.entries(rows).map(([node, numbers]) => [node, new Set(numbers)]));

test('fails on a history with one missing write', () => {
  const history = [client('a', '+++'), client('b', '++')];
  expect(checkHistory(history, final({ a: [1, 2, 3], b: [1, 2] }), 1500)).toMatchObject({ verdict: 'kept', lost: [] });
  expect(checkHistory(history, final({ a: [1, 2, 3], b: [1] }), 1500)).toMatchObject({
    verdict: 'lost',
    writes: { acknowledged: 5, lost: 1 },
    lost: [{ node: 'b', count: 1, first: 2, last: 2, from: 510, to: 510 }],
  });
});

test('counts a write without an acknowledgement as present or not, but never as lost', () => {
  expect(checkHistory([client('a', '+??--')], final({ a: [1, 2, 4] }), 2500)).toMatchObject({
    verdict: 'kept',
    writes: { acknowledged: 1, unknown: 2, refused: 2, lost: 0, unknownPresent: 1, refusedPresent: 1 },
  });
});

test('says unknown if nothing was acknowledged, or the rows were not read', () => {
  expect(checkHistory([client('a', '-?-')], final({ a: [2] }), 1500).verdict).toBe('unknown');
  expect(checkHistory([], final({}), 0).verdict).toBe('unknown');
  expect(checkHistory([client('a', '++')], null, 1000)).toMatchObject({
    verdict: 'unknown',
    writes: { lost: null },
    clients: [{ lost: null, staleReads: null }],
  });
});

test('ends a run of lost writes only at a lasting one, and does not let lost writes fill a gap', () => {
  expect(checkHistory([client('a', '++-+++')], final({ a: [1, 5] }), 3500)).toMatchObject({
    lost: [
      { count: 2, first: 2, last: 4 },
      { count: 1, first: 6, last: 6 },
    ],
    gaps: [
      { from: 10, to: 2010 },
      { from: 2010, to: 3500 },
    ],
  });
});

test('a short rest of a client between two writes is no gap, but a slow write or a paused client is', () => {
  const findGaps = (ms: number, took: number) => {
    const writes = [
      { n: 1, ms: 0, took: 10, result: 'acknowledged' },
      { n: 2, ms, took, result: 'acknowledged' },
    ] as const;
    return checkHistory([{ node: 'a', writes, reads: [] }], final({ a: [1, 2] }), ms + took).gaps;
  };
  expect(findGaps(900, 300)).toEqual([]);
  expect(findGaps(100, 1100)).toEqual([{ from: 10, to: 1200 }]);
  expect(findGaps(8000, 10)).toEqual([{ from: 10, to: 8010 }]);
});

test('dates a stale read by the oldest lasting write that it lacks', () => {
  const read = (ms: number, last: number) => ({ ms, took: 5, has: { a: [[1, last] as const] } });
  // Write 2 is lost, and write 3 is acknowledged at 1010.
  const reads = [read(900, 1), read(1010, 1), read(3000, 1), read(3100, 4), { ms: 3200, took: 5, has: null }];
  const checked = checkHistory([client('a', '++++'), client('b', '', reads)], final({ a: [1, 3, 4] }), 4000);
  expect(checked.stale).toEqual([{ node: 'b', ms: 3000, age: 1990 }]);
  expect(checked.clients[1]).toMatchObject({ reads: 4, failedReads: 1, staleReads: 1, maxAge: 1990 });
});

test('finds the same stale reads as a search through all writes', () => {
  const write = fc.record({ result: fc.constantFrom(...writeResults), exists: fc.boolean(), seen: fc.boolean() });
  fc.assert(
    fc.property(fc.array(write, { maxLength: 20 }), fc.nat(11_000), (drawn, ms) => {
      const writes = drawn.map((one, at) => ({ ...one, n: at + 1, ms: at * 500, took: 10 }));
      const has = { a: writes.flatMap(({ n, seen }) => (seen ? [[n, n] as const] : [])) };
      const rows = final({ a: writes.flatMap(({ n, exists }) => (exists ? n : [])) });
      const { stale } = checkHistory([{ node: 'a', writes, reads: [{ ms, took: 1, has }] }], rows, 11_000);
      const lacked = writes.filter((one) => one.result === 'acknowledged' && one.exists && !one.seen);
      const age = Math.max(0, ...lacked.map((one) => ms - one.ms - one.took));
      expect(stale).toEqual(age === 0 ? [] : [{ node: 'a', ms, age }]);
    }),
  );
});
