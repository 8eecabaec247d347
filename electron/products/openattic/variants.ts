import type { HealthyVariant } from '../../core/recipes/troubles/trouble.ts';
import { postgresDataFolder } from '../postgres/commands.ts';
import { mainConfigFile } from '../postgres/server-location.ts';
import { restartServerScript } from '../postgres/troubles/scripts.ts';
import { checkSqlScript, postgresServerVariants } from '../postgres/troubles/variants.ts';
import { databaseIniFile } from './commands.ts';

const restartAgents = { on: 'all', run: 'systemctl restart openattic-systemd && oaconfig hosts' } as const;

/** The healthy variants of the openATTIC recipe. */
export const openatticVariants: readonly HealthyVariant[] = [
  ...postgresServerVariants('leader'),
  {
    name: 'other-port',
    title: 'PostgreSQL uses port 5433',
    check: `grep -E '^port *= *5433' ${databaseIniFile}`,
    stage: [
      { on: 'leader', run: `sed -i 's/^port = 5432/port = 5433/' ${mainConfigFile} && ${restartServerScript}` },
      { on: 'all', run: `sed -i 's/^port .*/port     = 5433/' ${databaseIniFile}` },
      restartAgents,
    ],
  },
  {
    name: 'other-data-folder',
    title: 'The data was moved to /srv, and a host names the server by its address',
    check: `[ "$node" != "$leader" ] || ${checkSqlScript("current_setting('data_directory') = '/srv/main'")}
[ "$node" != node-2 ] || grep -F "$leaderAddress" ${databaseIniFile}`,
    stage: [
      {
        on: 'leader',
        run: `systemctl stop postgresql
cp -a ${postgresDataFolder} /srv/main
sed -i "s|^data_directory .*|data_directory = '/srv/main'|" ${mainConfigFile}
systemctl start postgresql`,
      },
      { on: 'node-2', run: `sed -i "s/^host .*/host     = $leaderAddress/" ${databaseIniFile}` },
      restartAgents,
    ],
  },
  {
    name: 'tuned-standby',
    title: 'The database has more connections and a standby, and the hosts have a connection timeout',
    check: `grep '^connect_timeout' ${databaseIniFile}
case $node in "$leader" | node-2) ${checkSqlScript("current_setting('max_connections') = '150'")} ;; esac`,
    expect: 'followers',
    stage: [
      {
        on: 'leader',
        run: `sed -i 's/^max_connections = [0-9]*/max_connections = 150/' ${mainConfigFile} && ${restartServerScript}`,
      },
      { on: 'all', run: `echo 'connect_timeout = 5' >>${databaseIniFile}` },
      restartAgents,
      { on: 'node-2', do: 'add-standby' },
    ],
  },
];
