import { microovnCommonFolder } from '../../electron/products/ovn/microovn/commands.ts';
import { procedureSuite } from '../procedures/procedure-suite.ts';

procedureSuite(
  {
    recipe: 'microovn',
    settings: ['demo=false', 'electionTimer=2000'],
    database: 'nb',
    dataFolder: `${microovnCommonFolder}/data/central/db`,
  },
  [
    {
      // MicroOVN has no command for a lost quorum, only for a lost member. That leaves its servers in OVN's clusters,
      // from which ovsdb(7) removes them with `cluster/kick`.
      title: 'recovery',
      steps: [
        { kill: ['leader'] },
        { on: 'follower', run: 'microovn cluster remove $leader --force', repeats: true, clients: 'follower' },
        {
          on: 'follower',
          run: `ovn-appctl -t ${microovnCommonFolder}/run/ovn/ovnnb_db.ctl cluster/kick OVN_Northbound ssl:$leaderAddress:6643`,
        },
        {
          on: 'follower',
          run: `ovn-appctl -t ${microovnCommonFolder}/run/ovn/ovnsb_db.ctl cluster/kick OVN_Southbound ssl:$leaderAddress:6644`,
        },
      ],
    },
    {
      title: 'switchover',
      steps: [
        { on: 'leader', run: 'snap stop microovn', clients: 'follower' },
        { on: 'leader', run: 'snap start microovn', clients: 'leader' },
      ],
    },
  ],
);
