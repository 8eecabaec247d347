import { expect, it, vi } from 'vitest';
import type { DrillView } from '../../shared/model/drill.ts';
import type { ProofView } from '../../shared/model/proof.ts';
import { runConnectionCommands, setUpUserFolder } from './daily-work.ts';
import { setUpFolderLab, getLeaderNodeName } from './folder-lab.ts';
import { runAndKill } from './killed-backend.ts';
import { quorateJson, startQuorate } from './quorate.ts';
import { expectWrites } from './expect-safe.ts';

/** What a recipe folder gets from Quorate without a line of its own. The tests share one lab. */
const lab = setUpFolderLab('etcd', 'life');
vi.setConfig({ testTimeout: 480_000 });

const user = setUpUserFolder();
const never = new Promise(() => {});
const three = ['node-1', 'node-2', 'node-3'];
const canaryKeys = () => lab.on('node-1', 'etcdctl get --prefix --keys-only quorate/');

it('keeps what was written to a lab whose deploy was killed', async () => {
  const deploy = ['deploy', 'etcd', '--name', lab.name, '--set', 'quota=4'];
  await runAndKill((title) => title === 'Start a cluster of one member', never, ...deploy);
  await lab.write('node-1', 'early');
  await runAndKill((title) => title === 'Start etcd (node-2)', never, 'finish', lab.name);
  await lab.do('finish');
  await lab.healthy();
  expect(await lab.voters('node-3')).toEqual(three);
  expectWrites(await lab.rows('node-2')).toEqual(['early']);
});

it('takes a node out of the cluster again if adding it is cancelled', async () => {
  const { child, ended } = startQuorate(['member', 'add', lab.name]);
  child.stderr.on('data', (bytes: Buffer) => bytes.includes('Start etcd (node-4)') && child.kill('SIGINT'));
  expect((await ended).exitCode).toBe(1);
  expect(await lab.on('node-1', 'etcdctl member list | wc -l')).toBe('3');
  expect((await lab.healthy()).nodes.map(({ name }) => name)).toEqual(three);
});

it('moves the leader, and is reached with the commands that inspect shows', async () => {
  const next = getLeaderNodeName(await lab.healthy()) === 'node-2' ? 'node-3' : 'node-2';
  await lab.do('do', 'move-leader', next);
  const view = await lab.healthy();
  expect(getLeaderNodeName(view)).toBe(next);
  const { serverId } = view.databases[0]?.replicas.find(({ node }) => node === next) ?? {};
  expect(await runConnectionCommands(lab.name, user, 'etcd')).toContain(`, ${serverId}, `);
});

it('advises the action that ends the space alarm', async () => {
  await lab.do('do', 'fill');
  await lab.says('Clients cannot write to etcd');
  await lab.followAdvice('status/outage');
  await lab.write('node-1', 'roomy');
});

it('advises starting a stopped service, and knows no role of a server that hangs', async () => {
  await lab.on('node-2', 'systemctl stop etcd');
  await lab.followAdvice('replica/stopped');
  await lab.healthy();
  await lab.on('node-3', 'pkill -STOP -x etcd');
  const { databases, warnings } = await lab.says('Cannot lose another node');
  await lab.on('node-3', 'pkill -CONT -x etcd');
  expect(databases[0]?.replicas[2]).toMatchObject({ kind: 'unknown', role: null });
  expect(warnings).toContainEqual(expect.objectContaining({ code: 'status/failed', node: 'node-3' }));
});

it('has no quorum on a member that is restarted alone', async () => {
  for (const node of three) await lab.do('kill', node);
  await lab.do('start', 'node-1');
  await lab.says('etcd has no quorum');
  for (const node of three.slice(1)) await lab.do('start', node);
  await lab.healthy();
});

it.each(['kill', 'process'])('loses no write in a drill with the fault %s', async (fault) => {
  await lab.healthy();
  const drill = await quorateJson<DrillView>('drill', lab.name, '--fault', fault, '--restore');
  expectWrites(drill.writes.lost ?? []).toEqual([]);
  expect(drill).toMatchObject({ target: { led: true }, writes: { lost: [] }, left: null });
  expect(drill.writes.longestGap).toBeGreaterThan(400);
  expect(drill.reads.map(({ node }) => node).toSorted()).toEqual(three);
  expect(await canaryKeys()).toBe('');
});

it('follows a partition, and loses no write in it', async () => {
  const leader = getLeaderNodeName(await lab.healthy());
  await lab.do('partition', leader);
  expect(getLeaderNodeName(await lab.says('Cannot lose another node'))).not.toBe(leader);
  await lab.do('heal');
  await lab.healthy();
  const report = await lab.experiment('split-brain');
  expectWrites(report.writes.lost ?? 0).toEqual(0);
  expect(report).toMatchObject({ verdict: 'kept', complete: true, left: [], writes: { lost: 0, refusedPresent: 0 } });
  expect(report.writes.unknown).toBeGreaterThan(0);
  expect(await canaryKeys()).toBe('');
});

it('proves its headline', async () => {
  await lab.healthy();
  const { judgement, trials } = await quorateJson<ProofView>('prove', lab.name, '--yes');
  expect([judgement, trials.map(({ happened }) => happened)]).toEqual(['right', ['writes', 'writes', 'writes']]);
});

it('goes back to a snapshot, and takes a node afterwards', async () => {
  await lab.do('snapshot take', 'saved');
  await lab.write('node-1', 'unsaved');
  await lab.do('snapshot restore', 'saved', '--yes');
  await lab.do('member add');
  expectWrites(await lab.rows('node-4')).toEqual(['early', 'roomy']);
  // The new member has replayed the writes of `fill`, so its file is as large as the quota.
  await lab.do('do', 'free-space');
});

it('removes a dead node', async () => {
  await lab.do('kill', 'node-2');
  await lab.says('Cannot lose another node');
  await lab.do('member remove', 'node-2', '--yes');
  expect(await lab.voters('node-1')).toEqual(['node-1', 'node-3', 'node-4']);
});
