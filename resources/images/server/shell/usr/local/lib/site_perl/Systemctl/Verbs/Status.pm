# `systemctl status`: prints the state, the processes and the last log lines of units.
package Systemctl::Verbs::Status;

use v5.14;
use warnings;
use Journal::Output;
use Journal::Query;
use Systemctl::Clock qw(format_timestamp format_age);
use Systemctl::Display qw(paint mark_of load_state);
use Systemctl::ExitStatus qw(describe_exit);
use Systemctl::Jobs;
use Systemctl::Processes qw(find_process list_trees read_command_line);
use Systemctl::Units;

sub status {
  my ($options, @names) = @_;
  my $lines = $options->{lines} // 10;
  $lines =~ /\A\d+\z/ or die "Failed to parse lines '$lines'\n";
  my $format = Journal::Output::find_format($options->{output} // 'short');
  my @units  = @names ? Systemctl::Units::expand(map { /\A\d+\z/ ? find_owner($_) : $_ } @names) : Systemctl::Units::list_known();
  my ($code, $is_first) = (0, 1);
  for my $unit (@units) {
    my $state = $unit->state;
    if ($unit->{load} eq 'not-found' && $state->{active} eq 'inactive') {
      warn "Unit $unit->{name} could not be found.\n";
      $code ||= 4;
      next;
    }
    $code ||= 3 if @names && $state->{active} ne 'active';
    print "\n" if !$is_first;
    $is_first = 0;
    say mark_of($state->{active}) . ' ' . $unit->title;
    print_field(@$_) for describe_files($unit), describe_state($unit, $state), describe_processes($state);
    # The overview of all units has no log lines.
    print_log($unit, $lines, $format) if @names || $options->{all};
  }
  return $code;
}

sub find_owner {
  my ($pid) = @_;
  my ($unit) = grep { grep { $_->{pid} == $pid } list_trees(@{ $_->state->{roots} // [] }) } Systemctl::Units::list_known();
  return $unit ? $unit->{name} : die "Failed to get unit for PID $pid: PID $pid does not belong to any loaded unit.\n";
}

sub print_field {
  my ($label, @lines) = @_;
  printf "%11s: %s\n", $label, join "\n" . ' ' x 13, @lines if @lines;
}

sub draw_branches { map { ($_ == $#_ ? '└─' : '├─') . $_[$_] } 0 .. $#_ }

sub describe_files {
  my ($unit) = @_;
  my $load = load_state($unit);
  my ($detail, @errors) = $load eq 'loaded' ? join '; ', $unit->{path} // (), paint($unit->file_state) : split /\n/, 'Reason: ' . Systemctl::Jobs::find_obstacle($unit);
  my (%files, @drop_ins);
  m{\A(.*)/(.*)\z} and push @{ $files{$1} }, $2 for @{ $unit->{drop_ins} };
  push @drop_ins, $_, '└─' . join ', ', @{ $files{$_} } for sort keys %files;
  return [ Loaded => paint($load) . " ($detail)", @errors ], [ 'Drop-In' => @drop_ins ];
}

sub describe_state {
  my ($unit, $state) = @_;
  my ($active, $sub, $result) = @$state{qw(active sub result)};
  my $text = paint($active, $active . ($sub eq $active ? '' : " ($sub)"));
  $text .= " (Result: $result)" if $result && $result ne 'success';
  $text .= ' since ' . format_timestamp($state->{since}) . '; ' . format_age($state->{since}) if $state->{since};
  my @ended = defined $state->{exit} && $state->{command} ? "$state->{command} (" . describe_exit($state->{exit}) . ')' : ();
  return [ Active => $text ], [ Docs => $unit->words('Documentation') ], [ Process => @ended ];
}

sub describe_processes {
  my ($state)   = @_;
  my $main      = find_process($state->{pid});
  my @processes = list_trees(@{ $state->{roots} // [] }) or return;
  my $tasks     = 0;
  $tasks += $_->{threads} for @processes;
  return (
    [ 'Main PID' => $main ? "$main->{pid} ($main->{name})" : () ],
    [ Status     => length $state->{text} ? "\"$state->{text}\"" : () ],
    [ Tasks      => $tasks ],
    [ Processes  => draw_branches(map { "$_->{pid} " . join(' ', read_command_line($_)) =~ s/\s+/ /gr =~ s/ \z//r } @processes) ],
  );
}

sub print_log {
  my ($unit, $lines, $format) = @_;
  my $is_first = 1;
  my $query    = Journal::Query->new(units => [ $unit->{name} ], since => int Systemctl::Processes::boot_time());
  $query->read_last($lines, sub { print "\n" if $is_first; $is_first = 0; print $format->($_[0]) });
}

1;
