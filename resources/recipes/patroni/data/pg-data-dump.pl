# Writes one snapshot of a database with pg_dump.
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

sub new {
  my ($class, $server, $database, @options) = @_;
  my $session = Session->new($server, $database);
  $session->begin('REPEATABLE READ');
  my $snapshot = $session->value('SELECT pg_export_snapshot()');
  my %client   = Session::client_options($server, $database);
  return bless { session => $session, snapshot => $snapshot, client => \%client, options => \@options, pins => $session->value($needs_pinning) }, $class;
}

# This session sees the same snapshot.
sub session { $_[0]{session} }

sub pg_dump {
  my ($self, $out, @options) = @_;
  Process::run({ %{ $self->{client} }, out => $out },
    qw(pg_dump -w --lock-wait-timeout=60s), "--snapshot=$self->{snapshot}", @{ $self->{options} }, @options);
}

sub write_all {
  my ($self, $out) = @_;
  if ($self->{pins}) {
    $self->write_schema($out);
    $self->write_rows($out);
    return $self->write_constraints($out);
  }
  append_statements($out, $self->session->column($added_collations));
  $self->pg_dump($out);
}

sub write_schema {
  my ($self, $out) = @_;
  append_statements($out, $self->session->column($added_collations));
  $self->pg_dump($out, '--section=pre-data');
  append($out, $pin) if $self->{pins};
}

sub write_rows { shift->pg_dump(@_, '--section=data') }

sub write_constraints {
  my ($self, $out) = @_;
  $self->pg_dump($out, '--section=post-data');
  append($out, $unpin) if $self->{pins};
}

sub write_binary {
  my ($self, $out, $table) = @_;
  Process::run({ %{ $self->{client} }, out => $out }, qw(psql -Xqw -v ON_ERROR_STOP=1), map { ('-c', $_) }
      "SET client_encoding = 'UTF8'", 'BEGIN ISOLATION LEVEL REPEATABLE READ', "SET TRANSACTION SNAPSHOT '$self->{snapshot}'",
      "COPY $table TO STDOUT (FORMAT binary)");
}

1;
