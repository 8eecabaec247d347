import { findCauseLine } from '../../../shared/text/cause-line.ts';
import { commandsStep, nodeCommand } from '../../core/recipes/commands.ts';
import type { LabContext } from '../../core/recipes/lab.ts';
import type { NodeCommand, Step } from '../../core/steps/step.ts';
import {
  asPostgres,
  buildPrimaryConninfo,
  clientPasswordFile,
  postgresConfigFolder,
  postgresDataFolder,
  replicatorPasswordFile,
} from './commands.ts';
import { getNodeHostAddress, locateServer } from './server-state.ts';
import { standbyLimits } from './standby-settings.ts';

/**
 * Holds the primary's configuration files between two steps. They are treated as a secret, because they can contain
 * passwords.
 */
const configFilesCapture = { name: 'settings', secret: true, hasUnknownFormat: true } as const;

/** The password files, each with the user who owns it. They can have lines for more roles than a deploy creates. */
const passwordFiles = [
  { path: replicatorPasswordFile, runAs: asPostgres },
  { path: clientPasswordFile, runAs: nodeCommand },
];

/** Root's `psql` also works if the superuser needs a password, which is then in root's password file. */
const bashAsRoot = (node: string, script: string) => nodeCommand(node, 'bash', '-eo', 'pipefail', '-c', script);
const bashAsPostgres = (node: string, script: string) => asPostgres(node, 'bash', '-eo', 'pipefail', '-c', script);

/**
 * Returns the step that captures the primary's configuration and password files for a new standby. Debian keeps them
 * outside the data directory, so `pg_basebackup` only copies what `ALTER SYSTEM` has set.
 */
export const readConfigFilesStep = (primary: string): Step =>
  commandsStep('settings', `Read the settings on ${primary}`, [
    [
      {
        ...bashAsPostgres(primary, `tar -C ${postgresConfigFolder} --ignore-failed-read -cz . | base64 -w0`),
        capture: configFilesCapture,
      },
      ...passwordFiles.map(({ path, runAs }) => ({
        ...runAs(primary, 'base64', '-w0', path),
        capture: { ...configFilesCapture, name: path },
      })),
    ],
  ]);

/**
 * Builds the commands that give a node the files which {@link readConfigFilesStep} has captured, with the node's own
 * name and address.
 */
export function installConfigFilesCommands(lab: LabContext, primary: string, node: string): readonly NodeCommand[] {
  // Sets `cluster_name` to the node's name, and replaces the primary's address in `listen_addresses` with the node's.
  // The copy goes into the deployed data folder, wherever the primary has its own.
  const sedScript = `/^ *cluster_name/s/=.*/= '${node}'/; /^ *data_directory/s,=.*,= '${postgresDataFolder}',; /^ *listen_addresses/s/\\b${getNodeHostAddress(lab, primary)}\\b/${getNodeHostAddress(lab, node)}/`;
  return [
    {
      ...bashAsPostgres(node, `base64 -d | tar -C ${postgresConfigFolder} -xzp`),
      stdin: [{ captured: configFilesCapture.name }],
    },
    bashAsPostgres(
      node,
      `sed -i "${sedScript}" ${postgresConfigFolder}/postgresql.conf ${postgresConfigFolder}/conf.d/*.conf`,
    ),
    // The extracted files belong to postgres, even those that root owned on the primary. Group write permission lets
    // root edit them in a node with an older image too, where it cannot bypass file modes.
    bashAsPostgres(node, `chmod g+w ${postgresConfigFolder}/*.conf ${postgresConfigFolder}/conf.d/*.conf`),
    // The first line that matches applies, so the node's own lines come last.
    ...passwordFiles.map(({ path, runAs }) => ({
      ...runAs(
        node,
        'sh',
        '-ec',
        `umask 077; own=$(cat ${path} 2>/dev/null || :); { base64 -d; printf '\\n%s\\n' "$own"; } | awk 'NF && !seen[$0]++' >${path}`,
      ),
      stdin: [{ captured: path }],
    })),
  ];
}

/**
 * A script that fails if a limit such as `max_connections` is lower in the primary's configuration files than in its
 * running server. A new standby starts from those files, and refuses to start with a lower limit than its primary has.
 */
const checkLimitsScript = `for name in ${standbyLimits}; do
  stored=$(runuser -u postgres -- /usr/lib/postgresql/17/bin/postgres -D ${postgresConfigFolder} -C $name)
  running=$(psql -XAtc "SHOW $name")
  [ "$stored" -ge "$running" ] || { echo "$name is $stored in the settings, but $running until the primary restarts."; exit 1; }
done`;

/**
 * Returns the step that checks on the primary what `pg_basebackup` will need for a new standby: a rule in pg_hba.conf,
 * two free WAL senders, high enough limits, and the password.
 */
export function checkBaseBackupStep(lab: LabContext, primary: string, node: string): Step {
  const address = `'${getNodeHostAddress(lab, node)}'::inet`;
  // The query returns one sentence for each obstacle. A rule without a netmask, such as `samenet`, is assumed to match.
  const obstaclesQuery = `SELECT 'pg_hba.conf does not let ${node} replicate.' WHERE NOT EXISTS (
  SELECT FROM pg_hba_file_rules WHERE type <> 'local' AND 'replication' = ANY (database) AND auth_method <> 'reject'
  AND CASE WHEN netmask IS NULL THEN true WHEN family(netmask::inet) = 4 THEN ${address} & netmask::inet = address::inet & netmask::inet END)
UNION ALL SELECT 'max_wal_senders leaves fewer than two free connections.' FROM pg_stat_replication
  WHERE client_addr IS DISTINCT FROM ${address} HAVING count(*) + 2 > current_setting('max_wal_senders')::int`;
  // Test the password by logging in from the primary. A pg_hba.conf error is ignored, because the rule for standbys
  // need not cover the primary's own address.
  const loginScript = `said=$(psql -Xw '${buildPrimaryConninfo(locateServer(lab, primary))} replication=true' -c IDENTIFY_SYSTEM 2>&1) || [[ $said == *pg_hba.conf* ]] || { echo "$said"; exit 1; }`;
  const checkLogin = bashAsPostgres(primary, loginScript);
  // Fails if the query prints anything.
  const checkObstacles = {
    ...bashAsRoot(primary, 'said=$(psql -XAt -v ON_ERROR_STOP=1); echo "$said"; [ -z "$said" ]'),
    stdin: [obstaclesQuery],
  };
  return commandsStep(
    'check',
    `Check that ${node} can copy the database`,
    [[checkObstacles, bashAsRoot(primary, checkLimitsScript), checkLogin]],
    {
      isCheck: true,
      explainFailure: (output, command, timedOut) =>
        timedOut
          ? null
          : {
              message: `A new ${node} could not copy the database from ${primary}: ${findCauseLine(output)}`,
              fix: `Repair that on ${primary}.${command.words.includes(loginScript) ? ' A new standby logs in as replicator, with the password that ~postgres/.pgpass has there.' : ''}`,
            },
    },
  );
}
