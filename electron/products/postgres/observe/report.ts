import * as v from 'valibot';
import { LabError } from '../../../../shared/errors.ts';
import { limits, readLog, type Logged } from './server-log.ts';

const logFile = '/var/log/postgresql/postgresql-17-main.log';

/**
 * What a server reports about itself and its standbys. Sources: the views `pg_stat_replication` and `pg_stat_wal_receiver`, and the functions
 * `pg_control_*` (PostgreSQL 17 documentation, 27.2 and 9.28). Only the host is read from `primary_conninfo`, since that can contain a password.
 * The timeline of a standby that does not stream is that of its newest file of write-ahead log: its last checkpoint can be minutes older.
 * A standby that does not replicate or replay adds the end of its log, because only that has the reason.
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
    THEN encode(pg_read_binary_file('${logFile}', greatest((pg_stat_file('${logFile}', true)).size - 16384, 0), 16384, true), 'escape') END,
  'paused', CASE WHEN pg_is_in_recovery() THEN pg_is_wal_replay_paused() ELSE false END,
  'receiver', (SELECT status FROM pg_stat_wal_receiver),
  'primary', substring(current_setting('primary_conninfo') from 'host=''?([^ '']+)'),
  'synchronous', current_setting('synchronous_standby_names'),
  'commit', current_setting('synchronous_commit'),
  'applyDelay', (SELECT setting::int FROM pg_settings WHERE name = 'recovery_min_apply_delay'),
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
  /** `synchronous_commit` of the server, e.g. `on`, `local`, `remote_apply`. Roles and sessions can override it. */
  commit: v.string(),
  /** `recovery_min_apply_delay`, in milliseconds. */
  applyDelay: v.number(),
  /** Those that can log in. */
  roles: v.array(v.object({ name: v.string(), replication: v.boolean(), superuser: v.boolean() })),
  databases: v.array(v.object({ name: v.string(), owner: v.string() })),
  standbys: v.array(standby),
});
/** The log itself is not kept, since statements in it can contain passwords. */
export type ServerReport = Omit<v.InferOutput<typeof report>, 'log'> & Logged;

/** @param value the column `report` of {@link reportQuery} @throws LabError 'source/unreadable' */
export function readReport(value: unknown): ServerReport {
  const parsed = v.safeParse(report, value);
  if (!parsed.success)
    throw new LabError('source/unreadable', `PostgreSQL's report cannot be read: ${v.summarize(parsed.issues)}`);
  const { log, ...rest } = parsed.output;
  return { ...rest, ...readLog(log ?? '') };
}

/**
 * How many standbys a commit waits for, from `synchronous_standby_names`, e.g. 2 for `ANY 2 (a, b, c)`. 0 if it is empty. A list without a number
 * means one (PostgreSQL 17 documentation, 19.6.2).
 */
export function commitsWaitFor(names: string): number {
  if (names.trim() === '') return 0;
  return Number(/^\s*(?:FIRST|ANY)?\s*(\d+)\s*\(/i.exec(names)?.[1] ?? 1);
}

/** With `synchronous_commit` `off` or `local`, commits wait for no standby, whatever `synchronous_standby_names` says (19.5.1). */
export const waitsForStandbys = ({ commit }: ServerReport): boolean => commit !== 'off' && commit !== 'local';
