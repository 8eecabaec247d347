# One log with its rotated files, as a stream of entries: { time, unit, identifier, message, priority }.
# The files are opened and measured once, so that following continues exactly where the first reading ends.
package Journal::Source;

use v5.14;
use warnings;
use Journal::Lines;
use Journal::Priorities;
use Journal::Times;
use Systemctl::Files qw(was_denied list_folder);

# A line without a time belongs to the entry before it. The search for that entry gives up after this many lines.
my $max_undated_lines = 1000;

# Takes { path, unit, identifier }. Without a unit, the file is systemctl's log of events, whose lines name theirs.
sub new {
  my ($class, %fields) = @_;
  my $self = bless {%fields}, $class;
  $self->{files} = [ map { $self->open_file($_) } list_rotated($self->{path}), $self->{path} ];
  return $self;
}

# Returns the rotated files of svlogd(8), or those that end in a number, oldest first.
sub list_rotated {
  my ($folder, $name) = $_[0] =~ m{\A(.*)/(.*)\z};
  my @names = list_folder($folder);
  return map { "$folder/$_" } grep { /\A@[0-9a-f]{24}\.[su]\z/ } @names if $name eq 'current';
  return map { "$_[0].$_" } sort { $b <=> $a } map { /\A\Q$name\E\.(\d+)\z/ } @names;
}

sub open_file {
  my ($self, $path) = @_;
  return if !-f $path && !was_denied();
  open my $handle, '<', $path or do {
    warn "The log $path cannot be read: $!\n" if $! != 2 && !$self->{has_warned}++;
    return;
  };
  my ($inode, $size, $changed) = (stat $handle)[ 1, 7, 9 ];
  return { handle => $handle, inode => $inode, start => 0, end => $size, changed => $changed };
}

sub parse {
  my ($self, $line) = @_;
  if (!$self->{unit}) {
    my %entry;
    @entry{qw(time unit priority identifier message)} = $line =~ /\A(\d+\.\d+)\t(\S+)\t(\d)\t([^\t]*)\t(.*)\z/s or return;
    # The output of a unit's commands has the level that they wrote into it, like any other log.
    delete $entry{priority} if $entry{identifier} ne 'systemd';
    return \%entry;
  }
  my ($time, $message) = Journal::Times::read_line($line);
  return if $message !~ /\S/;
  return { time => $time, unit => $self->{unit}, identifier => $self->{identifier}, message => $message };
}

# Returns the priority of an entry. It is worked out only when it is needed, since that takes as long as all the rest.
sub priority_of {
  my ($entry) = @_;
  return $entry->{priority} //= Journal::Priorities::read_line($entry->{message}) // ($entry->{head} ? priority_of($entry->{head}) : 6);
}

# Turns an iterator of lines into one of entries. It holds back undated lines until the line with their time has been read, which
# happens at the beginning of a file, and all the time when reading backward.
sub read_entries {
  my ($self, $file, $next_line, $is_backward) = @_;
  my ($dated, @ready);
  return sub {
    my @undated;
    while (!@ready) {
      my $line  = $next_line->();
      my $entry = defined $line ? $self->parse($line) // next : undef;
      my $head  = $entry && defined $entry->{time} ? $dated = $entry : undef;
      push @undated, $entry if $entry && !$head;
      next if $entry && !$head && ($is_backward || !$dated) && @undated < $max_undated_lines;
      my $continues = $is_backward ? $head : !$head && $dated;
      @$_{qw(time head)} = ($dated ? $dated->{time} : $file->{changed}, $continues) for @undated;
      @ready = (@undated, $head // ());
      last if !$entry;
    }
    return shift @ready;
  };
}

# Returns an iterator over all entries, from the oldest or from the newest. Files that were last written before $since are skipped.
sub iterate {
  my ($self, $is_backward, $since) = @_;
  my @files = grep { !defined $since || $_->{changed} + 1 >= $since } @{ $self->{files} };
  my $next  = sub { undef };
  return sub {
    while (1) {
      my $entry = $next->();
      return $entry if $entry;
      my $file  = ($is_backward ? pop @files : shift @files) // return undef;
      my $lines = $is_backward ? Journal::Lines::backward(@$file{qw(handle start end)}) : Journal::Lines::forward($file->{handle}, \(my $offset = $file->{start}), $file->{end});
      $next = $self->read_entries($file, $lines, $is_backward);
    }
  };
}

# Makes `iterate_new` begin with the first line, for a log that has appeared while following.
sub rewind { $_->{end} = 0 for @{ $_[0]{files} } }

# Returns an iterator over the entries that were written since the last reading, even if the file was rotated or truncated meanwhile.
sub iterate_new {
  my ($self) = @_;
  my @files = $self->{files}[-1] // ();
  my $inode = (stat $self->{path})[1];
  push @files, map { +{ %$_, end => 0 } } $self->open_file($self->{path}) if $inode && (!@files || $files[0]{inode} != $inode);
  $self->{files} = [ $files[-1] // () ];
  my @iterators = map {
    my $size = -s $_->{handle} || 0;
    $_->{end}     = 0 if $size < $_->{end};
    $_->{changed} = time;
    $self->read_entries($_, Journal::Lines::forward($_->{handle}, \$_->{end}, $size, $_ == $files[-1]), 0);
  } @files;
  return sub {
    while (@iterators) { return $iterators[0]->() // do { shift @iterators; next } }
    return undef;
  };
}

1;
