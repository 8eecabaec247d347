import { expect, it } from 'vitest';
import type { Operator } from '../../core/steps/step.ts';
import { describeUnreplicatedWrites, describeDivergentWrites, parseOvsdbDump } from './ovsdb-replica-comparer.ts';

type Switches = Readonly<Record<string, string>>;
const nb = { id: 'nb', short: 'OVN NB' };

/** The output of `ovsdb-client backup` for switches with these names and contents. */
function backup(switches: Switches): string {
  const rows = Object.fromEntries(Object.entries(switches).map(([name, ports]) => [name, { name, ports }]));
  return `OVSDB JSON 2 0\n{}\nOVSDB JSON 9 0\n${JSON.stringify({ _date: 1, _comment: 'x', Logical_Switch: rows })}\n`;
}

/** Each node has these contents one after the other, and then keeps the last. `later` has written its file last. */
function operator(contents: Readonly<Record<string, Switches[]>>, later = ''): Operator {
  return {
    runWithLargeOutput: async ({ node }) => {
      const own = contents[node] ?? [];
      return backup((own.length > 1 ? own.shift() : own[0]) ?? {});
    },
    run: async ({ node }) => (node === later ? '2.5' : '2.25'),
    attempt: () => expect.fail('not used'),
    readFile: () => expect.fail('not used'),
    listFolder: () => expect.fail('not used'),
    readFolder: () => expect.fail('not used'),
  };
}

it('refuses output without rows, so that it is never taken for an empty database', () => {
  expect(() => parseOvsdbDump('OVSDB JSON 2 0\n{}\n')).toThrow('cannot be read');
});

it('counts rows that a backup lacks, has in an old state, or should have deleted', async () => {
  const nodes = operator({ a: [{ same: '', added: '', changed: 'new' }], b: [{ same: '', changed: 'old', gone: '' }] });
  expect(await describeUnreplicatedWrites(nodes, nb, 'a', 'b')).toBe(
    'OVN NB on b lacks writes of a to 3 rows: Logical_Switch changed, Logical_Switch gone, Logical_Switch added',
  );
});

it('does not count writes that are on their way', async () => {
  const nodes = operator({
    a: [
      { busy: '1', late: '' },
      { busy: '3', late: '' },
    ],
    b: [
      { busy: '2', brief: '' },
      { busy: '4', late: '' },
    ],
  });
  expect(await describeUnreplicatedWrites(nodes, nb, 'a', 'b')).toBeNull();
});

it('counts a changed row of two backups only for the one that was written later', async () => {
  const nodes = operator({ a: [{ row: 'new' }], b: [{ row: 'old' }] }, 'a');
  expect(await describeDivergentWrites(nodes, nb, 'a', 'b')).toContain('1 row: Logical_Switch row');
  expect(await describeDivergentWrites(nodes, nb, 'b', 'a')).toBeNull();
});

it('counts a changed row for both if a compaction hides which was written later', async () => {
  const nodes = operator({ a: [{ row: 'new' }], b: [{ row: 'old' }] });
  const compacted: Operator = { ...nodes, run: async (command) => (command.node === 'b' ? '' : nodes.run(command)) };
  expect(await describeDivergentWrites(compacted, nb, 'a', 'b')).toContain('1 row');
  expect(await describeDivergentWrites(compacted, nb, 'b', 'a')).toContain('1 row');
});

it('lets the backup report when a late row has changed, and reads it again only then', async () => {
  const nodes = operator({ a: [{ late: '' }], b: [{}, {}, { late: '' }] });
  const requests: unknown[] = [];
  const run: Operator['run'] = async ({ words }) => {
    requests.push((JSON.parse(String(words.at(-1))) as unknown[])[1]);
    return '[{"rows":[]}]';
  };
  expect(await describeUnreplicatedWrites({ ...nodes, run }, nb, 'a', 'b', { timeoutMs: 5000 })).toBeNull();
  expect(requests).toMatchObject([{ op: 'select' }, { op: 'wait', until: '!=', rows: [] }, { op: 'select' }]);
});
