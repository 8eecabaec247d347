# Prints the lines that Quorate reads.
package Report;
use strict;
use warnings;

my $max_errors = 1000;
my $max_names  = 8;

sub one_line { $_[0] =~ s/[\x00-\x1f]+/ /gr =~ s/ +\z//r }
sub line     { print "$_[0] ", one_line($_[1]), "\n" or die "Quorate no longer reads the output\n" }
sub counted  { "$_[0] $_[1]" . ($_[0] == 1 ? '' : 's') }
sub left_out { line('left-out', ($_[0] =~ s/: / /gr) . ": $_[1]") }

sub names {
  return join ', ', @_ if @_ <= $max_names;
  return join(', ', @_[0 .. $max_names - 1]) . ' and ' . (@_ - $max_names) . ' more';
}

# Takes the labels of the databases, and the results of Catalog::contents.
sub contents {
  my ($labels, @contents) = @_;
  line(has => counted(scalar @$labels, 'database') . ' (' . names(@$labels) . ')') if @$labels;
  for my $kind ('table', 'row', 'large object') {
    my $total = 0;
    $total += $_->{counts}{$kind} for @contents;
    line(has => counted($total, $kind)) if $total > 0;
  }
}

# `$unlisted` counts the errors that were not kept, by their kind.
sub errors {
  my ($errors, $unlisted) = @_;
  for my $kind (qw(loss error)) {
    my @all = grep { $_->{kind} eq $kind } @$errors;
    line($kind => "$_->{file}:" . ($_->{line} // 0) . ": $_->{message}") for splice @all, 0, $max_errors;
    my $rest = @all + ($unlisted->{$kind} // 0) or next;
    line(note => 'The list omits ' . counted($rest, 'more error') . ($kind eq 'loss' ? ' with' : ' without') . ' loss of data.');
  }
}

1;
