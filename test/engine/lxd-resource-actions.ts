import { expect, it } from 'vitest';
import { clusterListArgs, type LxdActionLab } from './lxd-action-lab.ts';

/**
 * Registers the tests of the LXD and Incus actions that change settings, storage, networks and instances. The first
 * test deploys the lab.
 * @param quick skips members that join and leave after the deploy
 */
export function testLxdResourceActions(lab: LxdActionLab, quick: boolean): void {
  const { kind, client } = lab.dialect;

  it('run after a deploy', async () => {
    const then = [
      { do: 'images-replica', with: { value: '-1' } },
      { do: 'failure-domain', on: 'node-2', with: { domain: 'rack-2' } },
      ...(quick ? [] : [{ do: 'add-member' }, { do: 'remove-member', on: 'node-4' }]),
    ];
    const settings = { offlineThreshold: 11, instances: true };
    const { steps } = await lab.open.done(lab.open.runs.deploy({ recipe: kind, name: lab.name, settings, then }));
    const moved = steps.filter(({ id }) => /:(join|leave):node-4$/.test(id)).map(({ id, state }) => `${id} ${state}`);
    expect(moved).toEqual(quick ? [] : ['then-3:join:node-4 done', 'then-4:leave:node-4 done']);
    expect(await lab.open.nodes()).toEqual(['node-1', 'node-2', 'node-3']);
    expect(await lab.ask('node-3', client, ...clusterListArgs)).not.toContain('node-4');
    expect(await lab.ask('node-3', client, 'config', 'get', 'cluster.images_minimal_replica')).toBe('-1');
    expect(await lab.ask('node-3', client, 'cluster', 'show', 'node-2')).toMatch(/^failure_domain: rack-2$/m);
  });

  it.each([
    [
      'max-voters',
      '2',
      "cannot set 'cluster.max_voters' to '2': Value must be an odd number equal to or higher than 3",
    ],
    ['max-voters', 'abc', "cannot set 'cluster.max_voters' to 'abc': invalid integer"],
    ['max-standby', '-1', "cannot set 'cluster.max_standby' to '-1': Value must be between 0 and 5"],
    ['offline-threshold', '10', "cannot set 'cluster.offline_threshold' to '10': Value must be greater than '10'"],
    [
      'images-replica',
      '0',
      "cannot set 'cluster.images_minimal_replica' to '0': Invalid value for image replica count",
    ],
  ])('show the error of the product for %s %s', async (action, value, message) => {
    const { state, error } = await lab.run({ action, settings: { value } });
    expect({ state, ...error }).toMatchObject({ state: 'failed', code: 'command/failed', message });
    expect(error?.detail).toBe(`Error: ${message}\n`);
    expect(error?.fix).toMatch(/^Allowed: /);
  });

  it.each([
    ['max-voters', 'cluster.max_voters', '5'],
    ['max-standby', 'cluster.max_standby', '3'],
    ['offline-threshold', 'cluster.offline_threshold', '12'],
  ])('set %s', async (action, key, value) => {
    await lab.do(action, undefined, { value });
    expect(await lab.ask('node-2', client, 'config', 'get', key)).toBe(value);
  });

  it('set max-voters to its default, which LXD does not store', async () => {
    await lab.do('max-voters', undefined, { value: '3' });
    expect(await lab.ask('node-2', client, 'config', 'get', 'cluster.max_voters')).toBe('');
  });

  it('create storage pools, also in the wrong order', async () => {
    expect(await lab.do('storage-pool-too-early')).toMatchObject({
      pending: expect.stringContaining('status: Pending') as string,
      refused: expect.stringMatching(/^Error: Pool not defined on (nodes|members): node-3\n$/) as string,
    });
    expect(await lab.ask('node-3', client, 'storage', 'show', 'data')).toMatch(/^status: Created$/m);
    await lab.do('storage-pool', undefined, { name: 'more' });
    const pools = await lab.ask('node-2', client, 'storage', 'list', '--format', 'csv');
    expect(pools.split('\n').map((row) => row.split(',')[0])).toEqual(['data', 'default', 'more']);
    await expect(lab.run({ action: 'storage-pool' })).rejects.toMatchObject({ code: 'input/taken' });
    await lab.do('delete-storage-pool');
    expect(await lab.ask('node-2', client, 'storage', 'show', 'data')).toContain('not found');
  });

  it('create networks, also in the wrong order', async () => {
    expect(await lab.do('network-too-early')).toMatchObject({
      refused: expect.stringMatching(/^Error: Network not defined on (nodes|members): node-3\n$/) as string,
    });
    expect(await lab.ask('node-2', client, 'network', 'show', 'my-network')).toMatch(/^status: Created$/m);
    await lab.do('delete-network');
    expect(await lab.ask('node-2', client, 'network', 'show', 'my-network')).toContain('not found');
  });

  it('create two volumes with the same name, which then need a target', async () => {
    const { refused, show } = await lab.do('same-volumes');
    expect(refused).toContain('More than one cluster member has a volume named "web". Please target a specific member');
    expect(show).toMatch(/location: node-1[^]*location: node-2/);
    const volumes = () => lab.ask('node-3', client, 'storage', 'volume', 'list', 'default', '--format', 'csv');
    expect((await volumes()).split('\n').filter((row) => row.startsWith('custom,web,'))).toHaveLength(2);
    await lab.do('delete-volumes');
    expect(await volumes()).not.toContain('web');
  });

  it('launch instances on the given or the emptiest member, and use them from other nodes', async () => {
    const listInstanceLocations = () => lab.ask('node-3', client, 'list', '--format', 'csv', '--columns', 'nsL');
    await lab.do('launch', undefined, { target: 'node-2' });
    expect(await listInstanceLocations()).toBe('c1,RUNNING,node-2');
    await lab.do('launch', undefined, { name: 'c2' });
    expect(await listInstanceLocations()).toMatch(/^c1,RUNNING,node-2\nc2,RUNNING,node-[13]$/);
    const exec = await lab.do('exec', 'node-3', { command: 'cat /proc/sys/kernel/hostname' });
    expect(exec).toEqual({ exec: 'c1\n' });
    expect(await lab.do('pull-file', 'node-1')).toEqual({
      pull: (await lab.ask('node-2', client, 'exec', 'c1', '--', 'cat', '/etc/hosts')) + '\n',
    });
    expect((await lab.run({ action: 'delete-instance' })).error?.detail).toContain('currently running');
    await lab.do('stop-instance');
    expect(await listInstanceLocations()).toMatch(/^c1,STOPPED,node-2\n/);
    await lab.do('delete-instance');
    await lab.do('stop-instance', undefined, { name: 'c2', force: true });
    await lab.do('delete-instance', undefined, { name: 'c2' });
    await lab.do('create-instance', undefined, { name: 'c3', target: 'node-3' });
    expect((await lab.do('list-instances', 'node-2'))['list']).toContain('c3');
    expect(await lab.ask('node-1', client, 'list', '--format', 'csv', '--columns', 'nsL')).toBe('c3,STOPPED,node-3');
    await lab.do('delete-instance', undefined, { name: 'c3' });
  });

  it('evacuate a member and restore it', async () => {
    const status = () => lab.ask('node-3', client, 'cluster', 'show', 'node-2');
    await lab.do('evacuate', 'node-2');
    expect(await status()).toMatch(/^status: Evacuated$/m);
    await lab.do('restore', 'node-2');
    expect(await status()).toMatch(/^status: Online$/m);
  });
}
