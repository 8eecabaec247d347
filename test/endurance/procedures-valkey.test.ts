import { procedureSuite } from '../procedures/procedure-suite.ts';

const sentinel = 'valkey-cli -e -p 26379 SENTINEL';

// Valkey's documentation, "High availability with Valkey Sentinel" and REPLICAOF.
procedureSuite({ recipe: 'valkey', database: 'valkey', dataFolder: '/var/lib/valkey' }, [
  {
    // The last Sentinel has no majority, so it promotes nobody.
    title: 'recovery',
    steps: [
      { kill: ['leader', 'other'] },
      { on: 'follower', run: 'valkey-cli -e REPLICAOF NO ONE', clients: 'follower' },
      { on: 'follower', run: 'valkey-cli -e CONFIG REWRITE' },
      { on: 'follower', run: `${sentinel} REMOVE lab` },
      { on: 'follower', run: `${sentinel} MONITOR lab $followerAddress 6379 1` },
    ],
  },
  {
    title: 'switchover',
    steps: [
      { on: 'follower', run: 'valkey-cli -e CONFIG SET replica-priority 1' },
      // Until Sentinel demotes it, the old primary acknowledges writes that it then discards.
      {
        on: 'follower',
        run: `${sentinel} REPLICAS lab | grep -A1 priority | grep -x 1 && ${sentinel} FAILOVER lab`,
        repeats: true,
        clients: 'follower',
      },
      { on: 'leader', run: 'valkey-cli -e ROLE | grep -x $followerAddress', repeats: true },
    ],
  },
]);
