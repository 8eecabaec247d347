import { describe, expect, it } from 'vitest';
import type { Setting } from '../../../../../shared/model/request.ts';
import { ovnPacemaker } from '../ovn-pacemaker.ts';
import {
  sampleVirtualIpResource,
  listPacemakerCommands,
  pacemakerNodeNames,
  buildPacemakerRequest,
  ovnDatabasesResource,
  runningPacemakerListing,
  buildViewWithPacemakerNodes,
  subnets,
  buildPacemakerView,
} from '../../../../../test/fakes/products/pacemaker-plans.ts';

describe('the actions of Pacemaker', () => {
  const plan = (
    id: string,
    node: string | null = null,
    settings: Readonly<Record<string, Setting>> = {},
    view = buildPacemakerView(pacemakerNodeNames),
  ) => {
    const action = ovnPacemaker.actions.find(({ info }) => info.id === id);
    if (action === undefined) throw new Error(`No action ${id}`);
    const own = Object.fromEntries(action.info.parameters.map(({ key, default: value }) => [key, value]));
    return action.plan({
      request: buildPacemakerRequest(),
      subnets,
      image: 'tag',
      resources: runningPacemakerListing,
      view,
      node,
      settings: { ...own, ...settings },
    });
  };

  it.each([
    ['standby', 'node-2', {}, ['node-1: pcs node standby node-2']],
    ['unstandby', 'node-2', {}, ['node-1: pcs node unstandby node-2']],
    ['stop-cluster', 'node-1', {}, ['node-2: pcs cluster stop node-1']],
    ['start-cluster', 'node-3', {}, ['node-3: pcs cluster start']],
    ['move', 'node-2', {}, ['node-1: pcs resource move ovndb_servers-master node-2 --promoted --wait=60']],
    [
      'move',
      'node-3',
      { keep: true },
      ['node-1: pcs resource move-with-constraint ovndb_servers-master node-3 --promoted --wait=60'],
    ],
    ['clear', null, {}, ['node-1: pcs resource clear ovndb_servers-master', 'node-1: pcs constraint']],
    ['cleanup', null, {}, ['node-1: pcs resource cleanup']],
    ['why-here', null, {}, ['node-1: crm_simulate -sL']],
    ['restart-backup', 'node-3', {}, ['node-1: pcs resource restart ovndb_servers-master node-3 --wait=60']],
    ['kill-server', 'node-2', { database: 'sb' }, ['node-2: pkill -KILL -F /var/run/ovn/ovnsb_db.pid']],
  ] as const)('%s on %s %o', (id, node, settings, expected) => {
    expect(listPacemakerCommands(plan(id, node, settings))).toEqual(expected);
  });

  it.each(['silent-notify', 'mend-notify'])('%s leaves the promoted servers running', (id) => {
    expect(listPacemakerCommands(plan(id)).filter((line) => /pcs resource (?!meta)/.test(line))).toEqual([
      'node-1: pcs resource restart ovndb_servers-master node-2 --wait=60',
      'node-1: pcs resource restart ovndb_servers-master node-3 --wait=60',
    ]);
  });

  it('run on a node with Pacemaker, except for the start of the cluster', () => {
    expect(
      listPacemakerCommands(plan('standby', 'node-3', {}, buildViewWithPacemakerNodes('node-2', 'node-3'))),
    ).toEqual(['node-2: pcs node standby node-3']);
    expect(listPacemakerCommands(plan('start-cluster', 'node-1', {}, buildViewWithPacemakerNodes()))).toEqual([
      'node-1: pcs cluster start',
    ]);
    expect(() => plan('standby', 'node-3', {}, buildViewWithPacemakerNodes())).toThrow(
      'Pacemaker does not run on any connected node.',
    );
  });

  it('are refused if they cannot work', () => {
    expect(() => plan('restart-backup', 'node-1')).toThrow('node-1 does not run a backup');
    expect(() => plan('move', 'node-1')).toThrow('is already promoted on node-1');
    const away = buildPacemakerView(pacemakerNodeNames, [ovnDatabasesResource, sampleVirtualIpResource], {
      'node-2': 'standby',
      'node-3': 'OFFLINE',
    });
    expect(() => plan('move', 'node-3', {}, away)).toThrow('node-3 is OFFLINE, so nothing can move to it.');
    expect(() => plan('standby', 'node-2', {}, away)).toThrow('node-2 is already in standby.');
  });

  it('are all listed in the info of the recipe', () => {
    expect(ovnPacemaker.info.actions).toEqual(ovnPacemaker.actions.map(({ info }) => info));
    expect(new Set(ovnPacemaker.info.actions.map(({ id }) => id)).size).toBe(ovnPacemaker.actions.length);
  });
});
