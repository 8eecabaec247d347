import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseOvsdbFile } from '../../electron/products/ovn/data/read-database.ts';
import type { DataFile, LoadedData } from '../../shared/public/data.ts';
import { northboundFile, northboundPath } from '../fakes/products/northbound-files.ts';
import { expectWrites } from './expect-safe.ts';
import { quorateJson, buildCli, inspectWithCli, quorate, startQuorate } from './quorate.ts';

const folder = mkdtempSync(join(tmpdir(), 'quorate-data-'));
const site = northboundPath('site-23.03-clustered');
const lab = `data-${process.pid}`;

beforeAll(buildCli, 300_000);
afterAll(() => rmSync(folder, { recursive: true }));

/** A file with the old schema of the site, and this many switches. */
function fileWith(switches: number): string {
  const contents = parseOvsdbFile(northboundFile('site-23.03-backup'));
  for (let n = 0; n < switches; n++)
    contents.rows('Logical_Switch').set(`00000000-0000-4000-8000-${String(n).padStart(12, '0')}`, { name: `s${n}` });
  const path = join(folder, `${switches}.db`);
  writeFileSync(path, contents.toFile());
  return path;
}

async function on(...words: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await quorate('exec', '-n', lab, 'leader-nb', '--', ...words);
  expect(exitCode, stderr).toBe(0);
  return stdout.trim();
}

describe.each([
  { recipe: 'ovn-raft', nodes: 3, socket: '/var/run/ovn/ovnnb_db.sock' },
  { recipe: 'microovn', nodes: 1, socket: '/var/snap/microovn/common/run/ovn/ovnnb_db.sock' },
  { recipe: 'ovn-active-backup', nodes: 2, socket: '/var/run/ovn/ovnnb_db.sock' },
  { recipe: 'ovn-pacemaker', nodes: 2, socket: '/var/run/ovn/ovnnb_db.sock' },
])('$recipe', { timeout: 400_000 }, ({ recipe, nodes, socket }) => {
  const nbctl = (...words: readonly string[]) => on('ovn-nbctl', `--db=unix:${socket}`, ...words);
  const switches = async () => (await nbctl('--bare', '--columns=name', 'list', 'Logical_Switch')).split(/\s+/).sort();
  const listeners = () => nbctl('--columns=target,inactivity_probe', 'list', 'Connection');
  const saved = join(folder, `${recipe}.db`);

  beforeAll(async () => {
    const { exitCode, stderr } = await quorate('deploy', recipe, '--name', lab, '--nodes', String(nodes));
    expect(exitCode, stderr).toBe(0);
  }, 400_000);
  afterAll(() => quorate('destroy', lab, '--yes'), 240_000);

  it("saves a file that OVN's own tool reads", async () => {
    const { has } = await quorateJson<DataFile>('data', 'save', lab, saved);
    expect(has[0]).toEqual({ kind: 'Logical_Switch', count: 1, text: '1 switch' });
    await quorateJson('cp', lab, saved, 'leader-nb:/root/saved.db');
    const query = '["OVN_Northbound",{"op":"select","table":"Logical_Switch","where":[],"columns":["name"]}]';
    expect(await on('ovsdb-tool', 'query', '/root/saved.db', query)).toBe('[{"rows":[{"name":"ls0"}]}]');
  });

  it("loads a site's network without its settings, and stays healthy", async () => {
    const [own, bytes, before] = [await listeners(), readFileSync(site), await inspectWithCli(lab)];
    const { leftOut } = await quorateJson<LoadedData>('data', 'load', lab, site, '--yes');
    expect(leftOut).toHaveLength(6);
    expect([await switches(), await listeners()]).toEqual([['büro', 'ls0'], own]);
    expect(await on('ovsdb-client', 'backup', `unix:${socket}`)).not.toMatch(/192\.0\.2\.|\/etc\/site/);
    const { state, warnings } = await inspectWithCli(lab);
    expect([state, warnings.map(({ code }) => code)]).toEqual(['complete', before.warnings.map(({ code }) => code)]);
    expect(readFileSync(site).equals(bytes)).toBe(true);
  });

  it('gets its earlier network back from the saved file', async () => {
    await quorateJson('data', 'load', lab, saved);
    expect(await nbctl('lsp-list', 'ls0')).toContain('(vm1)');
    expect(await switches()).toEqual(['ls0']);
  });

  if (recipe !== 'ovn-raft') return;

  it('refuses bad files with exit code 2, and changes nothing', async () => {
    const [southbound, cut] = [join(folder, 'sb.db'), join(folder, 'cut.db')];
    await quorateJson('cp', lab, 'node-1:/var/lib/ovn/ovnsb_db.db', southbound);
    writeFileSync(cut, readFileSync(site).subarray(0, -10));
    const refusals = { [southbound]: 'is a Southbound', [cut]: 'is truncated', [fileWith(5000)]: '--memory ' };
    for (const [file, why] of Object.entries(refusals))
      expect(await quorate('data', 'load', lab, file)).toMatchObject({
        exitCode: 2,
        stderr: expect.stringContaining(why),
      });
    expect(await switches()).toEqual(['ls0']);
  });

  it.each(['a cancel', 'a failure', 'the loss of the leader'])(
    'keeps the new network and later writes after %s beyond the transaction',
    async (how) => {
      // The load waits in this command, whose end the test can choose.
      const waiting = 'ovn-nbctl.*--wait=[s]b';
      await on('sed', '-i', '2i case "$*" in *--wait=sb*) sleep 100 ;; esac', '/usr/local/bin/ovn-nbctl');
      const { child, ended } = startQuorate(['data', 'load', lab, site]);
      await on('timeout', '120', 'sh', '-c', `until pgrep -f '${waiting}'; do sleep 0.1; done`);
      await on('sed', '-i', '2d', '/usr/local/bin/ovn-nbctl');
      expect(await switches()).toEqual(['büro', 'ls0']);
      await on('ovn-nbctl', 'ls-add', 'since');
      if (how === 'a cancel') child.kill('SIGINT');
      else if (how === 'a failure') await on('pkill', '-f', waiting);
      else execFileSync('docker', ['kill', `${lab}-${await on('hostname')}`]);
      const { exitCode, stderr } = await ended;
      await quorateJson('start', lab);
      await quorateJson('wait', lab);
      expect([exitCode === 0, stderr]).toEqual([false, expect.stringContaining(`${lab} has the new data.`)]);
      expectWrites(await switches()).toEqual(['büro', 'ls0', 'since']);
      await quorateJson(
        'data',
        'load',
        lab,
        /quorate data load \S+ (\S+\.db)/.exec(stderr)?.[1] ?? expect.fail(stderr),
      );
      expect(await switches()).toEqual(['ls0']);
      await quorateJson('trace', lab, 'vm1', 'vm2', '--send');
    },
  );

  it('says that a program was killed for memory, and says it of no later kill', async () => {
    const run = (script: string) => quorate('exec', '-n', lab, 'node-3', '--', 'perl', '-e', script);
    expect(await run('my @all; push @all, "x" x 1e7 for 1 .. 100')).toMatchObject({
      exitCode: 137,
      stderr: expect.stringContaining('ran out of memory'),
    });
    expect(await run('kill KILL => $$')).toMatchObject({ exitCode: 137, stderr: '' });
  });

  it('has all of the file or nothing, and no file in the node, after kill -9', async () => {
    const filesInNode = () => on('find', '/tmp', '/var/tmp', '-type', 'f');
    const before = await filesInNode();
    // The node would be done too soon to be seen at it.
    const slow = '/usr/local/bin/mktemp';
    await on('sh', '-c', `printf '#!/bin/sh\\nsleep 5\\nexec /usr/bin/mktemp\\n' | install /dev/stdin ${slow}`);
    const { child, ended } = startQuorate(['data', 'load', lab, fileWith(100)]);
    const arrival = on('timeout', '120', 'sh', '-c', 'until pgrep -f "bin/[m]ktemp"; do sleep 0.1; done');
    expect(await Promise.race([arrival, ended])).toEqual(expect.any(String));
    child.kill('SIGKILL');
    expect((await ended).stdout).toBe('');
    await on('rm', slow);
    expect(await quorate('finish', lab)).toMatchObject({ exitCode: 0 });
    await on('sh', '-c', '! pgrep -f "ovsdb-client.* [r]estore"');
    expect([1, 102]).toContain((await switches()).length);
    expect(await filesInNode()).toBe(before);
  });

  it("reaches a router that has the address of the demo's leftover interface", async () => {
    const network = `--if-exists lsp-del vm1 -- ls-add own -- lr-add gate -- lrp-add gate gate-own 02:00:00:00:07:01 10.0.0.1/24
      -- lsp-add own own-gate -- set logical_switch_port own-gate type=router addresses=router options:router-port=gate-own`;
    await nbctl(...network.split(/\s+/));
    expect(await quorate('do', lab, 'add-workload', 'node-1', '--set', 'switch=own')).toMatchObject({ exitCode: 0 });
    const ping = await quorate('exec', '-n', lab, 'node-1', '--', 'ping', '-c1', '-w20', '-I', 'own-1', '10.0.0.1');
    expect(ping.stdout).toContain('ttl=254');
  });

  it('keeps an interface of that name which the user has given another port', async () => {
    const vsctl = (words: string) => quorate('exec', '-n', lab, 'node-2', '--', 'ovs-vsctl', ...words.split(' '));
    await nbctl('--if-exists', 'lsp-del', 'vm2');
    await vsctl('set interface vm2 external-ids:iface-id=mine');
    await quorateJson('do', lab, 'add-workload', 'node-2', '--set', 'switch=own');
    expect((await vsctl('list-ports br-int')).stdout).toContain('vm2');
  });
});
