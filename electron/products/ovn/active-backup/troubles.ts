import { freeSmallDiskScript, nodeTroubles, serviceTroubles } from '../../../core/recipes/troubles/common.ts';
import type { RecipeTroubles, ExpectedWarning, Trouble } from '../../../core/recipes/troubles/trouble.ts';
import { activeBackupClient } from '../troubles/client.ts';
import { pausedNorthdChallenge } from '../troubles/daemons.ts';
import {
  appctlScript,
  debianOvnFolders,
  fillNorthboundDiskScript,
  removeRemoteScript,
  signalNorthboundScript,
  bulkWriteScript,
  type OvnLayout,
} from '../troubles/layout.ts';
import { activeBackupVerdictTroubles } from './verdict-troubles.ts';
import { activeBackupVariants } from './variants.ts';

/**
 * The paths of OVN in the nodes of the active-backup recipe, and the commands that stop and start the Northbound
 * server.
 */
export const activeBackupLayout: OvnLayout = {
  ...debianOvnFolders,
  remote: 'ptcp:6641:0.0.0.0',
  stopCommand: 'systemctl stop ovn-ovsdb-server-nb',
  startCommand: 'systemctl start ovn-ovsdb-server-nb',
};

// The troubles below have the keys of `troubles` in a `recipe.yaml`:
// - `stage` causes the fault, and `mend` repairs it by hand. Their scripts run `on` a role: `leader` is the active
//   node, and `follower` is a backup. They get `$address` (their own node's) and `$followerAddress`.
// - `says` is the expected warning: the node that it is `about`, its `code`, and `texts` that it must contain.
// - `expect` is the expected headline. `followers` means that the lab can lose a backup, but not the active node.
// - `leavesNoTrace` lets the next test case reuse the lab after the repair. `loses` says that the repair discards
//   writes.
// - `challenge` offers the trouble as an exercise, with a symptom (`report`) and a first hint (`look`).

const northdCtl = 'ovn-ctl --ovn-manage-ovsdb=no --ovn-northd-priority=0';

/** Declares a trouble that runs one command on the active node, after which clients' changes do not take effect. */
const activeNodeTrouble = (
  name: string,
  title: string,
  command: string,
  expectedWarning: ExpectedWarning = {},
): Trouble => ({
  name,
  title,
  stage: [{ on: 'leader', run: command }],
  says: { about: 'leader', ...expectedWarning },
  expect: 'no-writes',
  leavesNoTrace: true,
});

const activeTroubles: readonly Trouble[] = [
  activeNodeTrouble(
    'active-killed',
    'The active server was killed',
    signalNorthboundScript(activeBackupLayout, 'KILL'),
  ),
  {
    name: 'active-hangs',
    title: 'The active server hangs',
    stage: [{ on: 'leader', run: signalNorthboundScript(activeBackupLayout, 'STOP') }],
    says: { about: 'leader', code: 'database/active-silent' },
  },
  {
    ...activeNodeTrouble(
      'active-without-remote',
      'The active server does not listen for clients',
      removeRemoteScript(activeBackupLayout),
      {
        code: 'client/unreachable',
        texts: ['add-remote'],
      },
    ),
    challenge: {
      level: 'easy',
      report: 'Clients on other machines find no server that takes a write.',
      look: `Compare what the servers listen on: \`${appctlScript(activeBackupLayout)} ovsdb-server/list-remotes\``,
    },
  },
  activeNodeTrouble(
    'northd-killed',
    'northd was killed',
    `pkill -KILL -F ${activeBackupLayout.runDir}/ovn-northd.pid`,
    {
      code: 'northd/absent',
      texts: ['start-northd'],
    },
  ),
  {
    ...activeNodeTrouble('northd-paused', 'northd is paused', 'ovn-appctl -t ovn-northd pause', {
      texts: ['is paused'],
    }),
    challenge: { ...pausedNorthdChallenge, report: 'New switches are stored, but never take effect.' },
  },
  activeNodeTrouble(
    'northd-misdirected',
    'northd writes to a backup',
    `${northdCtl} stop_northd && ${northdCtl} --ovn-northd-sb-db="tcp:$followerAddress:6642" start_northd`,
    { code: 'northd/not-working', texts: ['lacks the address', 'start-northd'] },
  ),
];

/** Declares a trouble that fills the disk of the active server or of a backup, and then writes many rows. */
const diskFullTrouble = (role: 'leader' | 'follower'): Trouble => ({
  name: role === 'leader' ? 'active-disk-full' : 'disk-full',
  title: `The disk of ${role === 'leader' ? 'the active server' : 'a backup'} is full`,
  stage: [
    { on: role, run: fillNorthboundDiskScript(activeBackupLayout) },
    { on: 'leader', run: bulkWriteScript },
  ],
  says: { about: role, code: 'replica/cannot-write', texts: ['disk full', 'Free'] },
  expect: role === 'leader' ? 'no-writes' : 'followers',
  mend: [{ on: role, run: freeSmallDiskScript }],
});

const backupTroubles: readonly Trouble[] = [
  {
    name: 'backup-without-remote',
    title: 'A backup does not listen for clients',
    stage: [{ on: 'follower', run: removeRemoteScript(activeBackupLayout) }],
    says: { about: 'follower', code: 'client/unreachable', texts: ['add-remote'] },
    leavesNoTrace: true,
  },
  {
    name: 'wrong-source',
    title: 'A backup copies from an address that nobody has',
    stage: [
      {
        on: 'follower',
        run: `${appctlScript(activeBackupLayout)} ovsdb-server/set-active-ovsdb-server "tcp:\${address%.*}.99:6641"
${appctlScript(activeBackupLayout)} ovsdb-server/set-sync-exclude-tables ''`,
      },
    ],
    says: { about: 'follower', code: 'replica/not-in-sync' },
    challenge: {
      level: 'easy',
      report: 'Writes work, but one of the backups lacks the newest ones.',
      look: `Ask each server what it copies: \`${appctlScript(activeBackupLayout)} ovsdb-server/sync-status\``,
    },
    expect: 'followers',
  },
  {
    name: 'two-active',
    title: 'A backup was made active by hand',
    stage: [{ on: 'follower', run: `${appctlScript(activeBackupLayout)} ovsdb-server/disconnect-active-ovsdb-server` }],
    says: { about: 'follower', code: 'database/split' },
    expect: 'split',
    loses: true,
  },
];

/** The troubles of the active-backup recipe. */
export const activeBackupTroubles: RecipeTroubles = {
  client: activeBackupClient(activeBackupLayout.runDir),
  troubles: [
    // The troubles of whole nodes and of a backup's server, which recipes share.
    ...nodeTroubles({ leader: 'active server' }),
    ...serviceTroubles({
      name: 'backup',
      stopScript: activeBackupLayout.stopCommand,
      freezeScript: signalNorthboundScript(activeBackupLayout, 'STOP'),
    }),
    ...activeTroubles,
    diskFullTrouble('follower'),
    diskFullTrouble('leader'),
    ...backupTroubles,
    ...activeBackupVerdictTroubles,
  ],
  variants: activeBackupVariants,
};
