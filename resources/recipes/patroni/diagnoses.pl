# The query for what the views of PostgreSQL 17 rate as abnormal.
use strict;

sub diagnoses_query { <<'END_OF_QUERY' }
SELECT source, source || ': ' || text AS text, informational, slot FROM (
  -- A command that is not found ends the archiver, which then counts no failure.
  SELECT 'pg_stat_archiver', CASE WHEN last_failed_wal = file THEN 'archiving ' || file || ' failed'
      ELSE file || ' has not been archived for over a minute' END, false, NULL
    FROM pg_stat_archiver, (SELECT left(name, -6) AS file, modification FROM pg_ls_archive_statusdir()
      WHERE name LIKE '%.ready' ORDER BY name NOT LIKE '%.history.ready', name LIMIT 1) AS oldest
    WHERE (current_setting('archive_mode') = 'always' OR current_setting('archive_mode') = 'on' AND NOT pg_is_in_recovery())
      AND (last_failed_wal = file OR greatest(modification, last_archived_time, pg_postmaster_start_time()) < now() - '1 min'::interval)
  UNION ALL SELECT 'pg_replication_slots', format('the %sslot %s has the wal_status %s%s', CASE WHEN NOT active THEN 'inactive ' END,
      slot_name, wal_status, ' (' || invalidation_reason || ')'), false, slot_name::text
    FROM pg_replication_slots
    WHERE invalidation_reason IS NOT NULL OR wal_status IN ('unreserved', 'lost') OR wal_status = 'extended' AND NOT active
  -- A valid value that needs a restart has the same error as an invalid one. Reading this view sets pending_restart.
  UNION ALL SELECT CASE WHEN is_pending THEN 'pending_restart' ELSE 'pg_file_settings' END,
      CASE WHEN is_pending THEN coalesce(name || ' = ' || setting, error)
      ELSE concat_ws(': ', sourcefile || ' line ' || sourceline, name, error) END, is_pending, NULL
    FROM (SELECT *, error LIKE '%without restarting%' OR EXISTS (SELECT FROM pg_settings WHERE lower(name) = lower(line.name) AND pending_restart)
      AS is_pending FROM pg_file_settings AS line WHERE error IS NOT NULL) AS errors
  UNION ALL SELECT 'pg_hba_file_rules', format('%s line %s: %s', file_name, line_number, error), false, NULL
    FROM pg_hba_file_rules WHERE error IS NOT NULL
  UNION ALL SELECT 'pg_ident_file_mappings', format('%s line %s: %s', file_name, line_number, error), true, NULL
    FROM pg_ident_file_mappings WHERE error IS NOT NULL AND (pg_stat_file(current_setting('ident_file'), true)).size IS NOT NULL
  -- A transaction that has created a table, and so has locked its schema, also locks tables that nobody else sees yet.
  UNION ALL SELECT DISTINCT 'pg_locks', format('%s holds a lock that blocks writes to a table of the database %s',
      coalesce('process ' || held.pid, 'a prepared transaction'), db.datname), false, NULL
    FROM pg_locks AS held JOIN pg_database AS db ON db.oid = held.database LEFT JOIN pg_stat_activity AS holder USING (pid)
    WHERE locktype = 'relation' AND granted AND relation >= 16384 AND NOT pg_is_in_recovery() AND NOT starts_with(db.datname, 'quorate_load_')
      AND mode IN ('ShareLock', 'ShareRowExclusiveLock', 'ExclusiveLock', 'AccessExclusiveLock')
      AND coalesce(xact_start < now() - '5 s'::interval, held.pid IS NULL) AND backend_type IS DISTINCT FROM 'autovacuum worker'
      AND (EXISTS (SELECT FROM pg_locks WHERE NOT granted AND database = held.database AND relation = held.relation)
        OR NOT EXISTS (SELECT FROM pg_locks WHERE virtualtransaction = held.virtualtransaction AND classid = 'pg_namespace'::regclass))
  UNION ALL SELECT 'checksum_failures', format('%s in %s', checksum_failures, coalesce('the database ' || datname, 'shared objects')), false, NULL
    FROM pg_stat_database WHERE checksum_failures > 0
  UNION ALL SELECT 'datconnlimit', format('the database %s is invalid', datname), true, NULL FROM pg_database WHERE datconnlimit = -2
  UNION ALL SELECT 'datfrozenxid', format('the database %s is older than vacuum_failsafe_age', datname), false, NULL
    FROM pg_database WHERE datconnlimit <> -2 AND age(datfrozenxid) > greatest(current_setting('vacuum_failsafe_age')::int, 1e9)
  UNION ALL SELECT 'datcollversion', format('the database %s has a collation version mismatch', datname), true, NULL
    FROM pg_database WHERE CASE WHEN datcollversion IS NOT NULL THEN datcollversion <> pg_database_collation_actual_version(oid) END
  UNION ALL SELECT 'pg_stat_subscription_stats', format('the subscription %s has had errors, and has no worker', stats.subname), false, NULL
    FROM pg_stat_subscription_stats AS stats JOIN pg_subscription ON oid = subid
    WHERE apply_error_count > 0 AND subenabled AND NOT pg_is_in_recovery()
      AND NOT EXISTS (SELECT FROM pg_stat_subscription WHERE subid = stats.subid AND pid IS NOT NULL)
) AS diagnoses (source, text, informational, slot) ORDER BY informational LIMIT 10
END_OF_QUERY

1;
