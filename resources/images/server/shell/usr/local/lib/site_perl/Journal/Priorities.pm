# The priorities of syslog(3). A log file has none, so they come from the level that the program has written into the line.
package Journal::Priorities;

use v5.14;
use warnings;

my @names = qw(emerg alert crit err warning notice info debug);
my %priority_of = (
  (map { $names[$_] => $_ } 0 .. 7),
  emer => 0, panic => 2, fatal => 2, critical => 2, error => 3, ftl => 2, warn => 4, wrn => 4, log => 6, inf => 6, dbg => 7, trace => 7,
  '#' => 4, '*' => 5, '-' => 6, '.' => 7,
);
my $word = join '|', sort { length $b <=> length $a } grep { /\w/ } keys %priority_of;

# Returns the priority that a line names near its beginning, or undef.
sub read_line {
  my $head = substr $_[0], 0, 160;
  # In this order: Open vSwitch, LXD and etcd, Valkey, PostgreSQL and Python and HAProxy, Corosync and Pacemaker.
  return $priority_of{ lc $1 }
    if $head =~ /\|(EMER|ERR|WARN|INFO|DBG)\|/
    || $head =~ /\blevel"?[=:] ?"?($word)\b/o
    || $head =~ /\A\d+:\w \d\d \w{3} \d{4} \S+ ([-#*.]) /
    || $head =~ /(?:\A|[\s\[])(?=[A-Z]{3})((?i)$word)(?::|\]| +--| +\[)/o
    || $head =~ /\A\w{3} +\d+ [\d:.]+ .*?\s(crit|error|warning|notice|info|debug|trace)(?::| +\[)/;
  # A program that crashes names no level. These are the first and last lines of Python's traceback, and the first of Go's.
  return 3 if $head =~ /\A(?:Traceback \(most recent call last\)|[\w.]+(?:Error|Exception)|panic|fatal error):/;
  # Valkey's refusal of its configuration.
  return 2 if $head =~ /\A\*+ FATAL /;
  return undef;
}

# Returns the lowest and the highest number for the value of --priority, such as `err`, `3` or `warning..err`.
sub parse_range {
  my ($text) = @_;
  my @bounds = map { my $name = $_; (grep { $_ eq $name || $names[$_] eq $name } 0 .. 7)[0] // die "Unknown log level $name\n" } split /\.\./, $text, 2;
  @bounds or die "Unknown log level $text\n";
  my @sorted = sort { $a <=> $b } @bounds == 1 ? (0, @bounds) : @bounds;
  return @sorted;
}

1;
