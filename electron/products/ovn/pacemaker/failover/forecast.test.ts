import { describe, expect, it } from 'vitest';
import { canWriteTo } from '../../../../../shared/verdict/can-write.ts';
import { evaluateAfterDebounce } from '../../../../../test/fakes/products/after-lasting.ts';
import { forecastRecordedCase } from '../../../../../test/fakes/products/pacemaker-simulations.ts';
import { activeBackup } from '../../../../../test/fakes/shared/replicas.ts';
import { addFailoverPredictions, type FailoverOutlook } from './predictions.ts';
import { listPacemakerFailoverWarnings } from './warnings.ts';

const outlookOf = async (name: string): Promise<FailoverOutlook> => ({
  forecast: await forecastRecordedCase(name),
  forecastError: null,
});

/** All servers are in sync, so that only Pacemaker can be against a failover. */
const databaseWith = (outlook: FailoverOutlook, active = outlook.forecast?.activeNode ?? 'node-2') => {
  const nodes = ['node-1', 'node-2', 'node-3'];
  const roles = nodes.map((node) => (node === active ? 'active' : 'backup'));
  return addFailoverPredictions(activeBackup(roles, nodes.indexOf(active) + 1, { promotedBy: 'Pacemaker' }), outlook);
};

const expendable = (outlook: FailoverOutlook) =>
  ['node-1', 'node-2', 'node-3'].filter((node) => canWriteTo(databaseWith(outlook), [node]).canWrite);

const warningsOf = (outlook: FailoverOutlook, ms = 0) =>
  evaluateAfterDebounce(ms, (lasts) =>
    listPacemakerFailoverWarnings(outlook, { databaseId: 'nb', otherWarnings: [] }, lasts),
  );

it('a healthy cluster can lose any node, and does not name a successor among equals', async () => {
  const outlook = await outlookOf('healthy');
  expect([expendable(outlook), warningsOf(outlook, 60_000)]).toEqual([['node-1', 'node-2', 'node-3'], []]);
  expect(databaseWith(outlook).predictions).toEqual([
    { without: ['node-1'], active: 'node-2' },
    { without: ['node-2'] },
    { without: ['node-3'], active: 'node-2' },
    { without: ['node-2', 'node-3'], active: 'node-1' },
  ]);
});

it.each([
  [
    'stonith',
    'promote no server: fencing is on (stonith-enabled), but no fence device works',
    'pcs property set stonith-enabled=false',
  ],
  [
    'maintenance',
    'promote no server: the cluster has maintenance-mode=true',
    'pcs property set maintenance-mode=false',
  ],
  // The constraints that allow node-2 are differences too, but not in the way.
  ['opt-in', 'promote no server: the cluster has symmetric-cluster=false', 'pcs property set symmetric-cluster='],
  [
    'utilization',
    'promote node-3, but run VirtualIP on no node: the cluster has placement-strategy=utilization',
    'pcs property set placement-strategy=',
  ],
  [
    'unmanaged-address',
    'promote node-3, but run VirtualIP on no node: VirtualIP has is-managed=false',
    'pcs resource manage VirtualIP',
  ],
  [
    'no-colocation',
    'promote node-3, but run VirtualIP on node-1: no constraint keeps VirtualIP with the promoted server',
    'pcs constraint colocation add VirtualIP with Promoted ovndb_servers-master score=INFINITY --force',
  ],
])('the active node cannot be lost, and one warning says why: %s', async (name, would, fix) => {
  const outlook = await outlookOf(name);
  expect(expendable(outlook)).toEqual(['node-1', 'node-3']);
  expect(warningsOf(outlook)).toMatchObject([
    {
      code: 'failover/blocked',
      message: `If node-2 fails, Pacemaker would ${would}.`,
      fix,
      remedies: [{ do: 'type', command: fix }],
    },
  ]);
});

it.each([
  ['standby', 'it is in standby', 'pcs node unstandby node-3'],
  ['fail-count', 'ovndb_servers has a fail count of INFINITY on node-3', 'pcs resource cleanup ovndb_servers'],
  [
    'address-ban',
    'the constraint location-VirtualIP-node-3--INFINITY says VirtualIP avoids node-3 (score -INFINITY)',
    'pcs constraint delete location-VirtualIP-node-3--INFINITY',
  ],
])('one backup cannot take over, but the other can: %s', async (name, why, fix) => {
  const outlook = await outlookOf(name);
  expect(expendable(outlook)).toEqual(['node-1', 'node-2', 'node-3']);
  expect(warningsOf(outlook)).toMatchObject([
    { code: 'replica/blocked', message: `node-3 cannot take over: ${why}.`, fix },
  ]);
  expect(canWriteTo(databaseWith(outlook), ['node-1', 'node-2']).canWrite).toBe(false);
});

it('a rule that forbids every other promotion is named at the nodes, and not a third time', async () => {
  const outlook = await outlookOf('rules');
  expect(expendable(outlook)).toEqual(['node-1', 'node-3']);
  const blocked = { code: 'replica/blocked', fix: 'pcs constraint delete location-ovndb_servers-master' };
  expect(warningsOf(outlook)).toMatchObject([blocked, blocked]);
});

it('a node that gets no server cannot take over, although Pacemaker would start and promote its old copy', async () => {
  const outlook = await outlookOf('clone-max');
  expect(expendable(outlook)).toEqual(['node-1', 'node-3']);
  expect(warningsOf(outlook)[0]?.message).toBe('node-1 cannot take over: ovndb_servers-master has clone-max=1.');
});

describe('with fencing, which a simulation assumes to succeed', () => {
  it.each(['fence-lacks', 'fence-broken'])(
    'the active node cannot be lost if no device can fence it: %s',
    async (name) => {
      const outlook = await outlookOf(name);
      expect(expendable(outlook)).toEqual(['node-1', 'node-3']);
      expect(warningsOf(outlook)).toMatchObject([
        {
          message:
            'If node-2 fails, Pacemaker would wait for the fencing of node-2: fencing is on (stonith-enabled), but no fence device works.',
          fix: 'pcs property set stonith-enabled=false',
        },
      ]);
    },
  );

  it('a device that works is no problem', async () => {
    const outlook = await outlookOf('fence-works');
    expect([expendable(outlook), warningsOf(outlook, 60_000)]).toEqual([['node-1', 'node-2', 'node-3'], []]);
  });
});

it('says why clients cannot write now', async () => {
  expect(warningsOf(await outlookOf('promoted-max'))).toMatchObject([
    {
      code: 'failover/stuck',
      message:
        'Unless something is changed, Pacemaker will have node-2 and node-3 promoted at the same time: ovndb_servers-master has promoted-max=2.',
      fix: 'pcs resource meta ovndb_servers-master promoted-max=',
    },
  ]);
});

it('quotes what the scheduler says about the cause, and not what it says about every failure', async () => {
  const quoted = async (name: string) => warningsOf(await outlookOf(name))[0]?.quote?.text;
  expect(await quoted('stonith')).toBe('Resource start-up disabled since no STONITH resources have been defined');
  expect(await quoted('fail-count')).toMatch(/^ovndb_servers-master cannot run on node-3 due to .* again\)$/);
  expect(await quoted('maintenance')).toBeUndefined();
});

describe('without a forecast that explains it', () => {
  it('advises nothing for an unknown cause, and waits whether it lasts', async () => {
    const losses = [{ lostNodes: ['node-2'], obstacle: { predictedAction: 'promote no server', repairs: null } }];
    const outlook = { forecast: { ...(await forecastRecordedCase('healthy')), losses }, forecastError: null };
    expect(warningsOf(outlook)).toEqual([]);
    expect(warningsOf(outlook, 5000)).toEqual([
      {
        code: 'failover/blocked',
        message: 'If node-2 fails, Pacemaker would promote no server.',
        node: 'node-2',
        fix: 'The cause is not known.',
        isCauseUnknown: true,
      },
    ]);
  });

  it('promises no failover if the simulation failed', () => {
    const failure = { node: 'node-1', text: 'crm_simulate did not end within 30 s' };
    expect(expendable({ forecast: null, forecastError: failure })).toEqual(['node-1', 'node-3']);
    expect(warningsOf({ forecast: null, forecastError: failure }, 5000)).toMatchObject([
      { code: 'failover/unknown', quote: failure },
    ]);
  });

  it('ignores a forecast from before a failover', async () => {
    expect(databaseWith(await outlookOf('stonith'), 'node-1').predictions).toBeUndefined();
  });
});

it('leaves out a repair that another warning advises, whatever the wording of that advice', async () => {
  const outlook = await outlookOf('stonith');
  const command = 'pcs property set stonith-enabled=false';
  const fixesBeside = (fix: string, commands: readonly string[]) => {
    const others = [{ warning: { code: 'resource/failed', message: '', fix }, commands }] as const;
    return listPacemakerFailoverWarnings(outlook, { databaseId: 'nb', otherWarnings: others }, () => true).map(
      (warning) => warning.fix,
    );
  };
  expect(fixesBeside('Turn fencing off.', [command])).toEqual([]);
  expect(fixesBeside(`Do not run ${command}.`, [])).toContain(command);
});
