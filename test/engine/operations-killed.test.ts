import { rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { runAndKill } from './killed-backend.ts';
import { quorateOk, deployOperatedLab } from './operated-lab.ts';
import { buildCli, quorate } from './quorate.ts';
import { expectWrites } from './expect-safe.ts';

beforeAll(buildCli, 300_000);

const killedAt = async (title: RegExp, ...words: string[]) =>
  expect(await runAndKill((step) => title.test(step), new Promise(() => {}), ...words, '--yes')).toMatchObject({
    over: false,
  });

test('`finish` completes a replacement, a recovery and a load that were killed', { timeout: 900_000 }, async () => {
  const lab = await deployOperatedLab('killed', 'etcd');
  const value = (node: string) => lab.read(node, 'etcdctl get greeting --print-value-only');
  const finished = async () => {
    await lab.seen(({ warnings }) => warnings.some(({ code }) => code === 'change/interrupted'));
    await quorateOk('finish', lab.name);
  };
  await lab.read('node-1', 'etcdctl put greeting saved');
  const file = join(tmpdir(), `${lab.name}.db`);
  onTestFinished(() => rm(file, { force: true }));
  await quorateOk('data', 'save', lab.name, file);

  await quorateOk('kill', lab.name, 'node-3');
  await killedAt(/^Remove (the container|node-3$)|^Delete/, 'member', 'replace', lab.name, 'node-3');
  await finished();
  expect((await lab.green()).nodes).toHaveLength(3);

  await lab.read('node-1', 'etcdctl put greeting later');
  await killedAt(/^Stop etcd/, 'data', 'load', lab.name, file);
  await finished();
  await lab.green();
  expect(await value('node-3')).toBe('saved');

  for (const node of ['node-1', 'node-2']) await quorateOk('kill', lab.name, node);
  await lab.seen(({ databases }) => databases.every(({ replicas }) => replicas.every(({ kind }) => kind !== 'leader')));
  // As an interrupted restore leaves it.
  await lab.read('node-3', 'mkdir -p /var/lib/etcd/alone/member');
  await killedAt(/^Record/, 'do', lab.name, 'recover-quorum', 'node-3');
  await finished();
  expect(await value('node-3')).toBe('saved');
  for (const node of ['node-1', 'node-2']) await quorateOk('member', 'replace', lab.name, node, '--yes');
  expect((await lab.green()).nodes).toHaveLength(3);
});

test('an upgrade that was killed goes on where it was', { timeout: 600_000 }, async () => {
  const lab = await deployOperatedLab('killed-upgrade', 'etcd', '--set', 'version=previous');
  await lab.read('node-1', 'etcdctl put greeting hello');
  await killedAt(/^Install/, 'do', lab.name, 'upgrade', 'node-2');
  expect(await quorateOk('do', lab.name, 'upgrade', '--yes')).toMatch(/lost/);
  const { nodes } = await lab.green();
  expect(nodes).toMatchObject([1, 2, 3].map(() => ({ versions: { etcd: expect.stringMatching(/^3\.5/) } })));
  expect(await lab.read('node-2', 'etcdctl get greeting --print-value-only')).toBe('hello');
});

test('`finish` completes a replacement that was killed between the member and its container', async () => {
  const lab = await deployOperatedLab('half-removed', 'etcd');
  await quorateOk('kill', lab.name, 'node-3');
  // It keeps the step from ending, after its work is done.
  const slow = `printf '#!/bin/sh\\n/usr/bin/etcdctl "$@" || exit\\n[ "$2" != remove ] || sleep 5\\n' | install /dev/stdin /usr/local/bin/etcdctl`;
  for (const node of ['node-1', 'node-2']) await lab.read(node, slow);
  const removed = lab.read('node-1', '[ "$(etcdctl member list | wc -l)" = 2 ]');
  await runAndKill(0, removed, 'member', 'replace', lab.name, 'node-3', '--yes');
  await quorateOk('finish', lab.name);
  expect((await lab.green()).nodes).toHaveLength(3);
});

test('a load that is killed while PostgreSQL reads the file changes nothing, and leaves no scratch server', async () => {
  const lab = await deployOperatedLab('killed-load', 'postgres', '--nodes', '1');
  const file = join(tmpdir(), `${lab.name}.sql`);
  onTestFinished(() => rm(file));
  await lab.read('node-1', "psql -c 'CREATE TABLE earlier ()' app");
  await writeFile(file, 'CREATE TABLE loaded (); SELECT pg_sleep(1000);');
  const servers = (count: number) => lab.read('node-1', `test $(pgrep -cf '^postgres:.*checkpointer') = ${count}`);
  await runAndKill(0, servers(2), 'data', 'load', lab.name, file, '--yes');
  await servers(1);
  await lab.read('node-1', '! ls -d /var/tmp/quorate-data.*');
  expect(await lab.sh('node-1', "psql -c 'TABLE earlier' app")).toMatchObject({ exitCode: 0 });
});

test.for(['current', 'previous'])(
  'after all nodes of etcd (%s) were killed, each new member gets the last write',
  async (version) => {
    const lab = await deployOperatedLab('all-killed', 'etcd', '--set', `version=${version}`);
    // Before its first write, etcd 3.4 stores no position.
    await lab.read('node-3', 'etcdctl put first kept && applied-index /var/lib/etcd/member/snap/db');
    await quorateOk('kill', lab.name, 'node-3');
    await lab.read('node-2', 'etcdctl put last kept');
    await quorateOk('kill', lab.name);
    const recoverWith = async (node: string) => {
      await quorateOk('start', lab.name, node);
      await lab.seen(
        ({ databases }) => databases[0]?.replicas.some((one) => one.answers && one.index !== null) === true,
      );
      return quorate('do', lab.name, 'recover-quorum', node, '--yes');
    };
    expect(await recoverWith('node-3')).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('only up to') });
    await quorateOk('kill', lab.name, 'node-3');
    const { exitCode, stderr } = await recoverWith('node-2');
    expect(exitCode, stderr).toBe(0);
    await quorateOk('member', 'replace', lab.name, 'node-1', '--yes');
    expectWrites(await lab.read('node-1', 'etcdctl get last --print-value-only')).toBe('kept');
  },
);
