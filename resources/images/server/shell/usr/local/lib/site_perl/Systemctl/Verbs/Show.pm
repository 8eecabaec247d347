# `systemctl show`: prints the properties of units under systemd's names.
package Systemctl::Verbs::Show;

use v5.14;
use warnings;
use Systemctl::Clock qw(format_timestamp);
use Systemctl::Display qw(load_state);
use Systemctl::Files qw(read_file);
use Systemctl::Jobs;
use Systemctl::Units;

# Properties that are empty unless the unit's files set them.
my @directives = qw(Documentation Wants Requires BindsTo PartOf After Before Conflicts WantedBy RequiredBy User Group PIDFile WorkingDirectory
  Environment ExecStartPre ExecStart ExecStartPost ExecReload ExecStop ExecStopPost);

sub list_properties {
  my ($unit) = @_;
  my $state  = $unit->state;
  my $since  = $state->{since} ? format_timestamp($state->{since}) : '';
  my $signal = ($state->{exit} // 0) & 127;
  my %properties = (
    map({ $_ => join ' ', $unit->all($_) } @directives),
    map({ $_ => $unit->get($_) } grep { !/\AX-/ && $unit->all($_) == 1 } keys %{ $unit->{settings} }),
    Id                   => $unit->{name},
    Names                => join(' ', $unit->{name}, $unit->words('Alias')),
    Description          => $unit->description,
    LoadState            => load_state($unit),
    ActiveState          => $state->{active},
    SubState             => $state->{sub},
    UnitFileState        => $unit->{load} eq 'not-found' ? '' : $unit->file_state,
    FragmentPath         => $unit->{path} // '',
    DropInPaths          => "@{ $unit->{drop_ins} }",
    EnvironmentFiles     => join(' ', $unit->all('EnvironmentFile')),
    CanReload            => Systemctl::Jobs::can_reload($unit) ? 'yes' : 'no',
    NeedDaemonReload     => 'no',
    StateChangeTimestamp => $since,
    ActiveEnterTimestamp => $state->{active} eq 'active' ? $since : '',
    Type                 => $unit->type,
    Restart              => $unit->folders ? 'always' : $unit->get('Restart') // 'no',
    MainPID              => $state->{pid} || 0,
    ExecMainPID          => $state->{pid} || 0,
    StatusText           => $state->{text} // '',
    ExecMainStartTimestamp => $state->{pid} ? $since : '',
  );
  # A script of runit sets up its process itself, so only the user of a running one is known.
  if (my $script = $unit->script) {
    my ($uid) = (read_file('/proc/' . ($state->{pid} || 0) . '/status') // '') =~ /^Uid:\s+(\d+)/m;
    delete @properties{qw(User Group WorkingDirectory Environment EnvironmentFiles)};
    $properties{User}      = getpwuid($uid) // $uid if defined $uid;
    $properties{ExecStart} = $script;
  }
  # runit does not tell how often or why a service has ended.
  my $is_observed = $unit->kind =~ /Supervised/;
  $properties{Result} = $state->{result} // 'success' if $is_observed || $state->{sub} ne 'auto-restart';
  @properties{qw(NRestarts ExecMainStatus)} = ($state->{restarts} // 0, $signal || ($state->{exit} // 0) >> 8) if $is_observed;
  return \%properties;
}

sub show {
  my ($options, @names) = @_;
  my @wanted = map { split /,/ } map { @{ $_ // [] } } @$options{qw(property only-value)};
  my ($code, @blocks) = (0);
  for my $unit (Systemctl::Units::expand(@names)) {
    my $properties = list_properties($unit);
    for my $name (grep { !defined $properties->{$_} } @wanted) {
      warn "The property $name of $unit->{name} is not known in a node.\n";
      $code = 1;
    }
    my @shown = @wanted ? grep { defined $properties->{$_} } @wanted : grep { $options->{all} || length $properties->{$_} } sort keys %$properties;
    push @blocks, join '', map { ($options->{value} || $options->{'only-value'} ? '' : "$_=") . "$properties->{$_}\n" } @shown;
  }
  print join "\n", @blocks;
  return $code;
}

1;
