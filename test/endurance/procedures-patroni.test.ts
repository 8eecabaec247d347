import { procedureSuite } from '../procedures/procedure-suite.ts';

// Patroni's documentation, "patronictl" and "Pause/Resume mode for the cluster".
procedureSuite({ recipe: 'patroni', database: 'postgres', dataFolder: '/var/lib/postgresql/data' }, [
  {
    // The pause keeps Patroni from failing over by itself.
    title: 'recovery',
    steps: [
      { on: 'follower', run: 'patronictl pause --wait' },
      { kill: ['leader'] },
      // patronictl exits with 0 even if Patroni refuses.
      {
        on: 'follower',
        run: 'patronictl failover --candidate $follower --force; curl -sf localhost:8008/primary',
        repeats: true,
        clients: 'follower',
      },
      { on: 'follower', run: 'patronictl resume' },
      { on: 'follower', run: 'patronictl reinit lab $other --force | grep Success', repeats: true },
    ],
  },
  {
    title: 'switchover',
    steps: [
      {
        on: 'leader',
        run: 'patronictl switchover --leader $leader --candidate $follower --force',
        clients: 'follower',
      },
    ],
  },
]);
