import type { LabConfig } from '../../../shared/model/request.ts';
import { findCauseLine } from '../../../shared/text/cause-line.ts';
import { nodeCommand } from '../../core/recipes/commands.ts';
import { findReservedParameter, type RecipeConfig, type ReservedPattern } from '../../core/recipes/config.ts';
import type { NodeCommand } from '../../core/steps/step.ts';
import { asPostgres, postgresConfigFolder } from './commands.ts';
import { mainConfigFile } from './server-location.ts';

/**
 * Holds the lab's `config`. It is outside the data directory, so it outlasts a rewind and a new copy. PostgreSQL reads
 * it after `replication.conf`, whose `wal_keep_size` it can therefore change.
 */
const labConfigFile = `${postgresConfigFolder}/conf.d/settings.conf`;

/** The parameters that every lab of PostgreSQL depends on. */
const reservedPatterns = [
  // Where the files are. An included file could set any of the others.
  'include include_dir include_if_exists config_file data_directory external_pid_file hba_file ident_file',
  // How clients, standbys and the observer connect.
  'listen_addresses port unix_socket_* password_encryption hot_standby',
  // What promotions and rewinds set or need.
  'cluster_name primary_conninfo primary_slot_name recovery_target* synchronous_standby_names',
  'default_transaction_read_only allow_alter_system full_page_writes',
  // Where the log is, and how it is read.
  'logging_collector log_destination log_directory log_filename log_line_prefix log_timezone lc_messages',
].flatMap((line) => line.split(' ').map((pattern) => ({ pattern, setting: null })));

/**
 * Describes how the servers of a lab get the parameters of its `config`.
 * @param reservedByRecipe further reserved parameters, and those that a setting of the recipe replaces
 */
export const createPostgresConfig = (reservedByRecipe: readonly ReservedPattern[]): RecipeConfig => ({
  about: 'the parameters of postgresql.conf',
  example: 'work_mem=32MB',
  findReserved: (key) => findReservedParameter([...reservedByRecipe, ...reservedPatterns], key),
  // All nodes have one image, and every deploy has this node, so the others need not start a temporary server.
  buildNodeCommands: (node, config) => [
    writeConfigCommand(node, config),
    ...(node === 'node-1' ? [tryConfigCommand(node)] : []),
  ],
});

/** In a quoted value, a quote and a backslash are doubled (PostgreSQL 17 documentation, 19.1.2). */
const escapeValue = (value: string): string => value.replaceAll(/['\\]/g, '$&$&');

/** Builds the command that writes the parameters, unless the node has them: the user may have edited them since. */
const writeConfigCommand = (node: string, config: LabConfig): NodeCommand => ({
  ...asPostgres(
    node,
    'sh',
    '-ec',
    'umask 007; cat >"$0.new"; [ -e "$0" ] || mv "$0.new" "$0"; rm -f "$0.new"',
    labConfigFile,
  ),
  // A later line only hides an earlier one with the same case. Otherwise `pg_file_settings` reports an error.
  stdin: Object.entries(config).map(([key, value]) => `${key.toLowerCase()} = '${escapeValue(value)}'\n`),
  escapeSecret: escapeValue,
});

const tryConfigCommand = (node: string): NodeCommand => ({
  ...nodeCommand(node, 'try-postgres', mainConfigFile),
  explainFailure: (output) => ({ message: `Your \`config\` was refused on ${node}: ${findCauseLine(output)}` }),
});
