import { freeSmallDisk, nodeTroubles, serviceTroubles } from '../../../core/recipes/troubles/common.ts';
import type { RecipeTroubles, Says, Trouble } from '../../../core/recipes/troubles/trouble.ts';
import { activeBackupClient } from '../troubles/client.ts';
import { pausedNorthd } from '../troubles/daemons.ts';
import { control, debian, fillDisk, removeRemote, signal, writeMuch, type OvnLayout } from '../troubles/layout.ts';
import { verdictTroubles } from './verdict-troubles.ts';

/** Where its nodes have OVN. */
export const layout: OvnLayout = {
  ...debian,
  remote: 'ptcp:6641:0.0.0.0',
  stop: 'ovn-ctl stop_nb_ovsdb',
  start: '. /etc/default/ovn-central && ovn-ctl $OVN_CTL_OPTS start_nb_ovsdb',
};

const northd = 'ovn-ctl --ovn-manage-ovsdb=no --ovn-northd-priority=0';

/** One command on the active node, after which no change takes effect. */
const onActive = (name: string, title: string, run: string, says: Says): Trouble => ({
  name,
  title,
  stage: [{ on: 'leader', run }],
  says: { about: 'leader', ...says },
  expect: 'no-writes',
  leavesNoTrace: true,
});

const activeTroubles: readonly Trouble[] = [
  onActive('active-killed', 'The active server was killed', signal(layout, 'KILL'), {}),
  {
    name: 'active-hangs',
    title: 'The active server hangs',
    stage: [{ on: 'leader', run: signal(layout, 'STOP') }],
    says: { about: 'leader', code: 'database/active-silent' },
  },
  {
    ...onActive('active-without-remote', 'The active server does not listen for clients', removeRemote(layout), {
      code: 'client/unreachable',
      texts: ['add-remote'],
    }),
    challenge: {
      level: 'easy',
      report: 'Clients on other machines find no server that takes a write.',
      look: `Compare what the servers listen on: \`${control(layout)} ovsdb-server/list-remotes\``,
    },
  },
  onActive('northd-killed', 'northd was killed', `pkill -KILL -F ${layout.run}/ovn-northd.pid`, {
    code: 'northd/absent',
    texts: ['start-northd'],
  }),
  {
    ...onActive('northd-paused', 'northd is paused', 'ovn-appctl -t ovn-northd pause', { texts: ['is paused'] }),
    challenge: { ...pausedNorthd, report: 'New switches are stored, but never take effect.' },
  },
  onActive(
    'northd-misdirected',
    'northd writes to a backup',
    `${northd} stop_northd && ${northd} --ovn-northd-sb-db="tcp:$followerAddress:6642" start_northd`,
    { code: 'northd/not-working', texts: ['lacks the address', 'start-northd'] },
  ),
];

const diskFull = (on: 'leader' | 'follower'): Trouble => ({
  name: on === 'leader' ? 'active-disk-full' : 'disk-full',
  title: `The disk of ${on === 'leader' ? 'the active server' : 'a backup'} is full`,
  stage: [
    { on, run: fillDisk(layout) },
    { on: 'leader', run: writeMuch },
  ],
  says: { about: on, code: 'replica/cannot-write', texts: ['disk full', 'Free'] },
  expect: on === 'leader' ? 'no-writes' : 'followers',
  mend: [{ on, run: freeSmallDisk }],
});

const backupTroubles: readonly Trouble[] = [
  {
    name: 'backup-without-remote',
    title: 'A backup does not listen for clients',
    stage: [{ on: 'follower', run: removeRemote(layout) }],
    says: { about: 'follower', code: 'client/unreachable', texts: ['add-remote'] },
    leavesNoTrace: true,
  },
  {
    name: 'wrong-source',
    title: 'A backup copies from an address that nobody has',
    stage: [
      {
        on: 'follower',
        run: `${control(layout)} ovsdb-server/set-active-ovsdb-server "tcp:\${address%.*}.99:6641"
${control(layout)} ovsdb-server/set-sync-exclude-tables ''`,
      },
    ],
    says: { about: 'follower', code: 'replica/not-in-sync' },
    challenge: {
      level: 'easy',
      report: 'Writes work, but one of the backups lacks the newest ones.',
      look: `Ask each server what it copies: \`${control(layout)} ovsdb-server/sync-status\``,
    },
    expect: 'followers',
  },
  {
    name: 'two-active',
    title: 'A backup was made active by hand',
    stage: [{ on: 'follower', run: `${control(layout)} ovsdb-server/disconnect-active-ovsdb-server` }],
    says: { about: 'follower', code: 'database/split' },
    expect: 'split',
    loses: true,
  },
];

/** For `quorate recipe test`. */
export const troubles: RecipeTroubles = {
  client: activeBackupClient(layout.run),
  troubles: [
    ...nodeTroubles({ leader: 'active server' }),
    ...serviceTroubles({ name: 'backup', stop: layout.stop, freeze: signal(layout, 'STOP') }),
    ...activeTroubles,
    diskFull('follower'),
    diskFull('leader'),
    ...backupTroubles,
    ...verdictTroubles,
  ],
};
