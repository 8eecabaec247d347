import { raftRoleNames } from '../../../../shared/model/replication.ts';
import {
  blockPortScript,
  freeSmallDiskScript,
  nodeTroubles,
  serviceTroubles,
} from '../../../core/recipes/troubles/common.ts';
import type { Trouble } from '../../../core/recipes/troubles/trouble.ts';
import {
  appctlScript,
  fillNorthboundDiskScript,
  removeRemoteScript,
  signalNorthboundScript,
  bulkWriteScript,
  type OvnLayout,
} from './layout.ts';
import { raftMarginTroubles } from './margins.ts';
import { dropRoutes, restoreRoutes } from '../../../core/recipes/troubles/verdict-troubles.ts';

/**
 * The troubles of the recipes whose OVN databases are Raft clusters. Nodes are named by their role before the fault:
 * `leader`, and the followers `follower` and `other`. Scripts get their addresses, e.g. as `$otherAddress`. The keys of
 * a trouble are:
 * - `stage`: the steps that cause the fault. `save` stores a step's output in a variable for later steps.
 * - `says`: the warning that must appear `about` a node. Its message or advice must contain the `texts`, and the log
 *   line or error that it cites must contain `quote`.
 * - `expect`: what the headline must say. It is the number of nodes that the lab can lose, `followers` if it can only
 *   lose a follower, or `no-writes`.
 * - `mend`: a manual repair, if the remedies that Quorate offers are not enough.
 * - `leavesNoTrace`: the repair restores the lab completely, so the next test case can reuse it.
 * - `challenge`: offers the trouble as an exercise, with the symptom (`report`) and the first hint (`look`).
 * @param layout the recipe's paths and commands for the Northbound's server
 */
export const ovsdbRaftTroubles = (layout: OvnLayout): readonly Trouble[] => [
  ...nodeTroubles(raftRoleNames),
  ...serviceTroubles({
    name: 'northbound',
    stopScript: layout.stopCommand,
    freezeScript: signalNorthboundScript(layout, 'STOP'),
  }),
  ...fileTroubles(layout),
  ...(['nb', 'sb'] as const).map((id) => recoveredByHandTrouble(layout, id)),
  ...networkTroubles(layout),
  ...raftMarginTroubles(layout),
];

function fileTroubles(layout: OvnLayout): readonly Trouble[] {
  const { dataDir, stopCommand, startCommand } = layout;
  const file = `${dataDir}/ovnnb_db.db`;
  const diskFullDiagnosis = { about: 'follower', code: 'replica/cannot-write', texts: ['disk full', 'Free'] } as const;
  return [
    {
      name: 'disk-full',
      title: 'The disk of a follower is full',
      stage: [
        { on: 'follower', run: fillNorthboundDiskScript(layout) },
        { on: 'leader', run: bulkWriteScript },
      ],
      says: diskFullDiagnosis,
      expect: 0,
      mend: [{ on: 'follower', run: freeSmallDiskScript }],
    },
    {
      name: 'file-damaged',
      title: 'The database file of a follower is damaged',
      stage: [
        { on: 'follower', run: `${stopCommand}\nprintf damaged | dd of=${file} conv=notrunc\n${startCommand} || :` },
      ],
      says: { about: 'follower', texts: ['Replace'], quote: 'ovnnb_db.db' },
      expect: 0,
    },
    {
      name: 'joined-again',
      title: 'A server has lost its file, and has joined again',
      stage: [
        { on: 'leader', run: `ovsdb-tool db-local-address ${file}`, save: 'remote' },
        {
          on: 'follower',
          run: `own=$(ovsdb-tool db-local-address ${file})\n${stopCommand}\nrm ${file}
ovsdb-tool join-cluster ${file} OVN_Northbound "$own" "$remote"\n${startCommand}`,
        },
      ],
      says: { about: 'follower', code: 'replica/leftover', texts: ['cluster/kick'] },
      expect: 0,
    },
    {
      name: 'kicked',
      title: 'A server was kicked by hand',
      stage: [
        { on: 'follower', run: `ovsdb-tool db-local-address ${file}`, save: 'server' },
        { on: 'leader', run: `${appctlScript(layout)} cluster/kick OVN_Northbound "$server"` },
      ],
      says: { about: 'follower', code: 'replica/kicked', texts: ['member replace'] },
      challenge: {
        level: 'medium',
        report: 'All servers run and writes work, but the Northbound would not survive the loss of a node.',
        look: `Compare the members on each node: \`${appctlScript(layout)} cluster/status OVN_Northbound\``,
      },
    },
  ];
}

/** The recovery of ovsdb(7), after which the daemons reject the new cluster, because its log begins again. */
function recoveredByHandTrouble(layout: OvnLayout, id: 'nb' | 'sb'): Trouble {
  const name = id === 'nb' ? 'Northbound' : 'Southbound';
  const file = `${layout.dataDir}/ovn${id}_db.db`;
  const stopCommand = layout.stopCommand.replace(/nb$/, id);
  const startCommand = layout.startCommand.replace(/nb$/, id);
  const readAddress = `ovsdb-tool db-local-address ${file}`;
  return {
    name: `${name.toLowerCase()}-recovered`,
    title: `The ${name} was recovered by hand`,
    stage: [
      // Without these writes, the new log would soon be as long as the old one.
      {
        on: 'leader',
        run: `for i in $(seq 100); do ovn-${id}ctl set ${id.toUpperCase()}_Global . external_ids:n=$i; done`,
      },
      { on: 'leader', run: readAddress, save: 'remote' },
      { on: 'all', run: stopCommand },
      {
        on: 'leader',
        run: `ovsdb-tool cluster-to-standalone /tmp/standalone.db ${file}\nrm ${file}
ovsdb-tool create-cluster ${file} /tmp/standalone.db "$remote"\n${startCommand}`,
      },
      {
        on: 'followers',
        run: `own=$(${readAddress})\nrm ${file}
ovsdb-tool join-cluster ${file} OVN_${name} "$own" "$remote"\n${startCommand}`,
      },
    ],
    says: { about: 'all', code: 'northd/not-working', texts: [`${id}-cluster-state-reset`], quote: 'stale data' },
    expect: 'no-writes',
  };
}

function networkTroubles(layout: OvnLayout): readonly Trouble[] {
  const clientPort = 6641;
  const raftPort = 6643;
  return [
    {
      name: 'peers-unreachable',
      title: 'A follower has no route to the others',
      stage: [dropRoutes],
      says: { about: 'follower', code: 'replica/unreachable' },
      expect: 0,
      mend: [restoreRoutes],
      leavesNoTrace: true,
    },
    {
      name: 'follower-port-blocked',
      title: "A follower's Raft port is blocked for the other follower",
      stage: [{ on: 'follower', run: `${blockPortScript(raftPort)} to "$otherAddress"` }],
      says: { about: 'follower', code: 'replica/half-connected', quote: 'no answer' },
      expect: 'followers',
      mend: [{ on: 'follower', run: `${blockPortScript(raftPort, 'del')} to "$otherAddress"` }],
    },
    {
      name: 'leader-without-remote',
      title: 'The leader does not listen for clients',
      stage: [{ on: 'leader', run: removeRemoteScript(layout) }],
      says: { about: 'leader', code: 'client/unreachable', texts: ['add-remote'], quote: 'Connection refused' },
      challenge: {
        level: 'easy',
        report: '`ovn-nbctl` cannot write to the Northbound, although all its servers run.',
        look: `Clients only write to the leader, $leader. Compare what the servers listen on: \`${appctlScript(layout)} ovsdb-server/list-remotes\``,
      },
      expect: 'no-writes',
      leavesNoTrace: true,
    },
    {
      name: 'successors-without-remote',
      title: 'The followers do not listen for clients',
      stage: [{ on: 'followers', run: removeRemoteScript(layout) }],
      says: { about: 'followers', code: 'client/unreachable', texts: ['add-remote'] },
      expect: 'followers',
      leavesNoTrace: true,
    },
    {
      name: 'port-blocked',
      title: "The leader's port for clients is blocked",
      stage: [{ on: 'leader', run: blockPortScript(clientPort) }],
      says: { about: 'leader', code: 'client/unreachable', texts: ['not known'], quote: 'no answer' },
      expect: 'no-writes',
      mend: [{ on: 'leader', run: blockPortScript(clientPort, 'del') }],
      leavesNoTrace: true,
    },
  ];
}
