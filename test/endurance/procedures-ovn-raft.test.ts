import { procedureSuite } from '../procedures/procedure-suite.ts';
import { onEach, roles } from '../procedures/procedure.ts';

const file = '/var/lib/ovn/ovnnb_db.db';
const stop = 'systemctl stop ovn-ovsdb-server-nb';
const start = 'systemctl start ovn-ovsdb-server-nb';

procedureSuite({ recipe: 'ovn-raft', settings: ['demo=false'], database: 'nb', dataFolder: '/var/lib/ovn' }, [
  {
    // ovsdb(7), "Manual cluster recovery". The server that stops last has all writes.
    title: 'recovery',
    steps: [
      ...onEach(roles.toReversed(), { run: stop }),
      { on: 'leader', run: `ovsdb-tool cluster-to-standalone /root/nb.db ${file} && mv ${file} ${file}.old` },
      { on: 'leader', run: `ovsdb-tool create-cluster ${file} /root/nb.db tcp:$leaderAddress:6643` },
      { on: 'leader', run: start, clients: 'leader' },
      ...(['follower', 'other'] as const).flatMap((on) => [
        {
          on,
          run: `rm ${file} && ovsdb-tool join-cluster ${file} OVN_Northbound tcp:$${on}Address:6643 tcp:$leaderAddress:6643`,
        },
        { on, run: start, clients: on },
      ]),
    ],
  },
  {
    // OVSDB has no command for this, but a leader that is shut down transfers its leadership.
    title: 'switchover',
    steps: [
      { on: 'leader', run: stop, clients: 'follower' },
      { on: 'leader', run: start, clients: 'leader' },
    ],
  },
]);
