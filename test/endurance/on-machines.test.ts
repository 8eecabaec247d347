import { beforeAll, expect } from 'vitest';
import { buildCli, quorate } from '../engine/quorate.ts';
import { retryInNode } from '../engine/recipe-rows.ts';
import { expectTutorialBasics } from '../engine/tutorial-basics.ts';
import { expectQuorateSucceeds, waitForInspectedView, testLabsOnTarget } from './place-suite.ts';

beforeAll(buildCli);

async function forwardsInKernel(lab: string): Promise<void> {
  await retryInNode(lab, 'node-1', 'ping -c 1 -W 3 -I vm1 10.0.0.2');
  expect(await retryInNode(lab, 'node-1', 'ip -o link show master ovs-system')).toContain('genev_sys_6081');
  await expectTutorialBasics(lab);
}

async function cutsOneDirection(lab: string): Promise<void> {
  const echoes = (node: string) => retryInNode(lab, node, "nstat -asz IcmpInEchos | awk 'END { print $2 }'");
  const ping = async (from: string, to: string) =>
    (await quorate('exec', lab, from, '--', 'ping', '-c1', '-W2', to)).exitCode;
  await expectQuorateSucceeds('link', lab, 'node-1', 'node-2', '--cut', '--one-way');
  expect([await ping('node-2', 'node-1'), await ping('node-1', 'node-2')]).toEqual([1, 1]);
  expect([await echoes('node-1'), await echoes('node-2')]).toEqual(['1', '0']);
  await expectQuorateSucceeds('link', lab, 'node-1', 'node-2');
  await retryInNode(lab, 'node-1', 'ping -c1 -W2 node-2');
}

async function keepsUnitsActiveAfterClockStep(lab: string): Promise<void> {
  const script = 'date -s "+10 seconds" >/dev/null; systemctl is-active postgresql@17-main';
  expect((await quorate('exec', lab, 'node-2', '--', 'sh', '-c', script)).stdout).toBe('active\n');
}

const runsInstances = (client: string) => async (lab: string) => {
  await expectQuorateSucceeds('do', lab, 'launch', '--set', 'name=c1');
  expect(await retryInNode(lab, 'node-2', `${client} exec c1 -- hostname`)).toBe('c1');
};

async function mirrorsWithDrbd(lab: string): Promise<void> {
  for (const k of [1, 2])
    await expectQuorateSucceeds(
      'do',
      lab,
      'create-pool',
      'node-1',
      '--set',
      `name=pool${k}`,
      '--set',
      `owner=node-${k}`,
    );
  await expectQuorateSucceeds('do', lab, 'create-mirror', '--set', 'megs=8');
  expect(await retryInNode(lab, 'node-2', 'lvs --noheadings -o lv_full_name')).toBe('pool2/mirror1-node-2');
  await expectQuorateSucceeds('kill', lab, 'node-2');
  await retryInNode(lab, 'node-1', 'echo mirrored | dd of=/dev/drbd10 conv=fsync');
  await waitForInspectedView(lab, ({ warnings }) => warnings.some(({ code }) => code === 'mirror/alone'));
  await expectQuorateSucceeds('start', lab, 'node-2');
  await waitForInspectedView(
    lab,
    ({ entities }) => entities?.entities.some(({ kind, state }) => kind === 'mirror' && state === 'Connected') === true,
  );
  expect(await retryInNode(lab, 'node-2', 'dd if=/dev/pool2/mirror1-node-2 iflag=direct count=1 | head -n 1')).toBe(
    'mirrored',
  );
  await expectQuorateSucceeds('do', lab, 'delete-mirror', '--yes');
  expect(await retryInNode(lab, 'node-2', 'oaconfig pools delete pool2 >&2 && losetup --all')).toBe('');
}

// Two nodes each, because emulated machines are slow.
testLabsOnTarget('vm', [
  { recipe: 'openattic', nodes: 2, more: mirrorsWithDrbd },
  {
    recipe: 'postgres',
    nodes: 2,
    more: (lab) => cutsOneDirection(lab).then(() => keepsUnitsActiveAfterClockStep(lab)),
  },
  { recipe: 'ovn-raft', nodes: 2, settings: ['datapath=kernel'], more: forwardsInKernel },
  { recipe: 'microovn', nodes: 2, settings: ['datapath=kernel'], more: forwardsInKernel },
  { recipe: 'ovn-active-backup', nodes: 2 },
  { recipe: 'etcd', nodes: 2, settings: ['electionTimeout=5000'] },
  { recipe: 'lxd', nodes: 2, settings: ['instances=true', 'offlineThreshold=600'], more: runsInstances('lxc') },
  { recipe: 'incus', nodes: 2, settings: ['instances=true', 'offlineThreshold=600'], more: runsInstances('incus') },
  { recipe: 'ovn-pacemaker', nodes: 2, settings: ['address=haproxy'] },
]);
