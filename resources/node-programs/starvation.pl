# Prints the share of one second, from 0 to 1, for which the programs of a node had work but could not do it
# (electron/core/steps/starvation-meter.ts). A program that hangs is asleep, and one that spins is running, so neither counts.
#
# The second field of schedstat is the time in nanoseconds that a thread has waited for a processor (Linux,
# Documentation/scheduler/sched-stats.rst). A thread in the state D waits for a disk, or for memory that was swapped out.

my ($samples, $interval) = (4, 0.25);

sub first_line { open(my $file, '<', $_[0]) or return ''; <$file> // '' }
sub numbered { opendir(my $folder, $_[0]) or return; map "$_[0]/$_", grep /^\d+$/, readdir $folder }

my %waited_before;

# Returns the seconds since the last call that the worst affected thread has lost. A sum would count the same second many times.
sub sample {
  my $most = 0;
  for my $thread (map numbered("$_/task"), numbered('/proc')) {
    my $waited = ((split ' ', first_line("$thread/schedstat"))[1] // next) / 1e9;
    my $lost = first_line("$thread/stat") =~ /\) D [^)]*$/ ? $interval : $waited - ($waited_before{$thread} // 0);
    $waited_before{$thread} = $waited;
    $most = $lost if $lost > $most;
  }
  return $most;
}

sample();
my $lost = 0;
for (1 .. $samples) {
  select undef, undef, undef, $interval;
  $lost += sample();
}
my $share = $lost / ($samples * $interval);
print $share < 1 ? $share : 1;
