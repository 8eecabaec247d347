# Writes a database as SQL with pg_dump, and copies it between the two servers.
package Dump;
use strict;
use warnings;

# A dump is restored with an empty search_path, which breaks constraints, indexes and materialized views whose functions rely on one.
# Such functions get a path while the rows are restored. Its last entry marks them.
my $unpinned_functions = <<'SQL';
SELECT p.oid FROM pg_proc p JOIN pg_language l ON l.oid = prolang
    WHERE p.oid >= 16384 AND prokind = 'f' AND lanname IN ('sql', 'plpgsql') AND coalesce(proconfig::text, '') !~ 'search_path='
      AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = p.tableoid AND objid = p.oid AND deptype = 'e')
SQL
my $needs_pinning = <<"SQL";
SELECT count(*) FROM pg_depend WHERE refclassid = 'pg_proc'::regclass AND refobjid IN ($unpinned_functions)
  AND classid NOT IN ('pg_trigger'::regclass, 'pg_event_trigger'::regclass, 'pg_policy'::regclass)
SQL
my $pin = <<"SQL";
-- Functions can rely on a search_path while the rows are restored.
DO \$\$ DECLARE f regprocedure; BEGIN
  FOR f IN $unpinned_functions  LOOP
    EXECUTE format('ALTER FUNCTION %s SET search_path = %s, quorate_restore', f, (
      SELECT string_agg(quote_ident(nspname), ', ' ORDER BY n.oid <> pronamespace, nspname <> 'public', nspname)
      FROM pg_namespace n, pg_proc p WHERE p.oid = f AND nspname !~ '^(pg_|information_schema\$)'));
  END LOOP;
END \$\$;
SQL
my $unpin = <<'SQL';
DO $$ DECLARE f regprocedure; BEGIN
  SET LOCAL event_triggers = off;
  FOR f IN SELECT oid FROM pg_proc WHERE proconfig::text ~ ', quorate_restore"' LOOP
    EXECUTE format('ALTER FUNCTION %s RESET search_path', f);
  END LOOP;
END $$;
SQL

# pg_dump omits what was added to pg_catalog.
my $added_collations = <<'SQL';
SELECT format('CREATE COLLATION IF NOT EXISTS pg_catalog.%I (provider = icu, locale = %L)', collname, colllocale)
FROM pg_collation WHERE oid >= 16384 AND collnamespace = 'pg_catalog'::regnamespace AND collprovider = 'i'
SQL

sub without_canary { '--exclude-table=public.quorate_canary' }

sub append {
  my ($out, @texts) = @_;
  print {$out} @texts and $out->flush or die "the dump cannot be written: $!\n";
}

sub append_statements { my $out = shift; append($out, map { "$_;\n" } @_) }

# Returns a session that sees the same snapshot as the dump.
sub write_sql {
  my ($server, $database, $out, @options) = @_;
  my $session  = Session->new($server, $database);
  my $snapshot = $session->value('BEGIN ISOLATION LEVEL REPEATABLE READ', 'SELECT pg_export_snapshot()');
  my $dump     = sub {
    Process::run({ Session::client_options($server, $database), out => $out },
      qw(pg_dump -w --lock-wait-timeout=60s), "--snapshot=$snapshot", @options, @_);
  };
  append_statements($out, $session->column($added_collations));
  if ($session->value($needs_pinning)) {
    $dump->('--section=pre-data');
    append($out, $pin);
    $dump->('--section=data', '--section=post-data');
    append($out, $unpin);
  }
  else { $dump->() }
  return $session;
}

# Copies a database into an empty one of the other server. Returns the messages of the statements that have failed.
sub copy {
  my ($server, $database, $target, @options) = @_;
  pipe my $reader, my $writer or die "pipe: $!\n";
  my $errors = Operation::temporary_file();
  my %client = Session::client_options($server eq 'live' ? 'scratch' : 'live', $target);
  my $psql   = Process::start({ %client, in => $reader, err => $errors }, qw(psql -Xqw -v VERBOSITY=terse -f -));
  close $reader;
  my $is_written = eval { write_sql($server, $database, $writer, qw(--no-subscriptions --no-tablespaces), @options); 1 };
  my $reason     = $@;
  kill 'TERM', $psql unless $is_written;
  close $writer;
  die $reason unless $is_written || Process::has_ended($psql) && $? >> 8;
  my $status = $is_written ? Process::finish($psql) : $?;
  $status == 0 or die Process::failure("the copy of $database", $status, $errors), "\n";
  return Process::text_of($errors) =~ /^psql:<stdin>:\d+: ERROR: +(.*)/mg;
}

1;
