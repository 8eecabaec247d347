import { describe, expect, it } from 'vitest';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { StepOf } from '../../../core/steps/step.ts';
import { incusDialect } from '../dialect.ts';
import {
  listLedgerLines,
  planLxdAction,
  getLxdActionRefusal,
  healthyLxdRoles,
  listLxdActionCommands,
  buildLxdView,
} from '../../../../test/fakes/products/lxd-action-plans.ts';

describe('storage pools and networks', () => {
  it('are defined on each member, then created', () => {
    expect(listLxdActionCommands('storage-pool')).toEqual([
      'node-1: lxc storage create --target node-1 data dir',
      'node-1: lxc storage create --target node-2 data dir',
      'node-1: lxc storage create --target node-3 data dir',
      'node-1: lxc storage list',
      'node-1: lxc storage show data',
      'node-1: lxc storage create data dir',
      'node-1: lxc storage list',
    ]);
    expect(listLxdActionCommands('network', { dialect: incusDialect }).slice(2, 6)).toEqual([
      'node-1: incus network create --target node-3 my-network',
      'node-1: incus network list',
      'node-1: incus network show my-network',
      'node-1: incus network create my-network ipv6.address=none',
    ]);
  });

  it('can have another source, size or interface on each member', () => {
    const set = { driver: 'btrfs', size: 'node-1=1GiB node-3=2GiB' };
    expect(listLxdActionCommands('storage-pool', { instances: true, set }).slice(0, 3)).toEqual([
      'node-1: lxc storage create --target node-1 data btrfs size=1GiB',
      'node-1: lxc storage create --target node-2 data btrfs',
      'node-1: lxc storage create --target node-3 data btrfs size=2GiB',
    ]);
    expect(listLxdActionCommands('storage-pool', { set: { source: '/srv/data' } })[1]).toBe(
      'node-1: lxc storage create --target node-2 data dir source=/srv/data',
    );
    const interfaces = { externalInterfaces: 'node-2=eth2,eth3' };
    expect(listLxdActionCommands('network', { set: interfaces }).slice(0, 2)).toEqual([
      'node-1: lxc network create --target node-1 my-network',
      'node-1: lxc network create --target node-2 my-network bridge.external_interfaces=eth2,eth3',
    ]);
  });

  it.each([
    [{ source: 'node-9=/srv' }, 'settings.source', 'There is no member node-9.'],
    [{ source: '/a /b' }, 'settings.source', '"/a" does not name a member.'],
    [{ source: 'node-1=/a node-1=/b' }, 'settings.source', 'There are two values for node-1.'],
    [{ size: '1GiB' }, 'settings.size', 'A pool with the driver dir has no size of its own.'],
    [
      { driver: 'btrfs' },
      'settings.driver',
      'a was deployed without "Run instances", so its nodes cannot mount btrfs.',
    ],
  ])('refuses %o', (set, field, message) => {
    expect(getLxdActionRefusal('storage-pool', { set })).toMatchObject({ field, message });
  });

  it('can be created in the wrong order, which fails first', () => {
    const steps = planLxdAction('network-too-early') as readonly StepOf<'commands'>[];
    expect(steps.map(({ id }) => id)).toEqual(['define', 'pending', 'refused', 'define-last', 'create', 'list']);
    expect(steps[2]?.chains[0]).toEqual([
      { node: 'node-1', words: ['lxc', 'network', 'create', 'my-network', 'ipv6.address=none'], expectsFailure: true },
    ]);
    expect(listLedgerLines(steps.slice(3, 4))).toEqual(['node-1: lxc network create --target node-3 my-network']);
    expect(getLxdActionRefusal('network-too-early', { roles: ['leader'] }).code).toBe('input/invalid');
  });

  it('that already exist are not created again or removed by an undo', () => {
    const there = { kind: 'storage pool', name: 'data', state: 'Created', pending: false, on: [], facts: [] };
    expect(getLxdActionRefusal('storage-pool', { view: buildLxdView(healthyLxdRoles, [there]) })).toMatchObject({
      code: 'input/taken',
      message: 'Storage pool data already exists.',
      field: 'settings.name',
    });
    const undo = (view: LabView) => (planLxdAction('storage-pool', { view })[0] as StepOf<'commands'>).undo;
    expect(undo(buildLxdView(healthyLxdRoles))?.map(({ words }) => words.join(' '))).toEqual([
      'lxc storage delete data',
    ]);
    expect(undo(buildLxdView(healthyLxdRoles, null))).toBeUndefined();
  });

  it('that are pending on some members are only defined on the others, and not removed by an undo', () => {
    const on = [{ node: 'node-1', state: 'Pending' }];
    const half = { kind: 'storage pool', name: 'data', state: 'Pending', pending: true, on, facts: [] };
    const steps = planLxdAction('storage-pool', {
      view: buildLxdView(healthyLxdRoles, [half]),
    }) as readonly StepOf<'commands'>[];
    expect(listLedgerLines(steps.slice(0, 1))).toEqual([
      'node-1: lxc storage create --target node-2 data dir',
      'node-1: lxc storage create --target node-3 data dir',
    ]);
    expect(steps[0]?.undo).toBeUndefined();
  });

  it.each(['-x', 'a b', 'r:a', 'a/b', ''])('cannot have the name "%s"', (name) => {
    expect(getLxdActionRefusal('storage-pool', { set: { name } })).toMatchObject({
      code: 'input/invalid',
      field: 'settings.name',
    });
  });
});

describe('volumes with the same name', () => {
  it('need a target', () => {
    const steps = planLxdAction('same-volumes') as readonly StepOf<'commands'>[];
    expect(listLedgerLines(steps)).toEqual([
      'node-1: lxc storage volume create default web --target node-1',
      'node-1: lxc storage volume create default web --target node-2',
      'node-1: lxc storage volume list default',
      'node-1: lxc storage volume show default web',
      'node-1: lxc storage volume show default web --target node-1',
      'node-1: lxc storage volume show default web --target node-2',
    ]);
    expect(steps.flatMap(({ chains }) => chains.flat().map(({ expectsFailure }) => expectsFailure === true))).toEqual([
      ...[false, false, false, true, false, false],
    ]);
  });
});

describe('instances', () => {
  const image =
    "node-1: sh -c 'lxc image show tiny >/dev/null 2>&1 || lxc image import -q /usr/local/share/quorate/tiny.tar.gz --alias tiny'";

  it('are launched on the given member, or on one that the cluster chooses', () => {
    expect(listLxdActionCommands('launch', { instances: true, set: { target: 'node-2' } })).toEqual([
      image,
      'node-1: lxc launch -q tiny c1 --target node-2',
      'node-1: lxc list',
    ]);
    expect(listLxdActionCommands('launch', { instances: true })[1]).toBe('node-1: lxc launch -q tiny c1');
    expect(listLxdActionCommands('create-instance')[1]).toBe('node-1: lxc init -q tiny c1');
  });

  it('are not launched in a lab that cannot run them', () => {
    const error = getLxdActionRefusal('launch');
    expect(error.message).toBe('a was deployed without "Run instances", so its nodes cannot start any.');
    expect(error.fix).toContain('create the instance without starting it');
  });

  it('can be used from any node', () => {
    expect(listLxdActionCommands('exec', { node: 'node-3', set: { command: ' cat  /etc/hosts ' } })).toEqual([
      'node-3: lxc exec c1 -- cat /etc/hosts',
    ]);
    expect(listLxdActionCommands('pull-file', { node: 'node-2' })).toEqual(['node-2: lxc file pull c1/etc/hosts -']);
    expect(listLxdActionCommands('list-instances', { node: 'node-2' })).toEqual(['node-2: lxc list']);
    expect(listLxdActionCommands('stop-instance', { set: { force: true } })[0]).toBe('node-1: lxc stop c1 --force');
    expect(listLxdActionCommands('delete-instance')[0]).toBe('node-1: lxc delete c1');
  });
});
