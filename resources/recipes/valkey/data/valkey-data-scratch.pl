# The scratch server of valkey-data. It runs in the folder `scratch`, has no TCP port, and is ended before it takes the primary's memory.
use strict;
use warnings;
use List::Util qw(max min);
use POSIX qw(WNOHANG ceil);

# MiB for Sentinel, the observers and the kernel.
my $other_mib = 32;
# A server needs more than its data: for fragmentation, and for the child processes that write it to disk and to replicas.
my $overhead = 1.25;

my ($server, $primary_bytes);
END { local $?; stop_scratch() }

sub scratch { without_password('-s', 'scratch/socket', @_) }
sub scratch_log { read_file('scratch/log') }

# The memory limit in MiB with which a node can hold this many bytes of data beside what the primary has now.
sub memory_needed {
  my ($bytes) = @_;
  $primary_bytes //= live_info()->{used_memory};
  return $other_mib + ceil($overhead * ($bytes + $primary_bytes) / 2**20);
}

sub memory_limit {
  my @limits = map { read_file("/sys/fs/cgroup/$_") =~ /^(\d+)/ } 'memory.max', 'memory/memory.limit_in_bytes';
  return min(@limits, 1024 * (read_file('/proc/meminfo') =~ /MemTotal:\s+(\d+)/)[0]) / 2**20;
}

# Returns false if the server has ended instead of reading its files.
sub start_scratch {
  my ($name, @options) = @_;
  # An append-only file is a list of commands. These ones could connect to another server, or write outside this folder.
  my @forbidden = (qw(replicaof slaveof migrate failover config module), (grep { $_ eq '--appendonly' } @options) ? 'debug' : ());
  my @command = (qw(choom -n 1000 -- valkey-server --dir scratch --port 0 --unixsocket socket --logfile log --save), '',
    '--databases', live_setting('databases'), @options, map { ('--rename-command', $_, '') } @forbidden);
  $server = fork // die "fork: $!\n";
  if ($server == 0) {
    open $_, '>>', 'scratch/log' for \*STDOUT, \*STDERR;
    exec @command or syswrite STDERR, "$command[0]: $!\n";
    POSIX::_exit(127);
  }
  watch_scratch($name, sub { scalar(scratch_log() =~ /Ready to accept/) });
  return defined $server;
}

sub stop_scratch {
  return if !$server;
  kill 'KILL', $server;
  waitpid $server, 0;
  undef $server;
}

# Waits while the server reads a file. If the data does not fit, this ends the program with an estimate from the part that was read.
sub watch_scratch {
  my ($name, $is_done) = @_;
  my ($limit, $bytes, $fraction) = (memory_limit(), 0, 0);
  wait_until(7200, 0.01, sub {
    my $has_ended = waitpid($server, WNOHANG) != 0;
    my $was_killed = $has_ended && ($? & 127) == 9;
    undef $server if $has_ended;
    return if $has_ended ? !$was_killed : $is_done->();
    if (!$has_ended) {
      $bytes = 1024 * $1 if read_file("/proc/$server/status") =~ /RssAnon:\s+(\d+)/;
      $fraction = read_fraction() // $fraction;
    }
    too_large(max($limit + 1, memory_needed($bytes / ($fraction || 1)))) if $was_killed || memory_needed($bytes / 1.1) > $limit;
    return sprintf 'Reading %s: %d %%', $name, 100 * $fraction;
  });
}

sub too_large {
  my ($needed) = @_;
  printf "memory %d\n", $needed;
  refuse(sprintf 'it needs about %d MiB of memory in each node', $needed);
}

sub read_fraction {
  my ($open) = grep { (readlink($_) // '') =~ /\.(?:rdb|aof)\z/ } glob "/proc/$server/fd/*";
  my $size = $open && -s $open or return undef;
  return read_file($open =~ s{/fd/}{/fdinfo/}r) =~ /^pos:\s+(\d+)/ ? $1 / $size : undef;
}

# The keys of Keep writing and trials. Their series begin with 12 hexadecimal digits.
sub test_key_pattern { 'quorate:' . '[0-9a-f]' x 12 . '*:[0-9]*' }
sub has_test_keys { live('--scan', '--pattern', test_key_pattern(), '--count', 10_000) ne '' }

# Writes the primary's RDB file. That cannot leave keys out, so the scratch server deletes the test keys.
sub write_without_test_keys {
  my ($file) = @_;
  my $had_test_keys = has_test_keys();
  write_snapshot($file);
  return unless $had_test_keys || has_test_keys();
  output_of('sh', '-c', 'rm -rf scratch && mkdir scratch && mv "$0" scratch/dump.rdb', $file);
  start_scratch('the saved file') or explain_failure('the saved file');
  scratch('EVAL', q{for _, key in ipairs(redis.call('KEYS', ARGV[1])) do redis.call('DEL', key) end}, 0, test_key_pattern());
  scratch('SAVE');
  stop_scratch();
  rename 'scratch/dump.rdb', $file or die "$file: $!\n";
}

# Writes one RDB file with the keys of several. A later file wins if two have the same key.
sub merge_files {
  my ($target, @files) = @_;
  output_of('sh', '-c', 'rm -rf scratch && mkdir scratch');
  $primary_bytes //= live_info()->{used_memory};
  my ($began, $first_keys) = (time);
  start_scratch('the files', '--enable-debug-command', 'yes') or explain_failure('the files');
  for my $file (@files) {
    unlink 'scratch/dump.rdb';
    link $file, 'scratch/dump.rdb' or die "$file: $!\n";
    delete local $ENV{REDISCLI_AUTH};
    open my $reply, '-|', qw(valkey-cli -e -s scratch/socket DEBUG RELOAD MERGE NOFLUSH NOSAVE) or die "valkey-cli: $!\n";
    vec(my $wanted = '', fileno $reply, 1) = 1;
    watch_scratch('the files together', sub { scalar select my $ready = $wanted, undef, undef, 0 });
    (<$reply> // '') =~ /^OK/ or explain_failure('the files');
    $first_keys //= contents_of(info_fields(scratch('INFO')))->{keys};
  }
  my $seconds = time - $began;
  scratch('SAVE');
  my $contents = contents_of(info_fields(scratch('INFO')));
  stop_scratch();
  rename 'scratch/dump.rdb', $target or die "$target: $!\n";
  return { %$contents, seconds => $seconds, first_keys => $first_keys };
}

1;
