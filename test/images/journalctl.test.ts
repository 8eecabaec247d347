import { appendFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test, vi } from 'vitest';
import { createNodeRoot, runsNodePrograms } from '../fakes/node-root.ts';

let node: ReturnType<typeof createNodeRoot>;
beforeEach(({ skip }) => {
  skip(!runsNodePrograms, 'the programs of nodes need Linux');
  node = createNodeRoot();
  node.declare('db.service', '[Service]', 'X-Runit=db', 'X-Log=/var/log/db.log');
  node.write('/etc/service/web/run', '');
});

const at = (second: number) => `2020-03-01T10:00:${String(second).padStart(2, '0')}`;
const append = (path: string, text: string) => appendFileSync(join(node.root, path), text);

/** Returns the last word of each message. */
function listWords(...args: readonly string[]): string {
  const { stdout, stderr } = node.journalctl('-o', 'cat', ...args);
  expect(stderr).toBe('');
  return (stdout.match(/\S+$/gm) ?? []).join(' ');
}

function writeLogs() {
  node.write('/var/log/db.log.1', `${at(1)}.000Z|1|raft|INFO| one\n`);
  node.write('/var/log/db.log', `${at(3)}.000Z|2|raft|ERR| three\n  continued\n${at(5)}.000Z|3|raft|WARN| five\n`);
  node.write('/var/log/services/web/@400000005e5b87ac00000000.s', `${at(2)}.00000 two\n`);
  node.write('/var/log/services/web/current', `${at(4)}.00000 Four\n`);
}

test.for([
  ['--no-pager', 'one two three continued Four five'],
  ['-r', 'five Four continued three two one'],
  ['-n 3', 'continued Four five'],
  ['-n +2', 'one two'],
  ['-rn2', 'five Four'],
  ['-xeu web', 'two Four'],
  ['-u w* -n1', 'Four'],
  ['-t db -p err', 'three continued'],
  ['-p warning..warning', 'five'],
  ['-g ^f', 'Four'],
  [`--since ${at(2)} --until=${at(3)}`, 'two three continued'],
  ['-S 2020-03-01T11:00:05+01:00', 'five'],
  ['--since -1h', ''],
  ['-b', ''],
])('`journalctl %s` selects from all files, merged by time', ([line = '', words]) => {
  writeLogs();
  expect(listWords(...line.split(' '))).toBe(words);
});

test('reads the time and the level of each product', () => {
  const year = new Date().getUTCFullYear();
  const lines = [
    ['3', `${year}-01-01T00:00:07.250Z|00001|raft|ERR|Open vSwitch`],
    ['2', `${year}-01-01 00:00:07.250 UTC [12] app@app FATAL:  PostgreSQL`],
    ['4', `${year}-01-01 00:00:07,250 WARNING: Patroni`],
    ['3', `time="${year}-01-01T02:00:07.25+02:00" level=error msg="LXD"`],
    ['4', `{"level":"warn","ts":"${year}-01-01T00:00:07.250000Z","msg":"etcd"}`],
    ['4', `1:M 01 Jan ${year} 00:00:07.250 # Valkey`],
    ['3', 'Jan 01 00:00:07.250 [41] node-1 corosync error   [TOTEM ] Corosync'],
    ['5', 'Jan 01 00:00:07.250 node-1 pacemakerd          [52] (main) \tnotice: Pacemaker'],
    ['6', `I, [${year}-01-01T00:00:07.250 #00000]     INFO -- : pcsd`],
    ['1', `${year}-01-01T00:00:07.25000 [ALERT]    (8) : HAProxy`],
  ] as const;
  // Between them are lines of another time, which a line whose own is not understood would inherit.
  node.write('/var/log/db.log', lines.map(([, line]) => `${at(0)}Z -\n${line}\n`).join(''));
  const entries = node.journalctl('-o', 'json', '-g', '[^-]$').stdout.trim().split('\n');
  expect(entries.map((entry) => JSON.parse(entry) as unknown)).toMatchObject(
    lines.map(([priority]) => ({
      PRIORITY: priority,
      __REALTIME_TIMESTAMP: `${Date.UTC(year, 0, 1, 0, 0, 7, 250)}000`,
    })),
  );
});

test('takes the crash of a program for an error, although it names no level', () => {
  const errors = [
    'Traceback (most recent call last):',
    'yaml.parser.ParserError: while parsing',
    'panic: no member',
    '*** FATAL CONFIG FILE ERROR ***',
  ];
  const lines = [...errors, 'Errors so far: 0'].map((line) => `${at(4)}.00000 ${line}\n`);
  node.write('/var/log/services/web/current', lines.join(''));
  expect(node.journalctl('-p', 'err', '-o', 'cat').stdout).toBe(`${errors.join('\n')}\n`);
});

test('prints the formats of journalctl, and no control characters', () => {
  node.write('/var/log/services/web/current', `${at(4)}.00000 "ä"\u001b]0;title\n`);
  expect(node.journalctl().stdout).toMatch(/^Mar 01 10:00:04 \S+ web: "ä"\\x1b\]0;title\n$/);
  expect(node.journalctl('-o', 'short-iso', '--no-hostname').stdout).toMatch(/^2020-03-01T10:00:04\+00:00 web: /);
  expect(JSON.parse(node.journalctl('-ojson').stdout)).toMatchObject({
    MESSAGE: '"ä"\u001b]0;title',
    _SYSTEMD_UNIT: 'web.service',
  });
  expect(node.journalctl('-u', 'db')).toMatchObject({ code: 0, stdout: '-- No entries --\n' });
});

test('loses no line of a log of many blocks, in either direction', () => {
  const numbers = Array.from({ length: 11_000 }, (_, index) => String(index));
  node.write('/var/log/db.log', numbers.map((number) => `${at(1)}Z ${number}`).join('\n'));
  expect(listWords('-r')).toBe(numbers.toReversed().join(' '));
  expect(listWords('-n', '10500')).toBe(numbers.slice(500).join(' '));
});

test('continues after a cursor, even within one second and through a rotation', () => {
  writeLogs();
  const cursor = /^-- cursor: (.*)/m.exec(node.journalctl('-u', 'web', '-n', '0', '--show-cursor').stdout)?.[1];
  append('/var/log/db.log', `${at(5)}.000Z six\n`);
  renameSync(join(node.root, '/var/log/db.log'), join(node.root, '/var/log/db.log.2'));
  node.write('/var/log/db.log', `${at(6)}.000Z seven\n`);
  expect(listWords(`--after-cursor=${cursor}`)).toBe('six seven');
  expect(listWords(`--after-cursor=${cursor}`, '-r')).toBe('seven six');
});

test('follows a log through a rotation, and waits for the end of a line', async () => {
  const current = '/var/log/services/web/current';
  node.write(current, `${at(1)}.00000 old\n${at(2)}.00000 first\n`);
  const output = node.startJournalctl('-fn1', '-o', 'cat');
  const sees = (text: string) => vi.waitFor(() => expect(output()).toBe(text), 20_000);
  await sees('first\n');
  append(current, `${at(3)}.00000 second\n${at(4)}.00000 thi`);
  await sees('first\nsecond\n');
  append(current, 'rd\n');
  renameSync(join(node.root, current), join(node.root, '/var/log/services/web/@400000005e5b87ac00000000.s'));
  node.write(current, `${at(5)}.00000 fourth\n`);
  await sees('first\nsecond\nthird\nfourth\n');
  node.write('/var/log/db.log', 'new\n');
  await sees('first\nsecond\nthird\nfourth\nnew\n');
});

test.for([
  ['--since soon', 'Failed to parse timestamp: soon'],
  ['--since 2020-13-01', 'Failed to parse timestamp'],
  ['-n many', "The match 'many' is not supported"],
  ['-p loud', 'Unknown log level loud'],
  ['-g (', 'Bad pattern'],
  ['-o verbose', "The output format 'verbose' is not supported"],
  ['-b -1', 'only when its present boot began'],
  ['-k', 'no kernel'],
  ['--vacuum-size=1M', 'The option --vacuum-size is not supported'],
])('`journalctl %s` fails', ([line = '', message = '']) => {
  expect(node.journalctl(...line.split(' '))).toEqual({
    code: 1,
    stdout: '',
    stderr: expect.stringContaining(message),
  });
});
