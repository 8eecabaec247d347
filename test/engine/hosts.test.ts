import { afterAll, beforeAll, expect, it } from 'vitest';
import { createIncusEngine } from '../../electron/engines/incus/incus.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { computeVerdict } from '../../shared/verdict/verdict.ts';
import { expectWrites } from './expect-safe.ts';
import { IncusCluster } from './incus-cluster.ts';
import { deployOperatedLab, quorateOk } from './operated-lab.ts';
import { quorateJson, buildCli, inspectWithCli, quorate } from './quorate.ts';
import { expectSecretInNewMember } from './secret-in-new-member.ts';
import { until } from './until.ts';

const lab = `hosts-${process.pid}`;
const remote = lab;
let cluster: IncusCluster;

beforeAll(async () => {
  [cluster] = await Promise.all([IncusCluster.open('10.218.7'), buildCli()]);
}, 240_000);
afterAll(async () => {
  await quorate('remote', 'remove', remote);
  await cluster.close();
}, 60_000);

const inspect = () => inspectWithCli(lab);
const headline = (view: LabView) => computeVerdict(view, Date.now()).text;
/** By host, because nodes that are created at the same time can be placed on any host. */
const states = ({ nodes }: LabView) => nodes.map(({ host, state }) => `${host}: ${state}`).toSorted();

it('a token gives access to the cluster, once', async () => {
  const token = await cluster.token('anna');
  expect(await quorate('remote', 'add', remote, token)).toMatchObject({ exitCode: 0, stdout: `incus:${remote}\n` });
  const again = await quorate('remote', 'add', 'again', token);
  expect(again).toMatchObject({ exitCode: 2, stdout: '' });
  expect(again.stderr).toContain('The cluster does not know this token. It was already used, or was revoked.');
  const list = await quorateJson<readonly { name: string }[]>('remote', 'list');
  // Other test files add remotes at the same time.
  expect(list.filter(({ name }) => name === remote || name === 'again')).toMatchObject([
    { name: remote, place: `incus:${remote}`, project: 'tests', state: 'ready' },
  ]);
  expect(JSON.stringify(list)).not.toContain('PRIVATE KEY');
});

it('virtual machines are refused before anything is created, because no host can run them', async () => {
  const refused = await quorate('deploy', 'ovn-raft', '--name', lab, '--on', `incus:${remote}`, '--vm');
  expect(refused.exitCode).toBe(2);
  expect(refused.stderr).toContain(
    'No host of the cluster can run virtual machines (asked: node-1, node-2 and node-3).',
  );
  expect(await cluster.hosts.ok(1, 'incus profile list --project tests --format csv')).not.toContain(lab);
});

it('a lab is spread over the hosts, and can lose any one of them', async () => {
  const deployed = await quorate('deploy', 'ovn-raft', '--name', lab, '--on', `incus:${remote}`);
  expect(deployed, deployed.stderr).toMatchObject({ exitCode: 0, stdout: `${lab}\n` });
  expect(states(await inspect())).toEqual(['node-1: running', 'node-2: running', 'node-3: running']);
  let text = '';
  await until(
    async () => {
      text = headline(await inspect());
      return text === 'Can lose any 1 node or any 1 host' ? text : null;
    },
    () => `the headline is ${text}`,
    30_000,
  );
  // The workloads reach each other through tunnels between the hosts.
  expect((await quorate('exec', lab, 'node-1', 'ping', '-c1', '-W5', '-I', 'vm1', '10.0.0.3')).exitCode).toBe(0);
});

/** Milliseconds, or null if no answer came. */
async function pingTime(from: string, to: string): Promise<number | null> {
  const { stdout } = await quorate('exec', lab, from, 'ping', '-c1', '-W2', to);
  const [, time] = /time=([\d.]+)/.exec(stdout) ?? [];
  return time === undefined ? null : Number(time);
}
const shownLinks = async () => (await inspect()).networks.flatMap(({ links = [] }) => links).length;

it('a partition cuts packets, also after a node was killed and started, until it is healed', async () => {
  await quorateOk('partition', lab, 'node-3');
  expect([await pingTime('node-1', 'node-3'), await pingTime('node-1', 'node-2')]).toEqual([null, expect.any(Number)]);
  const shown = await shownLinks();
  await quorateOk('kill', lab, 'node-3');
  await quorateOk('start', lab, 'node-3');
  expect([await pingTime('node-1', 'node-3'), await shownLinks()]).toEqual([null, shown]);
  await quorateOk('pause', lab, 'node-3');
  await quorateOk('heal', lab);
  await quorateOk('resume', lab, 'node-3');
  expect([await pingTime('node-1', 'node-3'), await shownLinks()]).toEqual([expect.any(Number), 0]);
  expect(await cluster.hosts.ok(1, 'incus profile list --project tests --format csv')).not.toContain('-links');
}, 300_000);

it('a delay holds packets back, and ends by itself', async () => {
  await quorateOk('link', lab, 'node-1', 'node-2', '--delay', '300ms', '--for', '15s');
  expect(await pingTime('node-1', 'node-2')).toBeGreaterThanOrEqual(300);
  await expect.poll(shownLinks, { timeout: 60_000, interval: 1000 }).toBe(0);
  await expect.poll(() => pingTime('node-1', 'node-2'), { timeout: 10_000 }).toBeLessThan(300);
}, 180_000);

it('a capture has the messages between the servers', async () => {
  expect(await quorateOk('capture', lab, 'node-1', 'tcp port 6643', '--list', '--for', '5s')).toContain(
    'append_request',
  );
}, 180_000);

it('another user can neither see the lab nor kill its nodes', async () => {
  await cluster.hosts.ok(1, 'incus project create other -c restricted=true');
  const access = await cluster.addRemote('other', 'other');
  for (const project of ['other', 'tests']) {
    const engine = createIncusEngine({ ...access, project }, cluster.hosts.engine.images);
    expect((await engine.list()).nodes).toEqual([]);
    await expect(engine.nodes.kill(`${lab}-node-1`)).rejects.toThrow(project === 'other' ? 'not found' : 'permission');
    engine.close();
  }
});

it('a lost host is shown as such, and its nodes come back with it', async () => {
  await cluster.hosts.ok(3, 'ip link set eth0 down');
  const away = await until(
    async () => {
      const view = await inspect();
      return view.warnings.some(({ code }) => code === 'host/away') && headline(view).startsWith('Cannot lose')
        ? view
        : null;
    },
    () => 'the lab still has three hosts',
    60_000,
  );
  expect(states(away)).toEqual(['node-1: running', 'node-2: running', 'node-3: unreachable']);
  expect(headline(away)).toBe('Cannot lose another node');
  const working = away.nodes.find(({ host }) => host !== 'node-3')?.name ?? '';
  expect((await quorate('exec', lab, working, 'ovn-nbctl', 'ls-add', 'written')).exitCode).toBe(0);
  const destroyed = await quorate('destroy', lab, '--yes');
  expect(destroyed.exitCode).toBe(3);
  expect(destroyed.stderr).toContain('node-3, the host of node-');

  await cluster.hosts.ok(3, 'ip link set eth0 up');
  await until(
    async () => ((await quorate('destroy', lab, '--yes')).exitCode === 0 ? true : null),
    () => 'the lab is not destroyed',
    60_000,
  );
  expect(await quorateJson<readonly object[]>('list')).not.toContainEqual(expect.objectContaining({ name: lab }));
});

it('keeps a secret in the nodes', { timeout: 900_000 }, () => expectSecretInNewMember('--on', `incus:${remote}`));

it(
  'replaces a lab by one on another engine, in both directions, only once that works',
  { timeout: 900_000 },
  async () => {
    const { name, read, snapshots } = await deployOperatedLab('moved', 'postgres', '--nodes', '1');
    for (const target of [`incus:${remote}`, 'docker']) {
      await read('node-1', `psql -c "CREATE TABLE orders AS SELECT 'only copy'"`);
      const replace = ['deploy', 'postgres', '--name', name, '--nodes', '1', '--replace', '--yes', '--on', target];
      expect((await quorate(...replace, '--config', 'work_mem=32XB')).stderr).toMatch(/32XB.*is back/s);
      expectWrites(await read('node-1', 'psql -XAtc "TABLE orders"')).toBe('only copy');
      await quorateOk(...replace);
      expect([await read('node-1', `psql -XAtc "SELECT to_regclass('orders')"`), await snapshots()]).toEqual(['', []]);
    }
  },
);
