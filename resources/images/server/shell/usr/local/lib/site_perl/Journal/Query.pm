# Selects entries from the logs of all units, and merges them by time.
package Journal::Query;

use v5.14;
use warnings;
use Journal::Source;
use Systemctl::Events;
use Systemctl::Files qw(rooted list_folder expand_path);
use Systemctl::Options;
use Systemctl::Units;

# Takes the filters, which are all optional: units (names and patterns), identifiers, since, until, priorities (a range) and pattern.
sub new {
  my ($class, %filters) = @_;
  my @words = map { Systemctl::Options::is_pattern($_) ? $_ : list_names(Systemctl::Units::load($_)) } @{ $filters{units} // [] };
  my $self  = bless { %filters, matches_unit => Systemctl::Units::build_matcher(@words), by_path => {}, sources => [] }, $class;
  $self->add_sources;
  return $self;
}

sub sources { @{ $_[0]{sources} } }

# A group of the image has no log of its own, so it stands for its members too.
sub list_names {
  my ($unit) = @_;
  return map { $_->{name} } $unit, $unit->is_group && $unit->suffix ne 'socket' ? Systemctl::Kind::Group::list_members($unit) : ();
}

# Returns the known units, and those that have left a log before the node was restarted.
sub list_units {
  my @former = map { eval { Systemctl::Units::load("$_.service") } } list_folder(rooted('/var/log/services'));
  return Systemctl::Units::distinct(Systemctl::Units::list_known(), @former);
}

# Opens the logs that are not open yet, and returns them.
sub add_sources {
  my ($self) = @_;
  my @wanted;
  for my $unit (grep { $self->{matches_unit}->($_->{name}) } list_units()) {
    push @wanted, map { { path => $_, unit => $unit->{name}, identifier => name_program($unit, $_) } } map { expand_path($_) } $unit->logs;
  }
  my @added = map { Journal::Source->new(%$_) } grep { !$self->{by_path}{ $_->{path} }++ } { path => $Systemctl::Events::path }, @wanted;
  push @{ $self->{sources} }, @added;
  return @added;
}

sub name_program {
  my ($unit, $path) = @_;
  my ($program) = $unit->{origin} eq 'user' ? ($unit->get('ExecStart') // '') =~ m{\A[-@:+!"']*(?:\S*/)?([^\s"']+)} : $path =~ m{([^/]+)\.log\z};
  return $unit->get('SyslogIdentifier') // $program // $unit->stem;
}

sub accepts {
  my ($self, $entry) = @_;
  return 0 if defined $self->{since} && $entry->{time} < $self->{since} || defined $self->{until} && $entry->{time} > $self->{until};
  return 0 if !($self->{is_wanted}{ $entry->{unit} } //= $self->{matches_unit}->($entry->{unit}));
  return 0 if $self->{identifiers} && !grep { $_ eq $entry->{identifier} } @{ $self->{identifiers} };
  return 0 if $self->{pattern}     && $entry->{message} !~ $self->{pattern};
  my $range    = $self->{priorities} or return 1;
  my $priority = Journal::Source::priority_of($entry);
  return $priority >= $range->[0] && $priority <= $range->[1];
}

# Merges iterators into one of the accepted entries. Entries of the same time keep the order of their sources.
sub merge {
  my ($self, $is_backward, @iterators) = @_;
  my $advance = sub {
    my ($head) = @_;
    while (my $entry = $head->{entry} = $head->{next}->()) {
      return 1 if $self->accepts($entry);
      # Programs that share a file write their lines slightly out of order, but not by a minute.
      return 0 if $is_backward && defined $self->{since} && $entry->{time} < $self->{since} - 60;
    }
    return 0;
  };
  my @heads = grep { $advance->($_) } map { { next => $_ } } $is_backward ? reverse @iterators : @iterators;
  my $sign  = $is_backward ? -1 : 1;
  return sub {
    return undef if !@heads;
    my $first = 0;
    $sign * ($heads[$_]{entry}{time} - $heads[$first]{entry}{time}) < 0 and $first = $_ for 1 .. $#heads;
    my $entry = $heads[$first]{entry};
    $advance->($heads[$first]) or splice @heads, $first, 1;
    return $entry;
  };
}

# Calls a function for each entry up to a count, from the oldest or from the newest.
sub read_first {
  my ($self, $count, $is_backward, $each) = @_;
  return if $count == 0;
  my $next = $self->merge($is_backward, map { $_->iterate($is_backward, $self->{since}) } @{ $self->{sources} });
  while ($count-- > 0) { $each->($next->() // last) }
}

# The entries that `read_last` holds in memory at most.
my $max_held_entries = 10_000;

# Calls a function for each of the newest entries, oldest first.
sub read_last {
  my ($self, $count, $each) = @_;
  if ($count <= $max_held_entries) {
    my @entries;
    $self->read_first($count, 1, sub { unshift @entries, $_[0] });
    $each->($_) for @entries;
    return;
  }
  my $surplus = -$count;
  $self->read_first(9**9**9, 0, sub { $surplus++ });
  $self->read_first(9**9**9, 0, sub { $each->($_[0]) if $surplus-- <= 0 });
}

# Calls a function for each new entry, until the process is ended.
sub follow {
  my ($self, $each) = @_;
  for (my $round = 1;; $round++) {
    my $next = $self->merge(0, map { $_->iterate_new } @{ $self->{sources} });
    while (my $entry = $next->()) { $each->($entry) }
    select undef, undef, undef, 0.2;
    next if $round % 5;
    Systemctl::Units::forget();
    $_->rewind for $self->add_sources;
  }
}

1;
