import * as v from 'valibot';
import { LabError } from '../../../../shared/errors.ts';
import { readLines } from '../../../core/recipes/log-file.ts';
import { serverLog } from '../logs.ts';
import { limits, readLog, type Logged } from './server-log.ts';

const logFile = serverLog.path;

/**
 * What a server reports about itself and its standbys. Sources: the views `pg_stat_replication` and
 * `pg_stat_wal_receiver`, and the functions `pg_control_*` (PostgreSQL 17 documentation, 27.2 and 9.28). Only the host
 * is read from `primary_conninfo`, since that can contain a password. The timeline of a standby that does not stream is
 * that of its newest file of write-ahead log: its last checkpoint can be minutes older. A standby that does not
 * replicate or replay adds the end of its log, because only that has the reason. A receiver that works asks for a
 * message after half of `wal_receiver_timeout` (19.6.3), so a longer silence means that it hangs or is cut off. `$1` is
 * the name of the clients' role and database.
 */
export const reportQuery = `SELECT json_build_object(
  'recovery', pg_is_in_recovery(),
  'system', (SELECT system_identifier::text FROM pg_control_system()),
  'timeline', CASE WHEN pg_is_in_recovery()
    THEN coalesce((SELECT received_tli FROM pg_stat_wal_receiver WHERE status = 'streaming'),
      (SELECT ('x' || left(max(name), 8))::bit(32)::int FROM pg_ls_waldir() WHERE name ~ '^[0-9A-F]{24}$'),
      (SELECT timeline_id FROM pg_control_checkpoint()))
    ELSE ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int END,
  'position', CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END,
  'received', CASE WHEN pg_is_in_recovery() THEN greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) END,
  'limits', json_build_object(${limits.map((name) => `'${name}', current_setting('${name}')::int`).join(', ')}),
  'log', CASE WHEN NOT pg_is_in_recovery() THEN NULL
    WHEN pg_is_wal_replay_paused() OR NOT EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming')
    THEN encode(pg_read_binary_file('${logFile}', greatest((pg_stat_file('${logFile}', true)).size - 16384, 0), 16384, true), 'base64') END,
  'paused', CASE WHEN pg_is_in_recovery() THEN pg_is_wal_replay_paused() ELSE false END,
  'receiver', (SELECT status FROM pg_stat_wal_receiver),
  'primary', substring(current_setting('primary_conninfo') from 'host=''?([^ '']+)'),
  'synchronous', current_setting('synchronous_standby_names'),
  'commit', current_setting('synchronous_commit'),
  'applyDelay', extract(epoch FROM current_setting('recovery_min_apply_delay')::interval) * 1000,
  'isDeaf', EXISTS (SELECT FROM pg_stat_wal_receiver, CAST(current_setting('wal_receiver_timeout') AS interval) AS silence_limit
    WHERE status = 'streaming' AND silence_limit > '0' AND now() - last_msg_receipt_time > silence_limit / 2 + '10s'),
  'readOnly', current_setting('default_transaction_read_only')::bool,
  'listen', current_setting('listen_addresses'),
  'port', current_setting('port')::int,
  'isStopping', pg_read_file('postmaster.pid', true) ~ '\\nstopping',
  'expired', (SELECT coalesce(json_agg(rolname ORDER BY rolname), '[]') FROM pg_roles WHERE rolvaliduntil < now()),
  'client', json_build_object('exists', to_regrole($1::text) IS NOT NULL, 'settings', (SELECT coalesce(json_agg(json_build_object(
      'name', split_part(entry, '=', 1), 'value', lower(split_part(entry, '=', 2)), 'forRole', setrole <> 0, 'forDatabase', setdatabase <> 0)
      ORDER BY setrole = 0, setdatabase = 0), '[]')
    FROM pg_db_role_setting, unnest(setconfig) AS entry
    WHERE setrole IN (0, to_regrole($1::text)::oid) AND setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = $1::text))
      AND entry ~ '^(default_transaction_read_only|synchronous_commit)=')),
  'roles', (SELECT coalesce(json_agg(json_build_object('name', rolname, 'replication', rolreplication, 'superuser', rolsuper) ORDER BY rolname), '[]')
    FROM pg_roles WHERE rolcanlogin),
  'databases', (SELECT coalesce(json_agg(json_build_object('name', datname, 'owner', pg_get_userbyid(datdba)) ORDER BY datname), '[]')
    FROM pg_database WHERE NOT datistemplate),
  'standbys', (SELECT coalesce(json_agg(s), '[]') FROM (SELECT host(client_addr) AS address, application_name AS name, state,
    sync_state AS sync, pg_wal_lsn_diff(CASE WHEN pg_is_in_recovery()
      THEN greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) ELSE pg_current_wal_lsn() END, replay_lsn) AS bytes,
    CASE WHEN NOT pg_is_in_recovery() THEN nullif(flush_lsn, pg_current_wal_flush_lsn()) END AS "behindAt",
    json_build_object('Sent', sent_lsn, 'Written', write_lsn, 'Flushed', flush_lsn, 'Replayed', replay_lsn) AS stages,
    extract(epoch FROM replay_lag) AS seconds FROM pg_stat_replication) s)
) AS report`;

const standby = v.object({
  address: v.nullable(v.string()),
  name: v.string(),
  /** `streaming`, `catchup`, `startup`, `backup`. */
  state: v.nullable(v.string()),
  /** `async`, `sync`, `quorum`, `potential`. */
  sync: v.nullable(v.string()),
  bytes: v.nullable(v.number()),
  seconds: v.nullable(v.number()),
  /** The last position that the standby has confirmed, if the primary has written more. */
  behindAt: v.nullish(v.string()),
  /** Its position in each stage of replication. */
  stages: v.optional(v.record(v.string(), v.nullable(v.string()))),
});

const report = v.object({
  /** It is a standby, or still recovers. */
  recovery: v.boolean(),
  /** The same for a primary and all its standbys. */
  system: v.string(),
  timeline: v.number(),
  /** Position in the write-ahead log, e.g. `0/3002368`. */
  position: v.nullable(v.string()),
  /** How far a standby would get in a promotion. Null for a primary. */
  received: v.nullable(v.string()),
  /** Settings that must not be lower on a standby than on its primary. */
  limits: v.record(v.string(), v.number()),
  log: v.nullable(v.string()),
  /** It still receives, but applies nothing. */
  paused: v.boolean(),
  /** Status of the process that receives from the primary, e.g. `streaming`. Null if it does not run. */
  receiver: v.nullable(v.string()),
  /** Host of the primary in the standby's settings. */
  primary: v.nullable(v.string()),
  /** `synchronous_standby_names`, empty if no commit waits for a standby. */
  synchronous: v.string(),
  /** `synchronous_commit` of the server, e.g. `on`, `local`, `remote_apply`. See {@link commitModeOf}. */
  commit: v.string(),
  /** `recovery_min_apply_delay`, in milliseconds. */
  applyDelay: v.number(),
  /** A standby that calls itself `streaming`, but has not heard of its source for too long. */
  isDeaf: v.boolean(),
  /** `default_transaction_read_only` of the server. */
  readOnly: v.boolean(),
  /** `listen_addresses`. */
  listen: v.string(),
  port: v.number(),
  /** It shuts down as soon as all sessions have ended. Null if its pid file is gone. */
  isStopping: v.nullable(v.boolean()),
  /** Roles whose password is no longer valid. */
  expired: v.array(v.string()),
  client: v.object({
    /** Whether the clients' role does. */
    exists: v.boolean(),
    /** What `ALTER ROLE` and `ALTER DATABASE` have set for their commits, the one that counts first. */
    settings: v.array(
      v.object({ name: v.string(), value: v.string(), forRole: v.boolean(), forDatabase: v.boolean() }),
    ),
  }),
  /** Those that can log in. */
  roles: v.array(v.object({ name: v.string(), replication: v.boolean(), superuser: v.boolean() })),
  databases: v.array(v.object({ name: v.string(), owner: v.string() })),
  standbys: v.array(standby),
});
/** The log itself is not kept, since statements in it can contain passwords. */
export type ServerReport = Omit<v.InferOutput<typeof report>, 'log'> & Logged;

/** @param value the column `report` of {@link reportQuery} @throws LabError 'source/unreadable' */
export function readReport(value: unknown, node: string): ServerReport {
  const parsed = v.safeParse(report, value);
  if (!parsed.success)
    throw new LabError('source/unreadable', `PostgreSQL's report cannot be read: ${v.summarize(parsed.issues)}`);
  const { log, ...rest } = parsed.output;
  const text = Buffer.from(log ?? '', 'base64').toString();
  return { ...rest, ...readLog(readLines(text, serverLog, { node, before: null, changedAt: Date.now() })) };
}

/**
 * How many standbys a commit waits for, from `synchronous_standby_names`, e.g. 2 for `ANY 2 (a, b, c)`. 0 if it is
 * empty. A list without a number means one (PostgreSQL 17 documentation, 19.6.2).
 */
export function commitsWaitFor(names: string): number {
  if (names.trim() === '') return 0;
  return Number(/^\s*(?:FIRST|ANY)?\s*(\d+)\s*\(/i.exec(names)?.[1] ?? 1);
}

/** A setting that overrides the server's in the sessions of clients. */
export const clientSetting = ({ client }: ServerReport, name: string) =>
  client.settings.find((one) => one.name === name);

/** `synchronous_commit` as clients get it. A session can still override it. */
export const commitModeOf = (report: ServerReport): string =>
  clientSetting(report, 'synchronous_commit')?.value ?? report.commit;

/**
 * With `synchronous_commit` `off` or `local`, commits wait for no standby, whatever `synchronous_standby_names` says
 * (19.5.1).
 */
export const waitsForStandbys = (report: ServerReport): boolean =>
  !['off', 'false', 'no', '0', 'local'].includes(commitModeOf(report));
