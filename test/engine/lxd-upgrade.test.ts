import { afterEach, expect, it } from 'vitest';
import type { NodeCapability } from '../../electron/engines/specs.ts';
import { LxdNodes } from './lxd-nodes.ts';
import { until } from './until.ts';

const needs: readonly NodeCapability[] = [
  'net-admin',
  'net-raw',
  'net-settings',
  'all-files',
  'other-users',
  'low-ports',
];

interface Member {
  readonly server_name: string;
  readonly status: string;
  readonly message: string;
}

let nodes: LxdNodes | null = null;
afterEach(async () => {
  await nodes?.close();
  nodes = null;
}, 60_000);

const online = ['Online', 'Fully operational'];

/**
 * Upgrades the members of a cluster of two, one after the other. The first one waits for the second and serves no
 * requests. LXD 5.0 should call the second one Blocked, but compares with a version that it never sets (lxd/db/node.go,
 * `ToAPI`: the local `maxVersion`), so it is Online, as the README of the image says. Incus calls it Blocked; see
 * `lxd-upgrade-action.test.ts`.
 */
it('an upgrade of LXD, member by member, keeps the data', { timeout: 400_000 }, async () => {
  nodes = await LxdNodes.open('lxd', '10.218.6');
  const cluster = nodes;
  const { client, socket, logFile, adminArgv } = cluster.dialect;
  await Promise.all([cluster.add(1, { needs }), cluster.add(2, { needs })]);
  await Promise.all([cluster.ready(1), cluster.ready(2)]);
  await cluster.bootstrap(1);
  await cluster.join(2);
  await cluster.ok(1, `${client} config set user.kept yes`);
  const members = async (k: number) => {
    const { exitCode, stdout } = await cluster.run(
      k,
      `curl -s --max-time 3 --unix-socket ${socket} 'lxd/1.0/cluster/members?recursion=1'`,
    );
    if (exitCode !== 0) return null;
    const { metadata } = JSON.parse(stdout) as { metadata: readonly Member[] | null };
    return (metadata ?? []).map(({ server_name: name, status, message }) => [name, status, message]);
  };
  const versions = () =>
    cluster.ok(
      1,
      `${adminArgv.join(' ')} sql global 'SELECT schema, api_extensions FROM nodes ORDER BY id' | tr -dc '0-9\\n' | grep .`,
    );
  const upgrade = async (k: number) => {
    await cluster.engine.nodes.stop(cluster.id(k), 20);
    await cluster.engine.nodes.remove(cluster.id(k), { keepVolumes: true });
    await cluster.add(k, { needs, image: 'lxd-next', takesOver: true });
  };
  expect(await members(1)).toEqual([
    ['node-1', ...online],
    ['node-2', ...online],
  ]);
  expect(new Set((await versions()).split('\n')).size).toBe(1);

  await upgrade(2);
  let printed = '';
  await until(
    async () => {
      printed = (await cluster.run(2, `cat ${logFile}`)).stdout;
      return printed.includes('Wait for other cluster nodes to upgrade their versions, cluster not started yet')
        ? true
        : null;
    },
    () => printed.slice(-2000),
    30_000,
  );
  expect(await members(2)).toBeNull();
  expect(new Set((await versions()).split('\n')).size).toBe(2);
  expect(await members(1)).toEqual([
    ['node-1', ...online],
    ['node-2', ...online],
  ]);

  await upgrade(1);
  for (const k of [1, 2]) expect((await cluster.ready(k, 90)).exitCode).toBe(0);
  let last: unknown = null;
  await until(
    async () => {
      last = await members(2);
      return JSON.stringify(last) ===
        JSON.stringify([
          ['node-1', ...online],
          ['node-2', ...online],
        ])
        ? true
        : null;
    },
    () => last,
    30_000,
  );
  expect(await cluster.ok(2, `${client} config get user.kept`)).toBe('yes');
});
