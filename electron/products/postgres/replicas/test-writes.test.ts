import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { classifyCommitsProgram } from './test-writes.ts';

// Each is the resource manager and the description of a record, as pg_waldump 17 prints them.
const testRow = ['Heap', 'INSERT off: 1, flags: 0x00, blkref #0: rel 1663/5/16384 blk 0'] as const;
const userRow = ['Heap', 'INSERT off: 1, flags: 0x00, blkref #0: rel 1663/5/163840 blk 25'] as const;
const statistics = ['Heap', 'DELETE xmax: 786, off: 1, flags: 0x00, blkref #0: rel 1663/5/2840 blk 3'] as const;
const truncation = [
  ['Standby', 'LOCK xid 785 db 5 rel 16390 '],
  ['XLOG', 'FPI , blkref #0: rel 1663/5/16390 fork vm blk 0 FPW'],
  ['Storage', 'TRUNCATE base/5/16390 to 1 blocks flags 7'],
  ['Heap', 'INPLACE off: 10, blkref #0: rel 1663/5/1259 blk 0'],
] as const;
const commit = ['Transaction', 'COMMIT 2027-01-04 21:07:36.132667 UTC'] as const;
const abort = ['Transaction', 'ABORT 2027-01-04 21:07:36.132667 UTC'] as const;

/** The records begin at 0/F00, and are 0x100 bytes long. */
test.for([
  ['a test row', '0/F00', [testRow, commit], ['test']],
  ['a row of the user', '0/F00', [userRow, commit], ['other']],
  ['both in one transaction', '0/F00', [userRow, testRow, commit], ['other']],
  ['a row of the user that was rolled back', '0/F00', [userRow, abort], []],
  ['a commit before the fork', '0/1100', [userRow, commit, testRow, commit], ['test']],
  ['a commit across the fork', '0/1080', [userRow, commit, testRow, commit], ['other', 'test']],
  ['the work of autovacuum', '0/F00', [statistics, commit, ...truncation, commit], ['autovacuum']],
  ['an ANALYZE after a row from before the fork', '0/1000', [userRow, statistics, commit], ['other']],
  ['a commit without records', '0/F00', [commit], ['other']],
  ['subtransactions', '0/F00', [statistics, ['Transaction', `${commit[1]}; subxacts: 8`]], ['other']],
  ['a prepared transaction', '0/F00', [testRow, ['Transaction', 'PREPARE gid a']], ['other']],
] as const)('classifies %s', ([, fork, records, expected], { skip }) => {
  skip(process.platform === 'win32', 'needs awk');
  const lines = records.map(([manager, description], index) => {
    const position = (0xf00 + index * 0x100).toString(16).toUpperCase().padStart(8, '0');
    return `rmgr: ${manager.padEnd(11)} len (rec/tot):     59/    59, tx:        739, lsn: 0/${position}, prev 0/00000E00, desc: ${description}\n`;
  });
  const options = { input: lines.join(''), encoding: 'utf8', env: { ...process.env, LC_ALL: 'C' } } as const;
  const output = execFileSync(
    'awk',
    ['-v', `fork=${fork}`, '-v', 'testFiles=5/16384', classifyCommitsProgram],
    options,
  );
  expect(output.split('\n').slice(0, -1).toSorted()).toEqual(expected);
});
