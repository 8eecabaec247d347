import { describe, expect, it, vi } from 'vitest';
import { setUpFolderLab } from './folder-lab.ts';
import { quorate } from './quorate.ts';

vi.setConfig({ testTimeout: 300_000 });

describe('finishing a lab of ovn-raft', () => {
  const lab = setUpFolderLab('ovn-raft', 'finish');

  it("keeps a chassis's own list of servers, and adds the one that it lacks", async () => {
    expect((await quorate('deploy', 'ovn-raft', '--name', lab.name, '--set', 'demo=false')).exitCode).toBe(0);
    await lab.on('node-1', `ovs-vsctl set open . external_ids:ovn-remote='"tcp:node-2:6642,tcp:node-1:6642"'`);
    await lab.on('node-3', 'systemctl stop ovn-controller && ovs-vsctl remove open . external_ids ovn-remote');
    await lab.do('finish');
    const read = (node: string) => lab.on(node, 'ovs-vsctl get open . external_ids:ovn-remote');
    expect(await read('node-1')).toBe('"tcp:node-2:6642,tcp:node-1:6642,tcp:node-3:6642"');
    expect((await read('node-3')).split(',')).toHaveLength(3);
  });
});

describe('a Sentinel that monitors the primary again', () => {
  const lab = setUpFolderLab('valkey', 'monitor');

  it('gets the settings of the others', async () => {
    expect((await quorate('deploy', 'valkey', '--name', lab.name)).exitCode).toBe(0);
    const sentinel = 'valkey-cli -e -p 26379 --json SENTINEL';
    for (const node of ['node-2', 'node-3']) await lab.on(node, `${sentinel} SET lab down-after-milliseconds 7000`);
    await lab.on('node-1', `${sentinel} REMOVE lab`);
    await lab.do('do', 'monitor', 'node-1');
    expect(JSON.parse(await lab.on('node-1', `${sentinel} PRIMARY lab`))).toMatchObject({
      'down-after-milliseconds': '7000',
      'failover-timeout': '4000',
      quorum: '2',
    });
  });
});
