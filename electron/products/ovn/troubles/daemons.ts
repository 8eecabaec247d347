import type { ChallengeSpec, FaultStep, ExpectedWarning, Trouble } from '../../../core/recipes/troubles/trouble.ts';
import { canLose, cannotLose } from '../../../core/recipes/troubles/claims.ts';

/** The commands with which users stop the daemons of a node. */
export interface DaemonStopCommands {
  readonly northd: string;
  readonly controller: string;
  readonly vswitchd: string;
  readonly switchDatabase: string;
}

/**
 * The troubles of northd and of chassis, for recipes whose daemons runit supervises. They have the keys of `troubles`
 * in a `recipe.yaml`:
 * - `stage` causes the fault, and `mend` repairs it by hand.
 * - `says` is the expected warning. Its `texts` must occur in the message or advice, and its `quote` in the quoted log
 *   line. `*` matches any text.
 * - `expect` is the expected headline.
 * - `leavesNoTrace` lets the next test case reuse the lab after the repair.
 * - `challenge` offers the trouble as an exercise, with a symptom (`report`) and a first hint (`look`).
 * @param runFolder the folder with the pid files
 */
export const daemonTroubles = (runFolder: string, stopCommands: DaemonStopCommands): readonly Trouble[] => [
  ...northdTroubles(runFolder, stopCommands),
  ...chassisTroubles(runFolder, stopCommands),
  ...upgradeTroubles(runFolder),
  ...diagnosedTroubles,
];

/** The challenge for a trouble in which every northd is paused, shared by the recipes. */
export const pausedNorthdChallenge: ChallengeSpec = {
  level: 'easy',
  report: 'New ports stay down.',
  look: 'See whether a new switch reaches the Southbound, and ask the program that takes it there: `ovn-appctl -t ovn-northd status`',
};

const unconfirmedChangesSymptom = 'Changes take effect on most nodes, but `ovn-nbctl --wait=hv sync` never returns.';
const laggingChassisHint = 'Find the chassis whose `nb_cfg` is behind: `ovn-sbctl list Chassis_Private`.';

function northdTroubles(runFolder: string, stopCommands: DaemonStopCommands): readonly Trouble[] {
  const allNodesTrouble = (state: string, command: string, expectedText: string): Trouble => ({
    name: `northd-${state}`,
    title: `northd is ${state} on all nodes`,
    stage: [{ on: 'all', run: command }],
    says: { about: 'all', texts: [expectedText] },
    expect: 'no-writes',
    leavesNoTrace: true,
  });
  const northdRunScript = '/etc/service/ovn-northd/run';
  return [
    { ...allNodesTrouble('paused', 'ovn-appctl -t ovn-northd pause', 'is paused'), challenge: pausedNorthdChallenge },
    allNodesTrouble('stopped', stopCommands.northd, 'is not running'),
    allNodesTrouble('frozen', `pkill -STOP -F ${runFolder}/ovn-northd.pid`, 'is frozen'),
    {
      name: 'northd-crashes',
      title: 'northd ends at each start on a node',
      stage: [
        {
          on: 'follower',
          run: `sed -i 's/^exec ovn-northd/ulimit -v 1000; &/' ${northdRunScript} && pkill -F ${runFolder}/ovn-northd.pid`,
        },
      ],
      says: { about: 'follower', texts: ['keeps crashing', 'not known'] },
      mend: [{ on: 'follower', run: `sed -i 's/^ulimit -v 1000; //' ${northdRunScript}` }],
      leavesNoTrace: true,
    },
  ];
}

/** The troubles that break the chassis of one follower: stopped daemons and wrong settings. */
function chassisTroubles(runFolder: string, stopCommands: DaemonStopCommands): readonly Trouble[] {
  const setExternalId = (keyAndValue: string) => `ovs-vsctl set open . external_ids:${keyAndValue}`;
  const chassisTrouble = (
    name: string,
    title: string,
    command: string,
    expectedText: string,
    warningOverrides: ExpectedWarning = {},
  ): Trouble => ({
    name,
    title,
    stage: [{ on: 'follower', run: command }],
    says: { about: 'follower', code: 'chassis/not-working', texts: [expectedText], ...warningOverrides },
    leavesNoTrace: true,
  });
  // Succeeds only if a change is not confirmed by all chassis, which shows that the fault has taken effect.
  const requireSyncTimeout: FaultStep = { on: 'leader', run: 'sleep 2 && ! ovn-nbctl --timeout=3 --wait=hv sync' };
  const bridgeLostTrouble = chassisTrouble(
    'bridge-lost',
    'A chassis confirms no change',
    setExternalId('ovn-bridge-remote=unix:/nowhere'),
    'do not reach',
    { quote: 'unix:/nowhere' },
  );
  return [
    {
      ...chassisTrouble(
        'controller-stopped',
        'ovn-controller is stopped',
        stopCommands.controller,
        'ovn-controller on * is not running',
      ),
      challenge: {
        level: 'easy',
        report: unconfirmedChangesSymptom,
        look: `${laggingChassisHint} Then see which services run there: \`systemctl list-units --all\``,
      },
    },
    chassisTrouble(
      'controller-paused',
      'ovn-controller is paused',
      'ovn-appctl -t ovn-controller debug/pause',
      'is paused',
    ),
    chassisTrouble(
      'controller-frozen',
      'ovn-controller is frozen',
      `pkill -STOP -F ${runFolder}/ovn-controller.pid`,
      'is frozen',
    ),
    chassisTrouble('switch-stopped', 'Open vSwitch is stopped', stopCommands.vswitchd, 'is not running'),
    chassisTrouble(
      'switch-database-stopped',
      "The switch's database is stopped",
      stopCommands.switchDatabase,
      'The database of Open',
    ),
    {
      ...chassisTrouble(
        'wrong-encap-ip',
        'A chassis has a wrong ovn-encap-ip',
        setExternalId('ovn-encap-ip=127.0.0.1'),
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
    chassisTrouble(
      'older-openflow',
      'The integration bridge only allows OpenFlow 1.3',
      'ovs-vsctl set bridge br-int protocols=OpenFlow13',
      'does not allow OpenFlow 1.5',
    ),
    chassisTrouble(
      'taken-encap-ip',
      'A chassis has the ovn-encap-ip of another',
      setExternalId('ovn-encap-ip=${QUORATE_UNDERLAY%.*}.${otherAddress##*.}'),
      'has the tunnel address of',
    ),
    {
      ...chassisTrouble(
        'wrong-remote',
        'A chassis has a wrong ovn-remote',
        setExternalId('ovn-remote=tcp:127.0.0.1:1'),
        'Its ovn-remote',
        {
          quote: 'refused',
        },
      ),
      challenge: {
        level: 'medium',
        report: unconfirmedChangesSymptom,
        look: `${laggingChassisHint} Then read the log of its ovn-controller with \`journalctl\`.`,
      },
    },
    {
      ...chassisTrouble(
        'one-remote',
        'A chassis knows only one server',
        setExternalId(
          `ovn-remote="$(ovs-vsctl get open . external_ids:ovn-remote | grep -o "[a-z]*:$otherAddress:[0-9]*")"`,
        ),
        'ovn-remote on * lacks',
        { code: 'client/few-addresses' },
      ),
      claims: [cannotLose('other'), canLose('leader', 'follower')],
    },
    chassisTrouble(
      'encap-typo',
      'The ovn-encap-type of a chassis has a typo',
      setExternalId('ovn-encap-type=genve'),
      'is genve',
    ),
    chassisTrouble(
      'wrong-bridge',
      'A chassis has a wrong ovn-bridge',
      setExternalId('ovn-bridge=br-other'),
      'is br-other',
    ),
    chassisTrouble(
      'new-system-id',
      'A chassis has a new system-id',
      setExternalId('system-id=other'),
      'Its system-id is other',
    ),
    chassisTrouble(
      'no-encap-type',
      'A chassis has no ovn-encap-type',
      'ovs-vsctl remove open . external_ids ovn-encap-type',
      'not set',
    ),
    chassisTrouble(
      'settings-lost',
      'A chassis has lost several settings',
      'ovs-vsctl remove open . external_ids ovn-remote ovn-encap-ip ovn-encap-type',
      'Correct them together',
    ),
    chassisTrouble(
      'switch-database-lost',
      "The file of the switch's database is lost",
      `. /etc/ovs.env && rm "$OVS_DBDIR/conf.db" && pkill -KILL -F "$OVS_RUNDIR/ovsdb-server.pid"`,
      'restore-chassis',
    ),
    chassisTrouble(
      'small-underlay-mtu',
      'The underlay of a node has too small an MTU',
      'ip link set "$(ovs-vsctl list-ports br-phy | grep -m 1 ^eth)" mtu 1400',
      'has the MTU 1400',
      { code: 'tunnel/mtu' },
    ),
    chassisTrouble(
      'large-workload-mtu',
      'A workload has too large an MTU',
      'ovs-vsctl set interface "vm${node#node-}" mtu_request=1500',
      'its workloads have the MTU 1500',
      { code: 'tunnel/mtu' },
    ),
    {
      ...bridgeLostTrouble,
      stage: [...bridgeLostTrouble.stage, requireSyncTimeout],
      mend: [{ on: 'follower', run: 'ovs-vsctl remove open . external_ids ovn-bridge-remote' }],
    },
  ];
}

/** The troubles that OVN's upgrade guide warns of: mixed versions, and an unconverted schema. */
function upgradeTroubles(runFolder: string): readonly Trouble[] {
  const schemaFile = '/usr/share/ovn/ovn-sb.ovsschema';
  // Patching one number in the binary makes it report another version.
  const fakeOtherVersionScript = `version=$(ovn-controller --version | sed -n 's/^SB DB Schema //p')
perl -pi -e "s/\\Q$version\\E\\0/20.33.0\\0/" "$(command -v ovn-controller)"
pkill -KILL -F ${runFolder}/ovn-controller.pid
ovs-vsctl set open . external_ids:ovn-match-northd-version=true`;
  // Converts the Southbound to a schema without the table ACL_ID, like that of OVN 24.03. Then adds an ACL that needs
  // this table.
  const downgradeSchemaScript = `perl -0pe 's/"cksum": "[^"]*",//; s/"version": "[^"]*"/"version": "20.33.0"/; s/"ACL_ID"/"Unused"/' ${schemaFile} >/tmp/old.ovsschema
ovsdb-client convert unix:${runFolder}/ovnsb_db.sock /tmp/old.ovsschema
ovn-nbctl --timeout=30 -- --id=@a create ACL direction=to-lport priority=1000 match=tcp action=allow-related options:persist-established=true -- add Logical_Switch ls0 acls @a`;
  return [
    {
      name: 'mixed-versions',
      title: 'A chassis waits for a northd of its own version',
      stage: [{ on: 'follower', run: fakeOtherVersionScript }],
      says: { about: 'follower', code: 'chassis/not-working', quote: 'mismatch with northd version' },
    },
    {
      name: 'old-schema',
      title: 'The Southbound was not converted after an upgrade',
      stage: [{ on: 'leader', run: downgradeSchemaScript }],
      says: { code: 'database/old-schema', texts: ['ovsdb-client convert'] },
      expect: 'no-writes',
    },
  ];
}

/** The troubles that Quorate only knows from what OVN and Open vSwitch report themselves. */
const diagnosedTroubles: readonly Trouble[] = [
  {
    name: 'interface-error',
    title: 'A port of Open vSwitch has no device',
    stage: [{ on: 'follower', run: 'ovs-vsctl add-port br-int missing' }],
    says: { about: 'follower', code: 'product/diagnosis', texts: ['could not open network device missing'] },
    mend: [{ on: 'follower', run: 'ovs-vsctl del-port missing' }],
    leavesNoTrace: true,
  },
  {
    name: 'stray-chassis',
    title: 'The chassis of a removed host is still registered',
    stage: [
      {
        on: 'leader',
        run: 'ovn-sbctl chassis-add gone geneve 127.0.0.9 -- create Chassis_Private name=gone && ovn-nbctl --wait=sb sync',
      },
    ],
    says: { code: 'product/diagnosis', texts: ['belongs to no node: gone'] },
    leavesNoTrace: true,
  },
];
