import type { AsChallenge, Move, Says, Trouble } from '../../../core/recipes/troubles/trouble.ts';

/** How users stop the daemons of a node. */
export interface Stops {
  readonly northd: string;
  readonly controller: string;
  readonly vswitchd: string;
  readonly switchDatabase: string;
}

/** The troubles of northd and of chassis, in recipes with runit. @param run the folder with the pid files */
export const daemonTroubles = (run: string, stops: Stops): readonly Trouble[] => [
  ...northdTroubles(run, stops),
  ...chassisTroubles(run, stops),
  ...upgradeTroubles(run),
];

/** For every recipe in which all northd are paused. */
export const pausedNorthd: AsChallenge = {
  level: 'easy',
  report: 'New ports stay down.',
  look: 'See whether a new switch reaches the Southbound, and ask the program that takes it there: `ovn-appctl -t ovn-northd status`',
};

const unconfirmedChanges = 'Changes take effect on most nodes, but `ovn-nbctl --wait=hv sync` never returns.';
const whichChassis = 'Find the chassis whose `nb_cfg` is behind: `ovn-sbctl list Chassis_Private`.';

function northdTroubles(run: string, stops: Stops): readonly Trouble[] {
  const everywhere = (how: string, line: string, text: string): Trouble => ({
    name: `northd-${how}`,
    title: `northd is ${how} on all nodes`,
    stage: [{ on: 'all', run: line }],
    says: { about: 'all', texts: [text] },
    expect: 'no-writes',
    leavesNoTrace: true,
  });
  const script = '/etc/service/ovn-northd/run';
  return [
    { ...everywhere('paused', 'ovn-appctl -t ovn-northd pause', 'is paused'), challenge: pausedNorthd },
    everywhere('stopped', stops.northd, 'is not running'),
    everywhere('frozen', `pkill -STOP -F ${run}/ovn-northd.pid`, 'is frozen'),
    {
      name: 'northd-crashes',
      title: 'northd ends at each start on a node',
      stage: [
        { on: 'follower', run: `sed -i 's/^exec ovn-northd/ulimit -v 1000; &/' ${script} && sv term ovn-northd` },
      ],
      says: { about: 'follower', texts: ['keeps crashing', 'not known'] },
      mend: [{ on: 'follower', run: `sed -i 's/^ulimit -v 1000; //' ${script}` }],
      leavesNoTrace: true,
    },
  ];
}

function chassisTroubles(run: string, stops: Stops): readonly Trouble[] {
  const set = (text: string) => `ovs-vsctl set open . external_ids:${text}`;
  const on = (name: string, title: string, line: string, text: string, more: Says = {}): Trouble => ({
    name,
    title,
    stage: [{ on: 'follower', run: line }],
    says: { about: 'follower', code: 'chassis/not-working', texts: [text], ...more },
    leavesNoTrace: true,
  });
  const unconfirmed: Move = { on: 'leader', run: 'sleep 2 && ! ovn-nbctl --timeout=3 --wait=hv sync' };
  const lost = on(
    'bridge-lost',
    'A chassis confirms no change',
    set('ovn-bridge-remote=unix:/nowhere'),
    'do not reach',
  );
  return [
    {
      ...on('controller-stopped', 'ovn-controller is stopped', stops.controller, 'ovn-controller on * is not running'),
      challenge: {
        level: 'easy',
        report: unconfirmedChanges,
        look: `${whichChassis} Then see which daemons run there.`,
      },
    },
    on('controller-paused', 'ovn-controller is paused', 'ovn-appctl -t ovn-controller debug/pause', 'is paused'),
    on('controller-frozen', 'ovn-controller is frozen', `pkill -STOP -F ${run}/ovn-controller.pid`, 'is frozen'),
    on('switch-stopped', 'Open vSwitch is stopped', stops.vswitchd, 'is not running'),
    on('switch-database-stopped', "The switch's database is stopped", stops.switchDatabase, 'The database of Open'),
    {
      ...on(
        'wrong-encap-ip',
        'A chassis has a wrong ovn-encap-ip',
        set('ovn-encap-ip=127.0.0.1'),
        'ovn-encap-ip is 127',
        {
          code: 'tunnel/down',
        },
      ),
      challenge: {
        level: 'medium',
        report: 'The workload on $follower cannot reach the others.',
        look: 'Compare the ends of the tunnels in `ovn-sbctl show` with the addresses of the nodes.',
      },
    },
    {
      ...on('wrong-remote', 'A chassis has a wrong ovn-remote', set('ovn-remote=tcp:127.0.0.1:1'), 'Its ovn-remote', {
        quote: 'refused',
      }),
      challenge: {
        level: 'medium',
        report: unconfirmedChanges,
        look: `${whichChassis} Then read the log of its ovn-controller.`,
      },
    },
    on(
      'one-remote',
      'A chassis knows only one server',
      set(`ovn-remote="$(ovs-vsctl get open . external_ids:ovn-remote | tr -d '"' | cut -d , -f 1)"`),
      'ovn-remote on * lacks',
      { code: 'client/few-addresses' },
    ),
    on('encap-typo', 'The ovn-encap-type of a chassis has a typo', set('ovn-encap-type=genve'), 'is genve'),
    on('wrong-bridge', 'A chassis has a wrong ovn-bridge', set('ovn-bridge=br-other'), 'is br-other'),
    on('new-system-id', 'A chassis has a new system-id', set('system-id=other'), 'Its system-id is other'),
    on(
      'no-encap-type',
      'A chassis has no ovn-encap-type',
      'ovs-vsctl remove open . external_ids ovn-encap-type',
      'not set',
    ),
    {
      ...lost,
      stage: [...lost.stage, unconfirmed],
      mend: [{ on: 'follower', run: 'ovs-vsctl remove open . external_ids ovn-bridge-remote' }],
    },
  ];
}

/** What OVN's guide to upgrades warns of. */
function upgradeTroubles(run: string): readonly Trouble[] {
  const schema = '/usr/share/ovn/ovn-sb.ovsschema';
  // One changed number in the program makes it report another version.
  const otherVersion = `version=$(ovn-controller --version | sed -n 's/^SB DB Schema //p')
perl -pi -e "s/\\Q$version\\E\\0/20.33.0\\0/" "$(command -v ovn-controller)"
pkill -KILL -F ${run}/ovn-controller.pid
ovs-vsctl set open . external_ids:ovn-match-northd-version=true`;
  // OVN 24.03 had no table ACL_ID, which this ACL needs.
  const olderSchema = `perl -0pe 's/"cksum": "[^"]*",//; s/"version": "[^"]*"/"version": "20.33.0"/; s/"ACL_ID"/"Unused"/' ${schema} >/tmp/old.ovsschema
ovsdb-client convert unix:${run}/ovnsb_db.sock /tmp/old.ovsschema
ovn-nbctl --timeout=30 -- --id=@a create ACL direction=to-lport priority=1000 match=tcp action=allow-related options:persist-established=true -- add Logical_Switch ls0 acls @a`;
  return [
    {
      name: 'mixed-versions',
      title: 'A chassis waits for a northd of its own version',
      stage: [{ on: 'follower', run: otherVersion }],
      says: { about: 'follower', code: 'chassis/not-working', quote: 'mismatch with northd version' },
    },
    {
      name: 'old-schema',
      title: 'The Southbound was not converted after an upgrade',
      stage: [{ on: 'leader', run: olderSchema }],
      says: { code: 'database/old-schema', texts: ['ovsdb-client convert'] },
      expect: 'no-writes',
    },
  ];
}
