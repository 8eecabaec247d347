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

sub transaction_snapshot { $_[0]->value('SELECT pg_current_snapshot()') }

# Clients can write between `save` and the switch. The replaced databases still exist under other names, and nobody writes to them any
# more, so they are saved again. `$before` has the databases from before the switch.
sub save_again {
  my ($plan, $session, $before) = @_;
  my $saved = Operation::stored('saved');
  my $path  = Operation::path('replaced');
  # No client has written if the switch is the only transaction that has ended since. An empty file says so.
  my ($next_id) = $saved->{snapshot} =~ /\A(\d+):\1:\z/;
  return close Operation::open_file('>', $path) if defined $next_id && transaction_snapshot($session) eq sprintf '%1$d:%1$d:', $next_id + 1;
  my $out = Operation::open_file('>', "$path.new");
  Dump::append($out, header($plan, $session, $before));
  # The switch has changed the roles, so they come from the first file.
  my $first = Operation::open_file('<', $saved->{path});
  seek $first, $saved->{roles_from}, 0;
  read($first, my $roles, $saved->{roles_to} - $saved->{roles_from}) // die "$saved->{path} cannot be read: $!\n";
  Dump::append($out, $roles);
  Process::monitored(\&Operation::require_free_disk, sub {
    for my $database (grep { $_ && $_->{allows_connections} } map { $before->{$_} } Check::replaced_names($plan)) {
      Save::write_database($out, $database, $session->value("SELECT datname FROM pg_database WHERE oid = $database->{oid}"));
    }
  });
  Save::end_file($out, $path);
  rename "$path.new", $path or die "$path cannot be stored: $!\n";
}

1;
