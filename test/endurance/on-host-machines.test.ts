import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { quorateJson, buildCli, quorate } from '../engine/quorate.ts';
import { retryInNode } from '../engine/recipe-rows.ts';
import { openMachineHost, type MachineHost } from './machine-host.ts';
import { expectQuorateSucceeds, waitForInspectedView } from './place-suite.ts';

vi.setConfig({ testTimeout: 1_800_000 });

const remote = `machines-${process.pid}`;
const place = ['--on', `incus:${remote}`, '--vm'];
const [ovn, lxd] = [`${remote}-ovn`, `${remote}-lxd`];
let host: MachineHost;

beforeAll(async () => {
  [host] = await Promise.all([openMachineHost(), buildCli()]);
  await expectQuorateSucceeds('remote', 'add', remote, host.token);
}, 1_200_000);
afterAll(async () => {
  await quorate('remote', 'remove', remote);
  await host.close();
});

const destroyed = async (lab: string) =>
  expect(await quorateJson('destroy', lab, '--yes')).toMatchObject([{ receipt: { remained: [] } }]);

it('forms OVN on a machine of an Incus cluster, with the datapath in its kernel', async () => {
  const settings = ['--set', 'datapath=kernel', '--set', 'electionTimer=20000'];
  await expectQuorateSucceeds('deploy', 'ovn-raft', '--name', ovn, '--nodes', '1', ...place, ...settings);
  expect(await retryInNode(ovn, 'node-1', 'ovs-dpctl show')).toMatch(/^system@ovs-system.*vm1/s);
});

it('gives a machine that was cut off its interfaces back', async () => {
  const interfaces = () =>
    retryInNode(ovn, 'node-1', 'ip -br -4 address | grep ^eth | sort; cat /sys/class/net/eth?/mtu || :');
  const before = await interfaces();
  expect(before).toMatch(/^eth0 .*\neth1 .*\n1450\n1450$/);
  await expectQuorateSucceeds('cut', ovn, 'node-1');
  expect(await interfaces()).toBe('');
  await expectQuorateSucceeds('restore', ovn, 'node-1');
  expect(await interfaces()).toBe(before);
  await retryInNode(ovn, 'node-1', 'ip address replace 10.99.0.2/24 dev eth0 && ping -c 1 -W 10 -s 2000 10.99.0.1');
});

it('stops and destroys a machine', async () => {
  await expectQuorateSucceeds('stop', ovn, 'node-1');
  await waitForInspectedView(ovn, ({ nodes }) => nodes.every(({ state }) => state === 'stopped'));
  await destroyed(ovn);
});

it('restores the disk and the volume of a machine', async () => {
  const notes = '/root/note /var/lib/lxd/note';
  await expectQuorateSucceeds(
    'deploy',
    'lxd',
    '--name',
    lxd,
    '--nodes',
    '1',
    ...place,
    '--set',
    'offlineThreshold=600',
  );
  await retryInNode(lxd, 'node-1', `mountpoint /var/lib/lxd && echo then | tee ${notes} && sync`);
  await expectQuorateSucceeds('snapshot', 'take', lxd, 'first');
  await retryInNode(lxd, 'node-1', `echo later | tee ${notes} && sync`);
  await expectQuorateSucceeds('snapshot', 'restore', lxd, 'first', '--yes');
  expect(await retryInNode(lxd, 'node-1', `cat ${notes}`)).toBe('then\nthen');
  await destroyed(lxd);
});
