# How valkey-data runs commands, reads their responses, and fails.
use strict;
use warnings;

# Quorate takes an exit code above 127 to mean that the data may have changed, so `die` must not choose the code.
# With 125, it does not blame the file, which only `refuse` does.
our $failure_code = 125;
END { $? = $failure_code if $? }

sub refuse {
  my ($reason, $fix) = @_;
  print "fix $fix\n" if defined $fix;
  # Quorate puts the names of the user's files before the reason.
  my $name = base_name($ARGV[-1]);
  $reason =~ s/\A\Q$name\E /it / if @ARGV == 2;
  $failure_code = 1 if $failure_code == 125;
  die "$reason\n";
}

sub read_file {
  open my $file, '<', $_[0] or return '';
  local $/;
  return <$file> // '';
}

sub write_file {
  my ($path, $text) = @_;
  open my $file, '>', $path or die "$path: $!\n";
  print {$file} $text;
  close $file or die "$path: $!\n";
}

# Returns stdout and stderr of a command, or dies with their last line.
sub output_of {
  open my $pipe, '-|', 'sh', '-c', 'exec "$@" 2>&1', 'sh', @_ or die "$_[0]: $!\n";
  my $output = do { local $/; <$pipe> } =~ tr/\r//dr;
  close $pipe or die $output =~ /(.+)\s*\z/ ? "$1\n" : "$_[0] has failed\n";
  return $output;
}

# The last line counts, as it does for the server.
sub port_of { (read_file("/etc/valkey/$_[0].conf") =~ /^\s*port\s+(\d+)/mg)[-1] // $_[1] }

sub live { output_of('valkey-cli', '-e', '-p', port_of('valkey', 6379), @_) }

sub without_password {
  delete local $ENV{REDISCLI_AUTH};
  return live(@_);
}

sub info_fields { return { $_[0] =~ /^(\w+):(.*)$/mg } }
sub live_info { info_fields(live(@_, 'INFO')) }
sub live_setting { live('CONFIG', 'GET', $_[0]) =~ /^\Q$_[0]\E\n(.*)/m ? $1 : '' }

# Counts what a server has, from the fields of its INFO.
sub contents_of {
  my ($info) = @_;
  my $keys = 0;
  $keys += ($info->{$_} =~ /^keys=(\d+)/)[0] for grep { /^db\d+$/ } keys %$info;
  return { keys => $keys, libraries => $info->{number_of_libraries}, bytes => $info->{used_memory} };
}

# Calls `missing` until it returns nothing, and shows what it returns as progress.
sub wait_until {
  my ($seconds, $interval, $missing) = @_;
  my ($deadline, $shown) = (time + $seconds, time);
  while (my $state = $missing->()) {
    time <= $deadline or die "it was not done after $seconds s. $state\n";
    print "progress $state\n" if $shown != time;
    $shown = time;
    select undef, undef, undef, $interval;
  }
}

1;
