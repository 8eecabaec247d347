import { describe } from 'vitest';
import { incusDialect, lxdDialect } from '../../electron/products/lxd/dialect.ts';
import { procedureSuite } from '../procedures/procedure-suite.ts';
import { sampleChoices } from '../runner/sample.ts';

describe.each(sampleChoices('procedures', [lxdDialect, incusDialect], ({ kind }) => kind))('$kind', (dialect) => {
  const { kind, client, service, adminArgv, dataFolder } = dialect;
  const units = `${service}.socket ${service}.service`;
  procedureSuite({ recipe: kind, database: 'dqlite', dataFolder: `${dataFolder}/database` }, [
    {
      // "How to recover a cluster", section "Recover from quorum loss".
      title: 'recovery',
      steps: [
        { kill: ['leader', 'other'] },
        // Without a quorum, a clean stop takes a minute or more.
        {
          on: 'follower',
          run: `systemctl stop --no-block ${units}; systemctl kill --signal=KILL ${service}; systemctl stop ${units}`,
        },
        { on: 'follower', run: `echo yes | ${adminArgv.join(' ')} cluster recover-from-quorum-loss` },
        { on: 'follower', run: `systemctl start ${units}`, clients: 'follower' },
        { on: 'follower', run: `${client} cluster remove --force --yes $leader` },
        { on: 'follower', run: `${client} cluster remove --force --yes $other` },
      ],
    },
    {
      // "How to manage a cluster". A member that shuts down hands over its database role.
      title: 'switchover',
      steps: [
        { on: 'follower', run: `${client} cluster evacuate --force $leader` },
        { on: 'leader', run: `systemctl stop ${units}`, clients: 'follower' },
        { on: 'leader', run: `systemctl start ${units}`, clients: 'leader' },
        { on: 'follower', run: `${client} cluster restore --force $leader`, repeats: true },
      ],
    },
  ]);
});
