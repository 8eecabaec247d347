import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { packageRoot } from '../../electron/lib/package-root.ts';
import { LxdNodes } from './lxd-nodes.ts';
import { until } from './until.ts';

const guide = await readFile(join(packageRoot, 'docs', 'engines.md'), 'utf8');
const [, commands = ''] = /## For the administrator\n[^]*?```\n([^]*?)```/.exec(guide) ?? [];
const needs = ['net-admin', 'net-raw', 'net-settings', 'all-files', 'other-users', 'low-ports'] as const;

// Which keys of a network are set for each member has changed between these two.
it.for([
  { image: 'incus', net: '10.218.21' },
  { image: 'incus-next', net: '10.218.22' },
])("the administrator's commands connect the hosts of $image", async ({ image, net }, { onTestFinished }) => {
  const hosts = await LxdNodes.open('incus', net, false);
  onTestFinished(() => hosts.close());
  for (const k of [1, 2]) await hosts.add(k, { needs, image });
  await Promise.all([hosts.ready(1), hosts.ready(2)]);
  await hosts.bootstrap(1);
  await hosts.join(2);

  const { exitCode, stderr } = await hosts.run(1, `set -e\n${commands}`, 120_000);
  expect(exitCode, stderr).toBe(0);
  // A bridge without an address can have the same MAC on all hosts.
  for (const k of [1, 2])
    await hosts.ok(k, `ip link set anna4 address 02:00:00:00:00:0${k} && ip address add 192.0.2.${k}/24 dev anna4`);
  const reaches = async () => (await hosts.run(1, 'ping -c 1 -W 1 192.0.2.2')).exitCode === 0 || null;
  await until(reaches, () => 'no packet from one host to the other');
});
