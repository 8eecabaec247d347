import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { expect, it, onTestFinished, vi } from 'vitest';
import { buildCaptureArgv } from '../../../shared/text/capture-text.ts';
import { createCaptureFixture } from '../../../test/fakes/captures/captured-lab.ts';
import { udpFrame } from '../../../test/fakes/captures/frames.ts';
import { runCommandLineInProcess } from '../../../test/fakes/cli/command-line.ts';
import { PcapReader } from '../../lib/pcap.ts';

/** A lab in which node-1 sees one packet, and a folder with the file `old`. */
async function setUp(isTTY = false) {
  const lab = await createCaptureFixture();
  const listen = lab.engine.onAttach;
  lab.engine.onAttach = (program) => {
    listen(program);
    lab.sees('node-1', 3_723_000_004, udpFrame([1, 9], [2, 9], 'hi'));
  };
  const folder = await mkdtemp(join(tmpdir(), 'quorate-capture-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const old = join(folder, 'old');
  await writeFile(old, 'old');
  const stdout = Object.assign(new PassThrough(), { isTTY });
  const backend = {
    client: { call: () => Promise.resolve({ state: 'ready' }), subscribe: () => () => {} },
    openCapture: lab.open,
    stdout,
  };
  const run = (...words: readonly string[]) => runCommandLineInProcess(backend, 'capture', 'a', 'node-1', ...words);
  return { lab, folder, old, run, printed: () => (stdout.read() as Buffer | null) ?? Buffer.alloc(0) };
}

it('writes pcap into a pipe', async () => {
  const { run, printed } = await setUp();
  const { code, stderr } = await run('-c', '1');
  expect([code, new PcapReader().push(printed()).length]).toEqual([0, 1]);
  expect(stderr).toContain('The limit of 1 packet was reached. Captured 1 packet (84 B). None were dropped.');
});

it('prints a list in a terminal, and never pcap', async () => {
  const { run, printed } = await setUp(true);
  expect((await run('-w', '-')).error).toMatchObject({ message: 'pcap is binary, and stdout is a terminal.' });
  expect((await run('-c', '1')).stderr).toMatch(/^node-1 {2}node-2 {2}UDP 9 +1 +44 B$/m);
  expect(printed().toString()).toBe('01:02:03.000004  node-1 > node-2  UDP 9         44  2 bytes\n');
});

it('passes a filter as one last argument, even if it looks like an option', async () => {
  const { lab, run } = await setUp();
  await run('-c', '1', '--', '-z', '$(id);');
  expect(lab.tcpdumps.get('node-1')?.command.filter((word) => word.includes('$(id)'))).toEqual(['-z $(id);']);
});

it('reads the command that the app shows as the same request', async () => {
  const request = { nodes: ['node-1', 'node-2'], link: true, network: 'mgmt', filter: '-x y', seconds: 30 };
  const openCapture = vi.fn(() => Promise.reject(new Error('far enough')));
  const client = { call: () => Promise.resolve({ state: 'ready' }), subscribe: () => () => {} };
  const backend = { client, openCapture, stdout: new PassThrough() };
  await runCommandLineInProcess(backend, ...buildCaptureArgv('lab', request).slice(1));
  expect(openCapture).toHaveBeenCalledWith('lab', request, expect.anything());
});

it('replaces a file only by a capture that has worked', async () => {
  const { lab, run, folder, old } = await setUp();
  expect((await run('bad', '-w', old)).error).toMatchObject({ field: 'filter' });
  expect((await run('bad', '-w', join(folder, 'new'))).error).toMatchObject({ field: 'filter' });
  expect([await readdir(folder), await readFile(old, 'utf8')]).toEqual([['old'], 'old']);

  const failing = run('-w', old);
  await vi.waitFor(async () => expect(await readdir(folder)).toHaveLength(2));
  lab.tcpdumps.get('node-1')?.exit(1);
  expect(await failing).toMatchObject({ code: 1, stderr: expect.stringContaining(`${old} is unchanged.`) as string });
  expect(await readFile(old, 'utf8')).toBe('old');

  await run('-w', old, '-c', '1');
  expect(new PcapReader().push(await readFile(old))).toHaveLength(1);
});

it.each([
  [['-w', '.'], 'Cannot write ".": it is a folder.'],
  [['-w', 'no/such/file'], 'Cannot write "no/such/file": no such file or directory.'],
  [['-w', '-', '--json'], 'A list and pcap cannot both go to stdout.'],
  [['--for', '25h'], '`--for` must be at most 24 h, not 25h.'],
  [['--max-size', '5'], '`--max-size` must be at least 1 kB, not 5.'],
  [['-c', '0'], '`--count` must be at least 1, not 0.'],
])('refuses %j before it starts anything', async (words, message) => {
  const { lab, run } = await setUp();
  expect((await run(...words)).error).toMatchObject({ code: 'input/invalid', message });
  expect(lab.tcpdumps.size).toBe(0);
});
