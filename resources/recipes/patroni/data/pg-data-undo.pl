# The file with the data that a load has replaced. Comments at its start name the databases and roles that the load has created, so that
# loading the file removes them again. That only applies in the same cluster, and psql ignores it.
package Undo;
use strict;
use warnings;

# A load of a file that starts with this line grants nothing to the lab's client.
sub mark { "-- The data that a load of Quorate has replaced.\n" }

sub cluster_id { $_[0]->value('SELECT system_identifier FROM pg_control_system()') }

# The names are in hexadecimal, since they can have line breaks.
sub header {
  my ($plan, $session, $databases) = @_;
  my $cluster = cluster_id($session);
  my $line    = sub { "-- Created in $cluster: $_[0] " . unpack('H*', $_[1]{name}) . "\n" };
  return join '', mark(), map({ $line->(database => $_) } grep { !$databases->{ $_->{name} } } @{ $plan->{databases} }),
    map { $line->(role => $_) } @{ $plan->{roles}{created} };
}

# Returns the names of the `databases` and `roles` that the load removes, and of the `used_roles` that another database needs by now.
sub removals {
  my ($plan) = @_;
  my ($input, @others) = @{ $plan->{inputs} };
  my %removals = map { $_ => [] } qw(databases roles used_roles);
  return \%removals if @others || !$input->{is_undo} || Operation::is_adding();
  my $session = Session->new('live');
  my ($cluster, $file, %created) = (cluster_id($session), Operation::open_file('<', $input->{path}));
  readline $file;
  while ((readline($file) // '') =~ /\A-- Created in $cluster: (database|role) (\w+)$/) { push @{ $created{$1} }, pack 'H*', $2 }
  my $live = $plan->{live};
  $removals{databases} = [grep { $live->{databases}{$_} } @{ $created{database} }];
  my @retired = grep { defined } map { $live->{databases}{$_} } @{ $removals{databases} }, map { $_->{name} } @{ $plan->{databases} };
  my $oids    = join ',', map { $_->{oid} } @retired;
  my %is_used = map { $_ => 1 } $session->column(<<~"SQL");
    SELECT pg_get_userbyid(refobjid) FROM pg_shdepend WHERE refclassid = 'pg_authid'::regclass
      AND CASE classid WHEN 'pg_database'::regclass THEN objid ELSE dbid END <> ALL ('{$oids}')
    SQL
  push @{ $removals{ $is_used{$_} ? 'used_roles' : 'roles' } }, $_ for grep { $live->{roles}{$_} && !Roles::is_of_lab($_) } @{ $created{role} };
  return \%removals;
}

sub describe {
  my ($removals) = @_;
  for my $kind (qw(database role)) {
    my @names = @{ $removals->{"${kind}s"} } or next;
    Report::line(replaces => Report::counted(scalar @names, $kind) . ' to be removed (' . Report::names(@names) . ')');
  }
  my @used = @{ $removals->{used_roles} } or return;
  Report::left_out('The removal of ' . Report::names(@used), 'Other objects of the lab depend on these roles.');
}

# Within the transaction of the switch, gives them the marks by which `discard` drops them.
sub retire {
  my ($removals, $switch, $observer, $present) = @_;
  my $id = Operation::stored('staging')->{id};
  for my $database (grep { defined } map { $present->{$_} } @{ $removals->{databases} }) {
    my $retired = "${id}_removed_$database->{oid}";
    Load::rename_database($switch, $observer, $database->{name}, $retired);
    $switch->run("ALTER DATABASE $retired IS_TEMPLATE false");
  }
  $switch->run("ALTER ROLE $_ NOLOGIN", "COMMENT ON ROLE $_ IS '$id'") for map { Session::identifier($_) } @{ $removals->{roles} };
}

1;
