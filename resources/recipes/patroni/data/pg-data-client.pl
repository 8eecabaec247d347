# Lets the role of the lab's clients use what was loaded. The owners stay as the file has them.
package Client;
use strict;
use warnings;

sub is_restricted { my $role = $_[0]{roles}{ Operation::client() }; $role && $role->{attributes} =~ /NOSUPERUSER/ }

# The objects that are there before `--add`, whose privileges stay as they are.
sub objects {
  return $_[0]->value(<<~'SQL');
    SELECT array(SELECT oid FROM pg_class WHERE oid >= 16384 UNION SELECT oid FROM pg_proc WHERE oid >= 16384 UNION SELECT oid FROM pg_largeobject_metadata)
    SQL
}

# As a member of the owners that the file only names, the client can also alter their tables.
sub join_owners {
  my ($session, @roles) = @_;
  my ($client, $names) = (Session::literal(Operation::client()), Session::text_array(@roles));
  $session->run_generated(<<~"SQL");
    SELECT format('GRANT %I TO %I', rolname, $client) FROM pg_roles r
    WHERE rolname = ANY ($names) AND NOT rolsuper AND NOT rolcreaterole AND NOT EXISTS (SELECT FROM pg_auth_members WHERE member = r.oid)
      AND EXISTS (SELECT FROM pg_shdepend WHERE refobjid = r.oid AND deptype = 'o' AND classid <> 'pg_default_acl'::regclass)
    SQL
}

# Returns whether any privilege was missing. Functions of extensions keep theirs: some of them are only safe for a superuser.
sub grant_access {
  my ($session, $earlier_objects) = @_;
  my $client = Session::literal(Operation::client());
  my $is_new = "oid >= 16384 AND oid <> ALL ('" . ($earlier_objects // '{}') . "'::oid[])";
  my $is_own = "$is_new AND oid NOT IN (SELECT objid FROM pg_depend WHERE deptype = 'e')";
  # Drills create their table as the client.
  my $hosts_canary = Operation::is_adding() ? 'false' : 'current_database() = ' . Session::literal(Operation::default_database());
  my @grants = $session->column(<<~"SQL");
    SELECT format('GRANT %s TO %I', privilege, $client) FROM (
      SELECT format('CONNECT ON DATABASE %I', current_database()) WHERE NOT has_database_privilege($client, current_database(), 'CONNECT')
      UNION ALL SELECT format('USAGE ON SCHEMA %I', nspname) FROM pg_namespace
        WHERE nspname !~ '^pg_' AND NOT has_schema_privilege($client, oid, 'USAGE')
          AND oid IN (SELECT relnamespace FROM pg_class WHERE $is_new UNION SELECT pronamespace FROM pg_proc WHERE $is_new
            UNION SELECT typnamespace FROM pg_type WHERE typtype IN ('e', 'd'))
      UNION ALL SELECT 'USAGE, CREATE ON SCHEMA public' FROM pg_namespace
        WHERE nspname = 'public' AND $hosts_canary AND NOT has_schema_privilege($client, oid, 'CREATE')
      UNION ALL SELECT 'SELECT, INSERT, UPDATE, DELETE, TRUNCATE, REFERENCES ON ' || oid::regclass FROM pg_class
        WHERE $is_own AND relkind IN ('r', 'p', 'v', 'm', 'f') AND relpersistence <> 't'
          AND NOT (SELECT bool_and(has_table_privilege($client, oid, p)) FROM unnest('{SELECT,INSERT,UPDATE,DELETE}'::text[]) p)
      UNION ALL SELECT 'ALL ON SEQUENCE ' || oid::regclass FROM pg_class
        WHERE $is_own AND relkind = 'S' AND relpersistence <> 't'
          AND NOT (has_table_privilege($client, oid, 'SELECT') AND has_table_privilege($client, oid, 'UPDATE'))
      UNION ALL SELECT 'EXECUTE ON ROUTINE ' || oid::regprocedure FROM pg_proc
        WHERE $is_own AND NOT prosecdef AND prolang IN (SELECT oid FROM pg_language WHERE lanpltrusted) AND NOT has_function_privilege($client, oid, 'EXECUTE')
      UNION ALL SELECT 'ALL ON LARGE OBJECT ' || oid FROM pg_largeobject_metadata WHERE $is_new AND NOT pg_has_role($client, lomowner, 'USAGE')
    ) AS missing (privilege)
    SQL
  $session->run(@grants);
  return @grants > 0;
}

sub report_row_security {
  my ($session) = @_;
  my $client = Operation::client();
  my @tables = $session->column('SELECT oid::regclass FROM pg_class WHERE relrowsecurity AND (relforcerowsecurity OR NOT pg_has_role('
      . Session::literal($client) . ", relowner, 'USAGE')) ORDER BY 1") or return;
  Report::line(note => "Row-level security decides which rows $client sees in " . Report::names(@tables) . '. The role postgres sees all.');
}

# pg_hba.conf belongs to each node, so a load cannot change it.
sub report_closed_databases {
  my ($session, @databases) = @_;
  my $client = Operation::client();
  my ($names, $users) = (Session::text_array(@databases), Session::text_array('all', $client));
  my @closed = $session->column(<<~"SQL") or return;
    SELECT name FROM unnest($names) name WHERE name <> 'postgres' AND NOT EXISTS (
      SELECT FROM pg_hba_file_rules WHERE type <> 'local' AND address NOT IN ('127.0.0.1', '::1') AND database && ARRAY['all', name] AND user_name && $users)
    SQL
  Report::line(note => "To let $client connect to " . Report::names(@closed) . ", add `host all $client samenet scram-sha-256` to pg_hba.conf on each node.");
}

1;
