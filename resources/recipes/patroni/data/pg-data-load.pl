# The verb `load`: one transaction gives the staging databases their names, and the roles their settings.
package Load;
use strict;
use warnings;

# Quorate treats this exit code like a signal: the data may have changed.
my $outcome_unknown = 255;

sub run {
  my $plan = Operation::stored('prepared') // die "the load has not been prepared\n";
  my ($switch, $observer) = map { Session->new('live', 'template1') } 1, 2;
  my $present = Catalog::databases($observer);
  my $roles   = $plan->{roles};
  $switch->run('BEGIN', map({ Roles::alter_statements($_) } @{ $roles->{created} }, @{ $roles->{altered} }),
    @{ $roles->{revokes} }, sort keys %{ $roles->{grants} });
  for my $database (@{ $plan->{databases} }) {
    my $name   = $database->{name};
    my $copied = $plan->{live}{databases}{$name};
    refuse_changed($name) if Operation::is_adding() && !is_same_database($copied, $present->{$name});
    if ($present->{$name}) {
      rename_database($switch, $observer, $name, $database->{retired}, Operation::is_adding() ? $copied->{version} : undef);
      $switch->run("ALTER DATABASE $database->{retired} IS_TEMPLATE false");
    }
    rename_database($switch, $observer, $database->{staged}, $name);
    $switch->run(Catalog::property_statements($database));
  }
  Undo::retire($plan->{removals}, $switch, $observer, $present);
  $SIG{$_} = 'DEFAULT' for qw(TERM INT HUP);
  if (!eval { commit($switch); 1 }) {
    print STDERR $@;
    exit $outcome_unknown;
  }
  # With `add`, the new databases have all writes.
  return if Operation::is_adding() || eval { Undo::save_again($plan, $observer, $present); 1 };
  Report::line(note => 'The earlier data may lack the last writes before the switch: ' . Report::one_line($@));
}

sub commit {
  my ($switch) = @_;
  $switch->run('COMMIT');
  my @behind = Standbys::await($switch, 'replay_lsn', 0) or return;
  Report::line(note => 'These standbys have not replayed the load yet: ' . Report::names(@behind) . '.');
}

sub is_same_database {
  my ($copied, $present) = @_;
  return !$copied && !$present unless $copied && $present;
  return $copied->{oid} == $present->{oid} && Catalog::properties($copied) eq Catalog::properties($present);
}

sub refuse_changed {
  Report::line(fix => 'Stop the clients that write, and load the file again.');
  die "a client has written to $_[0] during the load, and `--add` would lose that write\n";
}

# A rename keeps new sessions out, and waits 5 s for the others to end. With `$version`, the database must still have that version when
# its last client is gone. Reading the tables can take longer than 5 s, so they are locked and read beforehand.
sub rename_database {
  my ($switch, $observer, $name, $new_name, $version) = @_;
  my $sessions = 'pg_stat_activity WHERE datname = ' . Session::literal($name);
  my $end_sessions = sub { $observer->value("SELECT count(pg_terminate_backend(pid)) FROM $sessions AND pid <> $_[0]") };
  my $rename = 'ALTER DATABASE ' . Session::identifier($name) . ' RENAME TO ' . Session::identifier($new_name);
  if (defined $version) {
    my $guard = Session->new('live', $name);
    my ($guard_pid, $switch_pid) = map { $_->value('SELECT pg_backend_pid()') } $guard, $switch;
    $end_sessions->($guard_pid);
    Catalog::block_writes($guard);
    my $rows_version = Catalog::rows_version($guard);
    my $is_closed = "SELECT count(*) FROM pg_locks JOIN pg_database d ON classid = d.tableoid AND objid = d.oid
      WHERE pid = $switch_pid AND granted AND mode = 'AccessExclusiveLock' AND datname = current_database()";
    $switch->submit($rename);
    until ($switch->has_result(0.01)) { last if $guard->value($is_closed) && $end_sessions->($guard_pid) == 0 }
    refuse_changed($name) if $rows_version . Catalog::catalog_version($guard) ne $version;
  }
  else { $switch->submit($rename) }
  $end_sessions->(0) until $switch->has_result(0.01);
  $switch->result;
}

1;
