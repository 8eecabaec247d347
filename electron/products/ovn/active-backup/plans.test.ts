import { describe, expect, it } from 'vitest';
import { createDockerCommandLines } from '../../../engines/docker/command-lines.ts';
import { activeBackup } from '../../../../test/fakes/shared/replicas.ts';
import type { Setting } from '../../../../shared/model/request.ts';
import { listLedgerCommands } from '../../../core/steps/ledger.ts';
import type { Step } from '../../../core/steps/step.ts';
import {
  ovnCtlPath,
  buildActiveBackupLab,
  emptyListing,
  buildLabFromSyncConditions,
  request,
  subnets,
  type SampleActiveBackupLab,
} from '../../../../test/fakes/products/active-backup-lab.ts';
import { describeResultOf } from '../../../../test/fakes/products/plans.ts';
import { partitionFaults, withLinkFaults } from '../../../../test/fakes/shared/linked.ts';
import { ovnActiveBackup } from './ovn-active-backup.ts';
import { syncStatusAction } from './actions/servers.ts';
import { labelKeys } from '../../../engines/labels.ts';

/** Lines as typed, without `docker exec` before them. */
const typed = (steps: readonly Step[]) =>
  steps
    .filter(({ kind }) => kind === 'commands')
    .flatMap((step) =>
      listLedgerCommands(step, createDockerCommandLines('docker'), 'a').map(({ on, line }) => `${on}: ${line}`),
    );

function plan(
  id: string,
  present: SampleActiveBackupLab,
  node: string | null,
  settings: Record<string, Setting> = {},
): readonly Step[] {
  const action = ovnActiveBackup.actions.find(({ info }) => info.id === id) ?? expect.fail(`no action ${id}`);
  const defaults = Object.fromEntries(action.info.parameters.map((one) => [one.key, one.default]));
  return action.plan({ request, subnets, image: 'tag', ...present, node, settings: { ...defaults, ...settings } });
}

const refusal = (make: () => unknown) => {
  try {
    make();
  } catch (error) {
    return error as { code: string; message: string; fix?: string; field?: string };
  }
  return expect.fail('it was accepted');
};

const insecure = '--db-nb-create-insecure-remote=yes --db-sb-create-insecure-remote=yes';
const enableServers = 'systemctl enable ovn-ovsdb-server-nb ovn-ovsdb-server-sb';
const syncFrom = (address: string) => `--db-nb-sync-from-addr=${address} --db-sb-sync-from-addr=${address}`;
const withSavedOptions = (args: string) => `sh -c '. /etc/default/ovn-central && ${ovnCtlPath} $OVN_CTL_OPTS ${args}'`;

describe('deploy', () => {
  it('starts one active server and its backups with ovn-ctl, and enables their units', () => {
    const lines = typed(
      ovnActiveBackup.planDeploy({ request, subnets, image: 'tag', resources: emptyListing, view: null }),
    );
    expect(lines[1]).toBe(`node-1: ${enableServers} ovn-northd`);
    expect(lines.filter((line) => line.startsWith('node-2'))).toEqual([
      expect.stringContaining(`OVN_CTL_OPTS="${syncFrom('172.28.31.11')} ${insecure}"`),
      `node-2: ${enableServers}`,
      'node-2: await-server 172.28.31.11 6642',
      `node-2: ${withSavedOptions('start_ovsdb')}`,
    ]);
    expect(lines.join('\n')).toContain(`OVN_CTL_OPTS="--ovn-northd-nb-db=tcp:172.28.31.11:6641`);
    expect(lines[3]).toContain('start_northd');
    expect(lines.at(4)).toContain('--wait=sb --may-exist ls-add ls0');
  });

  it('keeps the active server when it finishes an incomplete lab', () => {
    const base = activeBackup(['backup', 'active', 'backup'], 2);
    const fresh = base.replicas.map((one, i) => (i === 2 ? { ...one, kind: 'none' as const } : one));
    const { resources, view } = buildActiveBackupLab({ ...base, replicas: fresh }, undefined, 'node-2');
    const finish = (labels: Record<string, string>) => {
      const nodes = resources.nodes.map((node) => ({ ...node, labels }));
      return typed(
        ovnActiveBackup.planDeploy({ request, subnets, image: 'tag', resources: { ...resources, nodes }, view }),
      );
    };
    expect(finish({ [labelKeys.base]: 'server' })).toEqual([
      expect.stringContaining(syncFrom('172.28.31.12')),
      `node-3: ${enableServers}`,
      'node-3: await-server 172.28.31.12 6642',
      `node-3: ${withSavedOptions('start_ovsdb')}`,
    ]);
    const labelsOfOlderImage = {};
    expect(finish(labelsOfOlderImage).join('\n')).not.toContain('systemctl');
  });

  it('starts the stopped server that the backups follow as the active one, and keeps the file of any other', () => {
    const deploy = (present: SampleActiveBackupLab) =>
      typed(ovnActiveBackup.planDeploy({ request, subnets, image: 'tag', ...present }));
    expect(deploy(buildLabFromSyncConditions(['backup', 'stopped', 'backup'], 2))[0]).toMatch(
      /^node-2: perl .*\{\$1--ovn-northd-nb-db=/s,
    );
    expect(refusal(() => deploy(buildLabFromSyncConditions(['backup', 'backup', 'stopped'], 2))).message).toContain(
      'no active copy',
    );
    expect(deploy(buildLabFromSyncConditions(['stopped', 'active', 'backup'], 2))[0]).toMatch(
      /^node-1: cp .*ovnnb_db\.backup$/,
    );
  });

  it('refuses to finish a split lab, and one with a server that does not respond', () => {
    const deploy = (present: SampleActiveBackupLab) => () =>
      ovnActiveBackup.planDeploy({ request, subnets, image: 'tag', ...present });
    expect(refusal(deploy(buildLabFromSyncConditions(['active', 'active', 'backup'])))).toMatchObject({
      code: 'input/invalid',
    });
    expect(refusal(deploy(buildLabFromSyncConditions(['active', 'silent'])))).toMatchObject({ code: 'source/silent' });
    expect(refusal(deploy(buildLabFromSyncConditions(['stopped', 'stopped', 'backup'])))).toMatchObject({
      code: 'input/invalid',
      message: 'OVN NB has no active copy: stopped on node-1 and node-2.',
    });
  });
});

describe('resize', () => {
  it('adds a backup of the active server', () => {
    const lines = typed(
      ovnActiveBackup.planAddMember({
        request,
        subnets,
        image: 'tag',
        ...buildLabFromSyncConditions(['backup', 'active'], 2),
        node: 'node-3',
      }),
    );
    expect(lines[2]).toContain(syncFrom('172.28.31.12'));
    expect(lines.at(-1)).toBe(`node-3: ${withSavedOptions('start_ovsdb')}`);
  });

  it('removes a backup, or an old active node after another was promoted, but never the only active node', () => {
    const remove = (present: SampleActiveBackupLab, node: string) => () =>
      ovnActiveBackup.planRemoveMember({ request, subnets, ...present, node, force: true, image: '' });
    expect(remove(buildLabFromSyncConditions(['active', 'backup']), 'node-2')().map(({ kind }) => kind)).toEqual([
      'procedure',
      'remove-nodes',
    ]);
    expect(remove(buildLabFromSyncConditions(['dead', 'active', 'backup'], 2), 'node-1')().at(-1)?.kind).toBe(
      'remove-nodes',
    );
    expect(refusal(remove(buildLabFromSyncConditions(['active', 'backup']), 'node-1'))).toMatchObject({
      field: 'node',
      message: 'node-1 is active for OVN NB and OVN SB.',
    });
    expect(refusal(remove(buildLabFromSyncConditions(['active']), 'node-1')).message).toBe('node-1 is the only node.');
  });
});

describe('promote', () => {
  it('promotes a backup after the active node died; the other backup follows it, and northd moves', () => {
    const lines = typed(plan('promote', buildLabFromSyncConditions(['dead', 'backup', 'backup']), 'node-2'));
    expect(lines.slice(0, 2)).toEqual([`node-2: ${ovnCtlPath} promote_ovnnb`, `node-2: ${ovnCtlPath} promote_ovnsb`]);
    // These commands change the source of a backup in OVS 3.5 without making it active in between.
    expect(lines.filter((line) => line.includes('ovnnb_db.ctl'))).toEqual([
      'node-3: ovn-appctl -t /var/run/ovn/ovnnb_db.ctl ovsdb-server/set-active-ovsdb-server tcp:172.28.31.12:6641',
      'node-3: ovn-appctl -t /var/run/ovn/ovnnb_db.ctl ovsdb-server/connect-active-ovsdb-server',
      "node-3: ovn-appctl -t /var/run/ovn/ovnnb_db.ctl ovsdb-server/set-sync-exclude-tables ''",
    ]);
    expect(lines.filter((line) => line.includes('stop_northd'))).toEqual([]);
    expect(lines.at(-1)).toContain('--ovn-northd-nb-db=tcp:172.28.31.12:6641');
  });

  it('demotes the old active server if it is running', () => {
    const lines = typed(plan('promote', buildLabFromSyncConditions(['active', 'backup', 'backup']), 'node-3'));
    expect(lines[0]).toContain('node-1: ' + ovnCtlPath);
    expect(lines[0]).toContain('stop_northd');
    expect(lines).toContain(`node-1: ${ovnCtlPath} --db-nb-sync-from-addr=172.28.31.13 demote_ovnnb`);
  });

  it('also demotes a server whose node has lost the other one', () => {
    const half = buildActiveBackupLab(
      activeBackup(['active', 'backup', 'backup']),
      activeBackup(['stopped', 'backup', 'backup']),
    );
    const demoted = typed(plan('promote', half, 'node-2')).filter((line) => line.includes('demote_'));
    expect(demoted).toEqual([`node-1: ${ovnCtlPath} --db-nb-sync-from-addr=172.28.31.12 demote_ovnnb`]);
  });

  it('is refused for a backup that is disconnected', () => {
    const base = activeBackup(['active', 'backup', 'backup']);
    const replicas = base.replicas.map((one) => (one.node === 'node-2' ? { ...one, cut: true as const } : one));
    expect(refusal(() => plan('promote', buildActiveBackupLab({ ...base, replicas }), 'node-2')).message).toContain(
      'is disconnected',
    );
  });

  it.for([
    ['both', 'OVN NB and OVN SB are split'],
    ['sb', 'OVN SB is split'],
  ] as const)('of %s reports that %s', ([database, text]) => {
    const lab = buildLabFromSyncConditions(['active', 'backup']);
    const steps = plan('promote', lab, 'node-2', { database, others: false });
    expect(describeResultOf(steps, buildLabFromSyncConditions(['active', 'active']).view)).toContain(text);
  });

  it.for([
    [['active', 'backup'], 'node-1 is beyond the cut and still active, which is split brain: what it acknowledges'],
    [
      ['active', 'backup', 'active'],
      'node-1 and node-3 are beyond the cut and still active, which is split brain: what they acknowledge ',
    ],
  ] as const)('across a cut names the other active nodes of %j', ([conditions, text]) => {
    const { resources, view } = buildLabFromSyncConditions(conditions);
    const lab = { resources, view: withLinkFaults(view, partitionFaults([2], [1, 3])) };
    expect(describeResultOf(plan('promote', lab, 'node-2'), lab.view)).toContain(text);
  });

  it('can promote a single database', () => {
    const lines = typed(
      plan('promote', buildLabFromSyncConditions(['active', 'backup']), 'node-2', { database: 'sb', others: false }),
    );
    expect(lines.filter((line) => /mote_ovn/.test(line))).toEqual([`node-2: ${ovnCtlPath} promote_ovnsb`]);
    expect(lines.at(-1)).toContain('--ovn-northd-nb-db=tcp:172.28.31.11:6641 --ovn-northd-sb-db=tcp:172.28.31.12:6642');
  });

  it('is refused if the node is already active or does not respond', () => {
    expect(
      refusal(() => plan('promote', buildLabFromSyncConditions(['active', 'backup']), 'node-1')).message,
    ).toContain('active for OVN NB');
    expect(refusal(() => plan('promote', buildLabFromSyncConditions(['active', 'silent']), 'node-2')).code).toBe(
      'node/not-running',
    );
  });
});

describe('demote, repoint and mend', () => {
  it('are refused if no active server would remain, because all rows would be lost', () => {
    const refused = refusal(() =>
      plan('demote', buildLabFromSyncConditions(['active', 'backup']), 'node-1', { source: 'node-2' }),
    );
    expect(refused).toMatchObject({ field: 'node', fix: 'Promote node-2 instead. node-1 then replicates from it.' });
  });

  it('are refused for the node itself, an unknown node and the wrong role', () => {
    const present = buildLabFromSyncConditions(['active', 'backup', 'backup']);
    const asked = (id: string, node: string, source: string) => refusal(() => plan(id, present, node, { source }));
    expect(asked('repoint', 'node-2', 'node-2')).toMatchObject({ field: 'settings.source' });
    expect(asked('repoint', 'node-2', '; rm -rf /')).toMatchObject({ code: 'input/unknown', field: 'settings.source' });
    expect(asked('repoint', 'node-1', 'node-2').fix).toBe('Demote it instead.');
    expect(asked('demote', 'node-2', 'node-1').fix).toBe('Change its source instead.');
  });

  it.for([
    ['runs', 'active'],
    ['is stopped', 'stopped'],
  ] as const)('keep northd on the active Southbound, which %s, if a backup becomes the source', ([, condition]) => {
    const lab = buildActiveBackupLab(
      activeBackup(['active', 'backup', 'backup']),
      activeBackup(['backup', condition, 'backup'], 2),
    );
    const lines = typed(plan('repoint', lab, 'node-1', { source: 'node-3' }));
    const savedOptions = lines.find((line) => line.startsWith('node-1: perl'));
    expect(savedOptions).toContain('--db-sb-sync-from-addr=172.28.31.13');
    expect(savedOptions).toContain('--ovn-northd-nb-db=tcp:172.28.31.11:6641 --ovn-northd-sb-db=tcp:172.28.31.12:6642');
  });

  it.for([
    ['one other node is', ['active', 'active', 'backup']],
    ['two other nodes are', ['active', 'active', 'backup', 'active']],
  ] as const)("move northd to the active server behind a demotion's source, if %s active", ([, conditions]) => {
    const lines = typed(plan('demote', buildLabFromSyncConditions(conditions, 2), 'node-1', { source: 'node-3' }));
    expect(lines.at(-1)).toMatch(/^node-2: .*nb-db=tcp:172.28.31.12:6641 .*sb-db=tcp:172.28.31.12:6642 .*start_northd/);
  });

  it('stop the northd that an old active node is about to start', () => {
    const split = buildActiveBackupLab(activeBackup(['active', 'active', 'backup']), undefined, 'node-2');
    for (const steps of [plan('mend', split, 'node-2'), plan('demote', split, 'node-1', { source: 'node-2' })]) {
      const stop = steps.filter(({ id }) => id === 'stop-northd');
      expect(typed(stop).filter((line) => line.startsWith('node-1'))).toEqual([
        expect.stringContaining('until pgrep'),
        `node-1: ${ovnCtlPath} --ovn-manage-ovsdb=no stop_northd`,
      ]);
    }
  });

  it('repair a split by demoting the other server, also for its next start', () => {
    const split = buildLabFromSyncConditions(['active', 'active', 'backup']);
    const lines = typed(plan('mend', split, 'node-2'));
    expect(lines).toContain(`node-1: ${ovnCtlPath} --db-sb-sync-from-addr=172.28.31.12 demote_ovnsb`);
    expect(lines.find((line) => line.startsWith('node-1: perl'))).toContain('--db-nb-sync-from-addr=172.28.31.12');
    expect(refusal(() => plan('mend', split, 'node-3')).fix).toBe('Keep the rows of node-1 or node-2.');
    expect(refusal(() => plan('mend', buildLabFromSyncConditions(['active', 'backup']), 'node-1')).message).toBe(
      'There is no split.',
    );
  });
});

describe('exclude and the restarts', () => {
  it('only accept tables of OVN NB', () => {
    const present = buildLabFromSyncConditions(['active', 'backup']);
    const lines = typed(
      plan('exclude', present, 'node-2', { tables: 'OVN_Northbound:Meter, OVN_Northbound:ACL', show: false }),
    );
    expect(lines[0]).toContain('set-sync-exclude-tables OVN_Northbound:Meter,OVN_Northbound:ACL');
    expect(refusal(() => plan('exclude', present, 'node-2', { tables: 'x; reboot' })).field).toBe('settings.tables');
    expect(refusal(() => plan('exclude', present, 'node-1')).fix).toBe('Choose a backup.');
  });

  it('write a row to show the effect if Address_Set is excluded, and remove it otherwise', () => {
    const shows = (settings: Record<string, Setting>) =>
      typed(plan('exclude', buildLabFromSyncConditions(['active', 'backup']), 'node-2', settings)).filter((line) =>
        line.includes('ovn-nbctl'),
      );
    expect(shows({})).toEqual([
      'node-1: ovn-nbctl --if-exists destroy Address_Set shown_on_node_2',
      'node-1: ovn-nbctl create Address_Set name=shown_on_node_2 addresses=192.0.2.1',
      'node-1: ovn-nbctl --no-leader-only --columns=name,addresses list Address_Set',
      'node-2: ovn-nbctl --no-leader-only --columns=name,addresses list Address_Set',
    ]);
    const removed = ['node-1: ovn-nbctl --if-exists destroy Address_Set shown_on_node_2'];
    expect(shows({ tables: 'OVN_Northbound:Meter' })).toEqual(removed);
    expect(shows({ tables: '', show: false })).toEqual(removed);
    expect(shows({ show: false })).toEqual([]);
  });

  it('restart a server with `--active` after the `--` of ovn-ctl, or without a source', () => {
    const present = buildLabFromSyncConditions(['active', 'backup']);
    expect(typed(plan('start-active', present, 'node-2', { database: 'nb' }))).toEqual([
      `node-2: ${withSavedOptions('--db-nb-sync-from-addr=172.28.31.11 restart_nb_ovsdb -- --active')}`,
    ]);
    expect(typed(plan('restart-alone', present, 'node-2', { database: 'sb' }))).toEqual([
      `node-2: ${withSavedOptions('--db-sb-sync-from-addr= restart_sb_ovsdb')}`,
    ]);
  });
});

describe('in a lab whose listeners were changed', () => {
  function buildLab(protocol: string, ...conditions: Parameters<typeof buildLabFromSyncConditions>) {
    const { resources, view } = buildLabFromSyncConditions(...conditions);
    const databases = view.databases.map((database, offset) => ({
      ...database,
      ports: { peers: 9641 + offset, clients: 9641 + offset },
      replicas: database.replicas.map((replica, index) => ({
        ...replica,
        clientAddress: `${protocol}:172.28.31.${11 + index}:${9641 + offset}`,
      })),
    }));
    return { request, subnets, image: 'tag', resources, view: { ...view, databases } };
  }

  it('gives a new node the options of the active one, and its ports as the source', () => {
    const steps = ovnActiveBackup.planAddMember({ ...buildLab('tcp', ['active', 'backup']), node: 'node-3' });
    expect(typed(steps)[0]).toMatch(/^node-1: .*sed .* \/etc\/default\/ovn-central/);
    expect(typed(steps).find((line) => line.includes('perl'))).toContain('--db-sb-sync-from-port=9642');
  });

  it('keeps the ports of a server that rejoins', () => {
    const lines = typed(plan('rejoin', buildLab('tcp', ['active', 'active']), 'node-2'));
    expect(lines.find((line) => line.includes('sync-from-proto=unix'))).toContain('--db-nb-port=9641');
  });

  it('keeps TLS in a promotion, and refuses a new node, which would lack a certificate', () => {
    const lab = buildLab('ssl', ['active', 'backup']);
    expect(() => ovnActiveBackup.planAddMember({ ...lab, node: 'node-3' })).toThrow('uses TLS');
    expect(typed(plan('promote', lab, 'node-2')).join('\n')).toContain('--db-nb-sync-from-proto=ssl');
    expect(() => plan(syncStatusAction.info.id, lab, 'node-2')).not.toThrow();
  });
});
