# Keeps the standbys able to follow while a load writes more write-ahead log than the primary retains.
package Standbys;
use strict;
use warnings;
use Time::HiRes qw(sleep time);

my $stall_seconds = 15;
my $standbys      = "pg_stat_replication WHERE state IN ('streaming', 'catchup')";

# A temporary slot ends with its session, even after a kill. Standbys with their own slots need none.
sub retain_wal {
  my ($session, $slot) = @_;
  $session->run("SELECT pg_create_physical_replication_slot('$slot', true, true)
    WHERE EXISTS (SELECT FROM $standbys AND NOT EXISTS (SELECT FROM pg_replication_slots WHERE active_pid = pid))");
}

sub release_received_wal {
  my ($session, $slot) = @_;
  $session->run("SELECT pg_replication_slot_advance(slot_name, received)
    FROM pg_replication_slots, (SELECT min(flush_lsn) FROM $standbys) AS slowest (received) WHERE slot_name = '$slot' AND received > restart_lsn");
}

# Waits until each standby is at most this many bytes behind, as long as any makes progress. Returns the names of those that are not.
sub await {
  my ($session, $position, $allowed_bytes) = @_;
  my $goal = $session->value('SELECT pg_current_wal_flush_lsn()');
  my ($last_seen, $since) = ('', time);
  while (my @behind = $session->rows("SELECT application_name, $position FROM $standbys AND '$goal' - $position > $allowed_bytes ORDER BY 1")) {
    my $seen = join ' ', map { @$_ } @behind;
    ($last_seen, $since) = ($seen, time) if $seen ne $last_seen;
    return map { $_->[0] } @behind if time - $since > $stall_seconds;
    sleep 0.05;
    Process::tick();
  }
  return;
}

1;
