import { expect, test } from 'vitest';
import type { TunnelView } from '../../../../../shared/model/lab-network.ts';
import { ovnSources } from '../../info.ts';
import { createManualFaultDelays } from '../../../../../test/fakes/products/fault-delays.ts';
import type { ChassisFacts } from './facts.ts';
import type { SwitchInterface } from './interfaces.ts';
import { listChassisWarnings } from './warnings.ts';

const openedAt = 1_000_000;
const quote = { node: 'node-3', text: 'the line' };
const usual = {
  'system-id': 'name',
  'ovn-encap-ip': '10.1.0.1',
  'ovn-encap-type': 'geneve',
  'ovn-remote': 'tcp:10.0.0.1:6642',
};
const settingsWith = (other: Readonly<Record<string, string>>) => new Map(Object.entries({ ...usual, ...other }));
const device = (name: string, use: SwitchInterface['use'], mtu: number, requestedMtu = 0): SwitchInterface => ({
  name,
  use,
  mtu,
  requestedMtu,
  isDown: false,
  error: '',
});
const [underlay, workload] = [device('eth1', 'underlay', 1500), device('vm', 'workload', 1442)];
const good = (node: string): ChassisFacts => ({
  node,
  since: 0,
  timeoutFactor: 1,
  fault: null,
  isRegistered: true,
  nameInSouthbound: node,
  laggingCfg: null,
  settings: settingsWith({}),
  interfaces: [underlay, workload],
  underlayAddress: '10.1.0.1',
});
const disconnected = { daemon: 'controller', kind: 'disconnected' } as const;

interface Lab {
  /** What is different about node-3. Null: it is stopped or cut. */
  readonly third?: Partial<ChassisFacts> | null;
  /** The state of its tunnels. */
  readonly state?: TunnelView['state'];
  readonly lostPacketBytes?: number;
  readonly southboundWorks?: boolean;
}

/** The first second at which a lab that is like this from second `begin` on has warnings, and these warnings. */
function firstWarnings({ third = {}, state = 'up', southboundWorks = true, ...sizeLimit }: Lab, begin: number) {
  const daemons = ovnSources.chassis ?? expect.fail('no daemons');
  const delays = createManualFaultDelays(openedAt);
  const chassis = [good('node-1'), good('node-2'), ...(third === null ? [] : [{ ...good('node-3'), ...third }])];
  const tunnels = ['node-1', 'node-2'].map((from) => ({ from, to: 'node-3', type: 'geneve', state, ...sizeLimit }));
  for (let second = begin; second < begin + 120; second++) {
    const found = delays.round(openedAt + second * 1000, (isDue) =>
      listChassisWarnings(
        { labName: 'a', labNodes: [], daemons, findQuote: () => quote, allChassis: chassis, tunnels, southboundWorks },
        isDue,
      ),
    );
    if (found.length > 0) return { after: second - begin, found };
  }
  return null;
}

test('dead tunnels of one node get one warning: at once at the initial poll, else after 5 s', () => {
  const message = "Packets do not cross node-3's tunnels to node-1 and node-2, although the nodes are running.";
  expect(firstWarnings({ state: 'down' }, 2)).toMatchObject({
    after: 0,
    found: [{ code: 'tunnel/down', node: 'node-3', message }],
  });
  expect(firstWarnings({ state: 'down' }, 60)?.after).toBe(5);
});

test('a node that has just started gets time for its daemons and tunnels', () => {
  const since = openedAt - 1000;
  expect(firstWarnings({ state: 'down', third: { since } }, 0)?.after).toBe(14);
  expect(firstWarnings({ third: { since, fault: { daemon: 'controller', kind: 'stopped' } } }, 0)?.after).toBe(15);
});

test('a chassis that does not work is named as the cause, instead of its tunnels', () => {
  expect(firstWarnings({ state: 'down', third: { fault: { daemon: 'vswitchd', kind: 'stopped' } } }, 0)).toMatchObject({
    after: 3,
    found: [
      {
        code: 'chassis/not-working',
        node: 'node-3',
        fix: 'Its service is down. Start it: `quorate exec a node-3 -- systemctl start ovs-vswitchd`',
      },
    ],
  });
});

test('a chassis gets time to reconnect, but not more than a single look can wait', () => {
  expect(firstWarnings({ third: { fault: disconnected } }, 0)?.after).toBe(6);
  expect(firstWarnings({ third: { fault: disconnected } }, 60)?.after).toBe(25);
});

const set = 'ovs-vsctl set open_vswitch . external_ids:';

test.each<[string, Lab, string]>([
  [
    'a wrong ovn-encap-ip',
    { state: 'down', third: { settings: settingsWith({ 'ovn-encap-ip': '10.0.0.3' }) } },
    `${set}ovn-encap-ip=10.1.0.1`,
  ],
  [
    'a stale address in ovn-encap-ip',
    { state: 'down', third: { settings: settingsWith({ 'ovn-encap-ip': '10.1.0.99,10.1.0.1' }) } },
    `${set}ovn-encap-ip=10.1.0.1`,
  ],
  [
    'the loss of several settings',
    { third: { fault: disconnected, isRegistered: false, settings: new Map([['ovn-encap-ip', '10.1.0.9']]) } },
    `ovs-vsctl set open_vswitch . 'external_ids:ovn-remote="tcp:10.0.0.1:6642"' external_ids:system-id=node-3 external_ids:ovn-encap-ip=10.1.0.1 external_ids:ovn-encap-type=geneve`,
  ],
  [
    'a typo beside a relay and a custom tunnel address, which stay,',
    {
      third: {
        encapIpInSouthbound: '10.9.0.3',
        settings: settingsWith({ 'ovn-encap-type': 'genve', 'ovn-encap-ip': '10.9.0.3', 'ovn-remote': 'tcp:relay:1' }),
      },
    },
    `${set}ovn-encap-type=geneve`,
  ],
  ['a new system-id', { third: { isRegistered: false } }, `${set}system-id=node-3`],
  [
    'a wrong ovn-remote',
    { third: { fault: disconnected, settings: settingsWith({ 'ovn-remote': 'tcp:10.0.0.9:6642' }) } },
    `ovs-vsctl set open_vswitch . 'external_ids:ovn-remote="tcp:10.0.0.1:6642"'`,
  ],
  [
    'a paused ovn-controller',
    { third: { fault: { daemon: 'controller', kind: 'paused' } } },
    'ovn-appctl -t ovn-controller debug/resume',
  ],
])('%s has a repair', (_what, lab, command) => {
  expect(firstWarnings(lab, 0)?.found).toMatchObject([{ remedies: [{ node: 'node-3', command }] }]);
});

test.each<[string, Partial<ChassisFacts>]>([
  ['is not connected despite the right address', { fault: disconnected }],
  ['keeps ending', { fault: { daemon: 'controller', kind: 'failing' } }],
  ['does not confirm changes', { laggingCfg: 1 }],
])('a chassis that %s gets the line of its log instead of a repair', (_what, third) => {
  const [{ fix, remedies, quote: shown } = expect.fail('no warning')] = firstWarnings({ third }, 0)?.found ?? [];
  expect([fix, remedies, shown]).toEqual(['The cause is not known.', undefined, quote]);
});

test.each<[string, Lab]>([
  ['tunnels to a node that is stopped or cut', { state: 'down', third: null }],
  ['tunnels that are not known', { state: 'unknown' }],
  ['a chassis without a working Southbound', { third: { fault: disconnected }, southboundWorks: false }],
  ['tunnels with one end without a working Southbound', { state: 'half', southboundWorks: false }],
])('there is no warning about %s', (_what, lab) => {
  expect(firstWarnings(lab, 0)).toBeNull();
});

test('a wrong setting is a known cause, so that the evidence does not replace its quote', () => {
  const third = { fault: disconnected, settings: settingsWith({ 'ovn-remote': 'tcp:127.0.0.1:1' }) };
  const [warning] = firstWarnings({ third }, 0)!.found;
  expect(warning).toMatchObject({ quote, remedies: [{ do: 'type' }] });
  expect(warning?.isCauseUnknown).toBeUndefined();
});

test.each<[string, readonly SwitchInterface[], string | undefined]>([
  ['a small MTU of the underlay', [{ ...underlay, mtu: 1400 }, workload], 'ip link set eth1 mtu 1500'],
  [
    'one that Open vSwitch enforces',
    [device('eth1', 'underlay', 1400, 1400), workload],
    'ovs-vsctl set interface eth1 mtu_request=1500',
  ],
  [
    'a large MTU of a workload',
    [underlay, device('vm', 'workload', 1500, 1500)],
    'ovs-vsctl set interface br-int mtu_request=1442 -- set interface vm mtu_request=1442',
  ],
  ['the large MTU of a veth pair, which is no cause', [underlay, device('veth', 'attached', 1500)], undefined],
])('large packets are lost with %s', (_what, interfaces, command) => {
  const found = firstWarnings({ lostPacketBytes: 1442, third: { interfaces } }, 0)?.found ?? [];
  expect(found.map(({ code, node, remedies }) => ({ code, node, remedies }))).toEqual([
    { code: 'tunnel/mtu', node: 'node-3', remedies: command && [{ do: 'type', node: 'node-3', command }] },
  ]);
});

const crashing = { daemon: 'controller', kind: 'failing' } as const;

test.each([disconnected, crashing])(
  'a chassis that has lost all settings is restored by one action: $kind',
  (fault) => {
    expect(firstWarnings({ third: { fault, settings: new Map() } }, 0)?.found).toMatchObject([
      { remedies: [{ do: 'action', action: 'restore-chassis', node: 'node-3' }] },
    ]);
  },
);

test('passes on the errors of interfaces, and a workload that is down', () => {
  const interfaces = [
    { ...device('tap', 'other', 0), error: 'No such device' },
    { ...workload, isDown: true },
  ];
  expect(firstWarnings({ third: { interfaces } }, 0)?.found.map(({ message }) => message)).toEqual([
    'Open vSwitch on node-3 reports an error of the interface tap: No such device.',
    'Open vSwitch on node-3 reports the workload vm as down.',
  ]);
});

test("does not claim to know why another program's device is missing", () => {
  const interfaces = [{ ...device('veth1', 'attached', 0), error: 'No such device' }];
  expect(firstWarnings({ third: { interfaces } }, 0)?.found).toMatchObject([{ isCauseUnknown: true }]);
});

test('says that the tunnels to a further address of a chassis are not tested', () => {
  const third = { settings: settingsWith({ 'ovn-encap-ip': '10.1.0.99,10.1.0.1' }) };
  expect(firstWarnings({ third }, 0)?.found).toMatchObject([{ informational: true, subjects: ['10.1.0.99'] }]);
});
