import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from 'vitest';
import { PcapReader } from '../../electron/lib/pcap.ts';
import { createDirectClient } from '../../electron/lib/rpc/direct-client.ts';
import { createWorkbench } from '../../electron/backend/workbench.ts';
import type { PacketRow } from '../../shared/model/capture.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { quorateJson, buildCli, cli, inspectWithCli, testStateEnvironment, quorate } from './quorate.ts';
import { until } from './until.ts';

/** `quorate capture` on a real lab. The last tests take the lab apart. */
const lab = `capture-${process.pid}`;
const long = { timeout: 300_000 };
const folder = mkdtempSync(join(tmpdir(), 'quorate-capture-'));

const docker = async (...words: string[]) => (await promisify(execFile)('docker', words)).stdout.trim();
const tcpdumps = () => docker('ps', '--all', '--format', '{{.Names}}', '--filter', `name=${lab}-node-.*-capture`);

/** Starts a capture, and resolves when it listens. Nobody reads its stdout yet. */
async function capturing(...words: readonly string[]) {
  const child = spawn(process.execPath, [cli, 'capture', lab, ...words], {
    env: { ...process.env, ...testStateEnvironment },
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  let stderr = '';
  child.stderr.on('data', (data: Buffer) => (stderr += data.toString()));
  const ended = Promise.all([once(child, 'exit'), once(child.stderr, 'close')]).then(() => ({
    exitCode: child.exitCode,
    stderr,
  }));
  const says = (pattern: RegExp) =>
    until(
      () => pattern.exec(stderr),
      () => stderr,
      240_000,
    );
  await says(/^Capturing|^quorate:/m);
  expect(stderr).not.toContain('quorate:');
  return { child, ended, says };
}

/** The rows of a capture that runs during `work`. */
async function rowsDuring(words: readonly string[], work: () => Promise<unknown>): Promise<readonly PacketRow[]> {
  const { child, ended } = await capturing(...words, '--json');
  const output = text(child.stdout);
  await work();
  child.kill('SIGINT');
  expect(await ended).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('None were dropped.') as string });
  return (await output)
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line) as PacketRow);
}

const ping = (...words: readonly string[]) => quorate('exec', lab, 'node-1', 'ping', '-c', '3', '-i', '0.2', ...words);
let view: LabView;
const addressOf = (index: number) =>
  view.nodes[index]?.addresses.find(({ network }) => network.endsWith('mgmt'))?.address ?? '';

beforeAll(async () => {
  await buildCli();
  expect(await quorate('deploy', 'ovn-raft', '--name', lab)).toMatchObject({ exitCode: 0 });
  view = await inspectWithCli(lab);
}, 600_000);
afterEach(async () => {
  let left = '';
  await until(
    async () => ((left = await tcpdumps()) === '' ? true : null),
    () => left,
    60_000,
  );
}, 90_000);
afterAll(async () => {
  await quorate('destroy', lab, '--yes');
  await rm(folder, { recursive: true });
}, 120_000);

test('a link has each packet between its nodes once, in every network and by time', long, async () => {
  const rows = await rowsDuring(['node-1,node-2', '--link', 'icmp or udp port 6081'], async () => {
    await ping(addressOf(1));
    await ping(addressOf(2));
    await ping('-I', 'vm1', '10.0.0.2');
  });
  const pings = rows.filter((row) => /echo re/.test(row.text));
  const lines = pings.map((row) => `${row.network} ${row.from} ${row.to} ${row.service}`);
  const thrice = (network: string, service: string) =>
    [1, 2, 3].flatMap(() => [`${network} node-1 node-2 ${service}`, `${network} node-2 node-1 ${service}`]);
  expect(lines).toEqual([...thrice('mgmt', 'ICMP'), ...thrice('underlay', 'Geneve')]);
  expect(pings.at(-1)?.text).toMatch(/^VNI \d+, port \d+ to \d+: 10.0.0.2 → 10.0.0.1 ICMP echo reply$/);
});

test('an election is seen from all sides, and the file has the same packets', long, async () => {
  const file = join(folder, 'election.pcap');
  const leader = 'databases.nb.quorum.leader';
  const old = (await inspectWithCli(lab)).databases[0]?.replicas.find(({ kind }) => kind === 'leader')?.node;
  const rows = await rowsDuring(['all', 'tcp port 6643', '--network', 'mgmt', '-w', file], async () => {
    await quorateJson('partition', lab, old ?? '');
    await quorateJson('wait', lab, '--for', `${leader} != ${old}`);
    await quorateJson('heal', lab);
  });
  const vote = rows.findIndex((row) => /vote_reply: granted/.test(row.text));
  const asked = rows.slice(0, vote).findLast((row) => row.text.includes('vote_request') && row.to === rows[vote]?.from);
  expect(asked).toMatchObject({ from: rows[vote]?.to, service: 'NB Raft' });
  expect(rows.some((row) => row.from === old && row.text.includes('retransmission'))).toBe(true);
  expect(new PcapReader().push(await readFile(file)).map(({ epochMicros }) => epochMicros)).toEqual(
    rows.map(({ micros }) => micros),
  );
  await rm(file);
});

test('the app marks the messages that a cut of one way loses, and not their way back', long, async () => {
  const workbench = createWorkbench();
  onTestFinished(() => workbench.close());
  const client = createDirectClient(() => workbench.handlers);
  await client.call('engine.look', {});
  await quorateJson('wait', lab);
  const replicas = (await inspectWithCli(lab)).databases[0]?.replicas ?? [];
  const [from = '', to = ''] = ['leader', 'voter'].map((role) => replicas.find(({ kind }) => kind === role)?.node);
  let id = '';
  client.subscribe('capture', { lab }, ({ capture }) => (id = capture?.id ?? ''));
  await client.call('capture.start', { lab, nodes: [from, to], link: true, network: 'mgmt' });
  await quorateJson('link', lab, from, to, '--cut', '--one-way', '--port', '6643');
  const lost = async (service: string) => {
    const { rows } = await client.call('capture.sequence', { id, service, folds: true, count: 1000 });
    return rows.flatMap((row) => (row.type === 'message' && row.fate === 'lost' ? [row] : []));
  };
  await until(async () => (await lost('NB Raft')).find(({ name }) => name === 'append_request') ?? null);
  await quorateJson('heal', lab);
  expect(new Set((await lost('NB Raft')).map((row) => `${row.from} ${row.to}`))).toEqual(new Set([`${from} ${to}`]));
  expect(await lost('SB Raft')).toEqual([]);
  await client.call('capture.stop', { lab });
});

test.each(['tcp prot 1', '-w/tmp/x', 'tcp; echo $(id)'])(
  'tcpdump refuses the filter %j, and the file is kept',
  long,
  async (filter) => {
    const file = join(folder, 'old.pcap');
    await writeFile(file, 'old');
    const ended = await quorate('capture', lab, 'node-1', '--network', 'mgmt', '-w', file, '--', filter);
    expect(ended).toMatchObject({
      exitCode: 2,
      stdout: '',
      stderr: expect.stringMatching(/^quorate: tcpdump: /) as string,
    });
    expect([await readdir(folder), await readFile(file, 'utf8')]).toEqual([['old.pcap'], 'old']);
  },
);

test('a reader that is stuck costs packets, which are reported', long, async () => {
  const { child, ended } = await capturing('node-1', 'icmp', '--network', 'mgmt');
  await quorate('exec', lab, 'node-1', 'ping', '-f', '-q', '-c', '15000', '-s', '1400', addressOf(1));
  child.stdout.resume();
  child.kill('SIGINT');
  expect((await ended).stderr).toMatch(/[\d,]+ packets are missing/);
});

test('a closed pipe ends it', long, async () => {
  const { child, ended } = await capturing('node-1', '--network', 'mgmt');
  child.stdout.destroy();
  expect(await ended).toMatchObject({ exitCode: 0 });
});

test('kill -9 leaves no tcpdump, even if it sees no packets', long, async () => {
  const { child, ended } = await capturing('node-1', 'udp port 9');
  expect((await tcpdumps()).split('\n')).toHaveLength(2);
  child.kill('SIGKILL');
  await ended;
});

test('it goes on at a paused node, and ends when that is killed', long, async () => {
  await quorateJson('pause', lab, 'node-3');
  const { ended, says } = await capturing('node-2,node-3', 'udp port 9', '--network', 'mgmt');
  await quorateJson('cut', lab, 'node-2');
  await says(/node-2 was disconnected. The capture goes on/);
  await quorateJson('kill', lab, 'node-3');
  expect(await ended).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('node-3 has stopped.') as string });
});

test('it ends with its lab', long, async () => {
  const { ended } = await capturing('node-1', 'udp port 9', '--network', 'mgmt');
  expect(await quorate('destroy', lab, '--yes')).toMatchObject({ exitCode: 0 });
  expect(await ended).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining(`${lab} was destroyed.`) as string,
  });
});
