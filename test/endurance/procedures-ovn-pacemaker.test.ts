import { procedureSuite } from '../procedures/procedure-suite.ts';

// The commands are those of pcs(8).
procedureSuite({ recipe: 'ovn-pacemaker', settings: ['demo=false'], database: 'nb', dataFolder: '/var/lib/ovn' }, [
  {
    title: 'recovery',
    steps: [
      { kill: ['leader', 'other'] },
      { on: 'follower', run: 'pcs quorum expected-votes 1', repeats: true, clients: 'follower' },
      { on: 'follower', run: 'pcs cluster node remove $leader $other --force --skip-offline' },
    ],
  },
  {
    title: 'switchover',
    steps: [
      { on: 'leader', run: 'pcs node standby $leader --wait=100', clients: 'any' },
      { on: 'leader', run: 'pcs node unstandby $leader --wait=100', clients: 'any' },
      { on: 'leader', run: 'pcs resource move ovndb_servers-master $leader --promoted --wait=100', clients: 'leader' },
    ],
  },
]);
