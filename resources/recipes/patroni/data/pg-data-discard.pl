# The verb `discard`: removes the scratch server, and what this operation has staged or replaced in the live server.
package Discard;
use strict;
use warnings;

sub run {
  Sandbox::remove();
  my $staging = Operation::stored('staging') // return;
  my $live    = Session->new('live');
  # After a failover, the next load removes them on the new primary.
  drop_staged($live, $staging->{id}) if $live->value('SELECT pg_is_in_recovery()') eq 'f';
}

sub drop_staged {
  my ($live, $prefix) = @_;
  # A statement of a killed call can still be running, and create its database afterwards.
  $live->run("SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity
    WHERE application_name = 'pg-data' AND starts_with(query, 'CREATE DATABASE \"$prefix')");
  $live->run_generated("SELECT format('DROP DATABASE IF EXISTS %I WITH (FORCE)', datname) FROM pg_database WHERE starts_with(datname, '$prefix')");
  $live->run_generated("SELECT format('DROP ROLE IF EXISTS %I', rolname) FROM pg_roles WHERE starts_with(shobj_description(oid, 'pg_authid'), '$prefix')");
}

1;
