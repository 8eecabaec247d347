import { expect, test } from 'vitest';
import { formatCompactTable, formatCsvTable, formatFramedTable } from './table.ts';

const table = {
  header: ['NAME', 'ADDRESS', 'ROLE'],
  rows: [
    ['node-1', '172.30.0.11:6686', 'voter'],
    ['node-2', '[fd00::12]:6686', 'spare'],
  ],
};

test('framed centres the headers and draws a line after every row', () => {
  expect(formatFramedTable(table)).toBe(
    `+--------+------------------+-------+
|  NAME  |     ADDRESS      | ROLE  |
+--------+------------------+-------+
| node-1 | 172.30.0.11:6686 | voter |
+--------+------------------+-------+
| node-2 | [fd00::12]:6686  | spare |
+--------+------------------+-------+
`,
  );
});

test('compact has two spaces before, between and after the columns', () => {
  expect(formatCompactTable(table)).toBe(
    '   NAME       ADDRESS       ROLE   \n' +
      '  node-1  172.30.0.11:6686  voter  \n' +
      '  node-2  [fd00::12]:6686   spare  \n',
  );
});

test('a column is at least as wide as its header', () => {
  expect(formatFramedTable({ header: ['STATUS'], rows: [['OK']] })).toBe(
    '+--------+\n| STATUS |\n+--------+\n| OK     |\n+--------+\n',
  );
});

test('csv has no header, and quotes only if necessary', () => {
  expect(
    formatCsvTable({
      header: ['a', 'b', 'c'],
      rows: [
        ['x', 'a,b', 'say "hi"'],
        ['', ' lead', 'two\nlines'],
      ],
    }),
  ).toBe('x,"a,b","say ""hi"""\n," lead","two\nlines"\n');
});
