# Makes the running primary read an RDB file. Valkey has no command for that, and Sentinel would take a restart for a failure. So the primary
# becomes a replica of this program for one full synchronization. Its own replicas then synchronize with it.
#
# Each change of a server is first recorded in a file of $work, so that `end_switch` can undo it in another process.
use strict;
use warnings;
use IO::Socket::INET;

our $failure_code;

sub pause_writes {
  write_file('paused', '');
  live(qw(CLIENT PAUSE 3600000 WRITE));
}

# `seconds` is about how long a server needs to read the file.
sub switch_to {
  my ($path, $keys, $seconds) = @_;
  my $before = live_info();
  $before->{role} eq 'master' or die "this node is no longer the primary\n";
  my @replicas = map { $before->{$_} =~ /^ip=([^,]+),port=([1-9]\d*),state=online/ ? [ '-h', $1, '-p', $2 ] : () } grep { /^slave\d+$/ } keys %$before;
  my $limit = 120 + 20 * $seconds;

  my $listener = IO::Socket::INET->new(LocalAddr => '127.0.0.1', Listen => 1, Timeout => 30) or die "listen: $@\n";
  write_file('port', $listener->sockport);
  live('REPLICAOF', '127.0.0.1', $listener->sockport);
  # It refuses writes by itself now.
  resume_writes();
  my $connection = $listener->accept or die "the primary has not connected within 30 s\n";
  close $listener;
  $failure_code = 128;
  # Sentinel promotes the replica with the highest offset, which must not be one that still has the old data.
  send_file($connection, $path, live_info()->{master_repl_offset} + 1, $limit);
  wait_until($limit, 0.05, sub {
    my $info = live_info();
    $info->{run_id} eq $before->{run_id} && ($info->{master_host} // '') eq '127.0.0.1' or die "the primary has changed meanwhile\n";
    return $info->{master_link_status} ne 'up' && 'The primary reads the data' . percentage($info);
  });
  live(qw(REPLICAOF NO ONE));
  my $after = live_info();
  $after->{rdb_last_load_keys_loaded} >= $keys or die "the primary has read $after->{rdb_last_load_keys_loaded} of $keys keys\n";
  wait_until($limit, 0.05, sub { unfinished_work($after->{master_replid}, @replicas) });
  end_switch();
  # A server without persistence would otherwise start from the file of this synchronization.
  unlink live_setting('dir') . '/' . live_setting('dbfilename') if live_setting('save') eq '';
}

sub percentage { ($_[0]{loading_loaded_perc} // '') =~ /^(\d+)/ ? ": $1 %" : '' }

# Plays the primary's part of the replication handshake: PING, AUTH and REPLCONF, and then PSYNC.
sub send_file {
  my ($connection, $path, $offset, $limit) = @_;
  local $SIG{PIPE} = 'IGNORE';
  local $SIG{ALRM} = sub { die "the primary has not taken the file within $limit s\n" };
  alarm $limit;
  while ((my $command = read_command($connection)) ne 'PSYNC') { print {$connection} $command eq 'PING' ? "+PONG\r\n" : "+OK\r\n" }
  my $replication_id = join '', map { sprintf '%x', rand 16 } 1 .. 40;
  open my $file, '<', $path or die "$path: $!\n";
  print {$connection} "+FULLRESYNC $replication_id $offset\r\n\$", -s $file, "\r\n";
  while (sysread $file, my $bytes, 2**20) { print {$connection} $bytes or die "the primary has closed the connection: $!\n" }
  alarm 0;
}

# Returns the name of the next command.
sub read_command {
  my ($connection) = @_;
  my $number = sub { (<$connection> // '') =~ /^[*\$](\d+)/ ? $1 : die "the primary has closed the connection\n" };
  my @words = map { read $connection, my $word, $number->() + 2; $word } 1 .. $number->();
  return uc $words[0] =~ s/\r\n\z//r;
}

# Until all servers have the data on their disks, a failover or a restart would bring the old data back.
sub unfinished_work {
  my ($replication_id, @replicas) = @_;
  for my $server ([], @replicas) {
    my $who = @$server ? "The replica $server->[1]" : 'The primary';
    my $info = eval { live_info('-t', 2, @$server) } or return "$who does not respond: " . $@ =~ s/\n//r;
    die "Sentinel has promoted a replica meanwhile\n" if $info->{role} ne (@$server ? 'slave' : 'master');
    return "$who copies the data" . percentage($info) if @$server && ($info->{master_link_status} ne 'up' || $info->{master_replid} ne $replication_id);
    return "$who writes its append-only file" if $info->{aof_rewrite_in_progress} || $info->{aof_rewrite_scheduled};
    die "$who cannot write its append-only file\n" if $info->{aof_enabled} && $info->{aof_last_bgrewrite_status} ne 'ok';
  }
  return '';
}

# A Sentinel only has a password if the user has set one, and otherwise goes on after the failed AUTH.
sub on_sentinel { live('-t', 2, '-p', port_of('sentinel', 26379), '-h', @_) }
sub sentinel    { on_sentinel(shift, 'SENTINEL', @_) }

# If this node dies, the next load on the new primary must find a Sentinel's earlier value. A Sentinel has no keys, so the name of a
# disabled user holds it.
sub marker_user { "quorate-down-after-$_[0]" }

# Sentinel replaces a primary that is blocked for down-after-milliseconds, or that has been a replica for 20 s longer than that.
sub delay_failover {
  my ($seconds) = @_;
  for my $address (split ' ', $ENV{addresses}) {
    # A Sentinel that is down starts no failover.
    my %primary = split /\n/, eval { sentinel($address, qw(PRIMARY lab)) } // next;
    my $marker = marker_user('(\d+)');
    my ($marked) = on_sentinel($address, qw(ACL USERS)) =~ /^$marker$/m;
    # This node's Sentinel would keep the value if the node died, and usually cannot start a failover alone.
    my $needs_delay = $seconds > 0 && ($address ne $primary{ip} || $primary{quorum} == 1);
    next unless $needs_delay || defined $marked;
    my $before = $marked // $primary{'down-after-milliseconds'};
    write_file("sentinel-$address", $before);
    on_sentinel($address, qw(ACL SETUSER), marker_user($before), 'off');
    sentinel($address, qw(SET lab down-after-milliseconds), $before + 1000 * $seconds);
  }
}

sub resume_writes {
  live(qw(CLIENT UNPAUSE)) if unlink 'paused';
}

# Tries every part, even if an earlier one fails.
sub end_switch {
  my @failures = grep { $_ } map { eval { $_->(); 1 } ? '' : $@ } \&resume_writes, \&end_replication, map { sentinel_reset($_) } glob 'sentinel-*';
  die join '', @failures if @failures;
}

sub end_replication {
  my $port = read_file('port') or return;
  wait_until(170, 0.1, sub { live_info()->{loading} && 'The primary still reads the data' });
  live(qw(REPLICAOF NO ONE)) if live_setting('replicaof') eq "127.0.0.1 $port";
  unlink 'port';
}

sub sentinel_reset {
  my ($record) = @_;
  my ($address, $value) = ($record =~ s/^sentinel-//r, read_file($record));
  return sub {
    # It only learns every 10 s that the server is a primary again, and would otherwise judge by its old knowledge.
    eval {
      wait_until(30, 0.2, sub { sentinel($address, qw(PRIMARY lab)) =~ /^role-reported\nslave/m ? "Waiting for the Sentinel $address" : '' });
      sentinel($address, qw(SET lab down-after-milliseconds), $value);
      on_sentinel($address, qw(ACL DELUSER), marker_user($value));
      sentinel($address, 'FLUSHCONFIG');
    } or die "the Sentinel $address still needs `SENTINEL SET lab down-after-milliseconds $value`: $@";
    unlink $record;
  };
}

1;
