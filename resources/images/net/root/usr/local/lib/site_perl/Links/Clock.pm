# Clocks with fractions of a second. perl-base has no Time::HiRes.
package Links::Clock;

use strict;
use warnings;
use Config;
use Exporter 'import';

our @EXPORT_OK = qw(now wall_ms);

# The number of clock_gettime(2).
my %calls = (x86_64 => 228, aarch64 => 113, riscv64 => 113, powerpc64le => 246, s390x => 260);
my $call = $calls{ $Config{archname} =~ s/-.*//r } or die "Unknown architecture: $Config{archname}\n";

sub seconds {
  my $time = pack 'q q', 0, 0;
  syscall($call, 0 + $_[0], $time) == 0 or die "clock_gettime: $!\n";
  my ($seconds, $nanoseconds) = unpack 'q q', $time;
  return $seconds + $nanoseconds / 1e9;
}

# Seconds of a clock that is never set.
sub now { seconds(1) }

# Milliseconds since 1970.
sub wall_ms { seconds(0) * 1000 }

1;
