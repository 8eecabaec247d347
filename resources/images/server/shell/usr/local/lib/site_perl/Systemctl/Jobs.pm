# Starts, stops and reloads units together with those that depend on them, one at a time. Each function returns systemctl's exit code.
package Systemctl::Jobs;

use v5.14;
use warnings;
use Systemctl::Background;
use Systemctl::Events qw(log_job log_about);
use Systemctl::Files qw(rooted);
use Systemctl::Kernel;
use Systemctl::Units;

my %explanations = (
  'exit-code' => 'the control process exited with error code',
  signal      => 'a fatal signal was delivered to the control process',
  'core-dump' => 'a fatal signal was delivered causing the control process to dump core',
  timeout     => 'a timeout was exceeded',
  protocol    => 'the service did not take the steps required by its unit configuration',
  resources   => 'of unavailable resources or another system error',
);

# Returns the units and all that a function reaches from them.
sub reach {
  my ($next, @units) = @_;
  my (%seen, @reached);
  while (my $unit = shift @units) {
    next if $seen{ $unit->{name} }++;
    push @reached, $unit;
    push @units,   $next->($unit);
  }
  return @reached;
}

sub is_socket_of_service { $_[0]->suffix eq 'socket' && $_[0]{origin} eq 'image' && $_[0]->is_group }
sub service_of_socket    { is_socket_of_service($_[0]) ? Systemctl::Kind::Group::list_members($_[0]) : () }

sub list_required { Systemctl::Units::load_named($_[0], qw(Requires BindsTo)), service_of_socket($_[0]) }

sub list_wanted {
  my ($unit) = @_;
  return if $unit->{load} ne 'loaded';
  my @installed = $unit->{origin} eq 'folder' ? () : Systemctl::Units::list_naming($unit, qw(WantedBy RequiredBy));
  # The targets of a running node are reached already, and pull nothing in again.
  @installed = $unit->{origin} eq 'builtin' ? () : grep { $_->kind->is_enabled($_) } @installed;
  return list_required($unit), @installed, grep { $_->{load} eq 'loaded' } Systemctl::Units::load_named($unit, 'Wants');
}

sub list_dependents { Systemctl::Units::list_naming($_[0], qw(PartOf Requires Requisite BindsTo)), service_of_socket($_[0]) }

# Sorts units by After= and Before=. As in systemd, a cycle is broken somewhere.
sub sort_for_start {
  my @units = @_;
  my (%earlier, %seen, @sorted, $visit);
  for my $unit (@units) {
    push @{ $earlier{ $unit->{name} } }, Systemctl::Units::load_named($unit, 'After'), service_of_socket($unit);
    push @{ $earlier{ $_->{name} } }, $unit for Systemctl::Units::load_named($unit, 'Before');
  }
  my %is_included = map { $_->{name} => 1 } @units;
  $visit = sub {
    my ($unit) = @_;
    return if !$is_included{ $unit->{name} } || $seen{ $unit->{name} }++;
    $visit->($_) for @{ $earlier{ $unit->{name} } };
    push @sorted, $unit;
  };
  $visit->($_) for @units;
  return @sorted;
}

# Returns why a unit cannot be started as it is installed, or undef.
sub find_obstacle {
  my ($unit) = @_;
  my $name = $unit->{name};
  return "Unit $name not found."                         if $unit->{load} eq 'not-found';
  return "Unit $name is masked."                         if $unit->{load} eq 'masked';
  return "Unit name $name is missing the instance name." if $unit->is_template;
  return undef if $unit->{origin} ne 'user' && !@{ $unit->{drop_ins} } && !@{ $unit->{errors} } && !$unit->{replacement};
  require Systemctl::Directives;
  my @errors = Systemctl::Directives::list_errors($unit);
  return @errors ? join "\n", "Unit $name has a bad unit file setting.", @errors : undef;
}

# Reports the units that cannot be started because of their own files or those of a unit that they require, and returns the others.
sub admit {
  my ($verb, $code, @units) = @_;
  return grep {
    my $unit = $_;
    my ($culprit) = grep { find_obstacle($_) } reach(\&list_required, $unit);
    if ($culprit) {
      warn "Failed to $verb $unit->{name}: " . find_obstacle($culprit) . "\n";
      $Systemctl::Background::exit_code = $$code ||= $culprit->{load} eq 'not-found' ? 5 : 1;
    }
    !$culprit;
  } @units;
}

# Runs a job, and returns whether it has succeeded. Only the failure of a unit that was asked for is printed.
sub attempt {
  my ($verb, $unit, $is_requested, $job) = @_;
  return 1 if eval { check_access($unit); $job->(); 1 };
  my ($failure, $name) = ($@, $unit->{name});
  if (!ref $failure) {
    warn "Failed to $verb $name: $failure";
    return 0;
  }
  log_job($unit, $verb eq 'reload' ? 'Reload failed for' : "Failed to $verb") if !$failure->{is_logged};
  return 0 if !$is_requested;
  my $explanation = $verb eq 'reload' ? undef : $explanations{ $failure->{result} };
  warn $failure->{result} eq 'canceled'
    ? "Job for $name canceled.\n"
    : "Job for $name failed" . ($explanation ? " because $explanation" : '') . ".\nSee \"systemctl status $name\" and \"journalctl -xeu $name\" for details.\n";
  return 0;
}

# The owner of a service of runit may control it, and root everything.
sub check_access { -w rooted('/run') || $_[0]->is_group || grep { -w "$_/supervise/control" } $_[0]->folders or die "Access denied\n" }

sub start {
  my $code = 0;
  my @units = admit('start', \$code, @_);
  return start_admitted(\@units, @units) || $code;
}

sub start_admitted {
  my ($requested, @units) = @_;
  my %is_requested = map { $_->{name} => 1 } @$requested;
  my %has_failed;
  for my $unit (grep { $_->{origin} eq 'user' } @units) {
    require Systemctl::Generators;
    $has_failed{ $unit->{name} } = !attempt('start', $unit, 1, sub { Systemctl::Generators::apply($unit) });
  }
  my @jobs = sort_for_start(reach(\&list_wanted, @units));
  my @conflicting = grep { $_->{origin} ne 'builtin' && $_->is_up } map { Systemctl::Units::load_named($_, 'Conflicts'), Systemctl::Units::list_naming($_, 'Conflicts') } @jobs;
  return 1 if stop(@conflicting);
  for my $unit (grep { !$has_failed{ $_->{name} } } @jobs) {
    my $name = $unit->{name};
    # A group of the image has no state but that of its members, so their failure is its failure.
    $is_requested{$name} ||= grep { $_->{origin} eq 'image' && $_->is_group && $is_requested{ $_->{name} } } Systemctl::Units::load_named($unit, 'PartOf');
    my ($obstacle) = map { find_obstacle($_) // () } reach(\&list_required, $unit);
    if ($obstacle) {
      warn "Failed to start $name: $obstacle\n";
      $has_failed{$name} = 1;
    } elsif (grep({ $has_failed{ $_->{name} } } list_required($unit)) || grep { !$_->is_active } Systemctl::Units::load_named($unit, 'Requisite')) {
      log_job($unit, 'Dependency failed for');
      warn "A dependency job for $name failed. See 'journalctl -xe' for details.\n" if $is_requested{$name};
      $has_failed{$name} = 1;
    } else {
      $has_failed{$name} = !attempt('start', $unit, $is_requested{$name}, sub { start_one($unit) });
    }
  }
  return (grep { $has_failed{$_} && $is_requested{$_} } keys %has_failed) ? 1 : 0;
}

sub start_one {
  my ($unit) = @_;
  if (grep({ /\A(?:Condition|Assert)/ } keys %{ $unit->{settings} }) && !$unit->is_active) {
    require Systemctl::Conditions;
    if (my $condition = Systemctl::Conditions::find_unmet($unit, 'Condition')) {
      return Systemctl::Events::append($unit, 6, 'systemd', $unit->title . " was skipped because of an unmet condition check ($condition).");
    }
    my $assertion = Systemctl::Conditions::find_unmet($unit, 'Assert');
    die "The assertion $assertion has failed.\n" if $assertion;
  }
  my @warnings = list_warnings($unit);
  for my $message (@warnings && !$unit->is_active ? @warnings : ()) {
    log_about($unit, $message);
    warn "Warning: $unit->{name}: $message\n";
  }
  $unit->kind->start($unit);
}

# Returns a sentence for each setting that a start does not apply. The modules are loaded only if there can be one.
sub list_warnings {
  my ($unit) = @_;
  if ($unit->{origin} eq 'user') {
    require Systemctl::Directives;
    return Systemctl::Directives::list_warnings($unit);
  }
  return @{ $unit->{warnings} } if !$unit->folders || !Systemctl::Units::is_packaged($unit->{name});
  require Systemctl::PackageDefaults;
  return @{ $unit->{warnings} }, Systemctl::PackageDefaults::list_warnings($unit);
}

sub stop {
  my $code = 0;
  my @units = grep {
    my $is_missing = $_->{load} eq 'not-found' && !$_->is_up;
    if ($is_missing) { warn "Failed to stop $_->{name}: Unit $_->{name} not loaded.\n"; $Systemctl::Background::exit_code = $code = 5 }
    !$is_missing;
  } @_;
  for my $unit (reverse sort_for_start(reach(\&list_dependents, @units))) {
    attempt('stop', $unit, 1, sub { $unit->kind->stop($unit) }) or $code ||= 1;
  }
  return $code;
}

# The dependents that were up come back too.
sub restart {
  my $code  = 0;
  my @units = admit('restart', \$code, @_);
  # Otherwise the refusal would name the stop.
  return 1 if grep { !attempt('restart', $_, 1, sub { }) } @units;
  my @up = grep { $_->is_up } reach(\&list_dependents, @units);
  # A socket is up again with its service. A group would start all its members, also those that were down.
  my @returning = grep { !$_->is_group || $_->{origin} eq 'user' } @up;
  # Nothing is stopped that could not start again.
  return $code if admit('restart', \$code, @returning) < @returning;
  return stop(@units) || start_admitted(\@units, @units, @returning) || $code;
}

sub can_reload { $_[0]->all('ExecReload') || $_[0]->type eq 'notify-reload' || list_reload_followers($_[0]) }

sub list_reload_followers { Systemctl::Units::load_named($_[0], 'PropagatesReloadTo'), Systemctl::Units::list_naming($_[0], 'ReloadPropagatedFrom') }

sub reload {
  my $code = 0;
  for my $unit (admit('reload', \$code, @_)) {
    my $name = $unit->{name};
    my $refusal =
        !can_reload($unit) ? "Failed to reload $name: Job type reload is not applicable for unit $name."
      : !$unit->is_active  ? "$name is not active, cannot reload."
      :                      undef;
    if ($refusal) { warn "$refusal\n"; $code ||= can_reload($unit) ? 1 : 3; next }
    for my $reloaded (grep { $_->is_active } reach(\&list_reload_followers, $unit)) {
      attempt('reload', $reloaded, 1, sub { reload_one($reloaded) }) or $code ||= 1;
    }
  }
  return $code;
}

sub reload_one {
  my ($unit) = @_;
  return if !$unit->all('ExecReload') && $unit->type ne 'notify-reload';
  require Systemctl::Commands;
  my $pid = $unit->state->{pid};
  log_job($unit, 'Reloading');
  Systemctl::Background::detach();
  Systemctl::Commands::run($unit, 'ExecReload', variables => { $pid ? (MAINPID => $pid) : () });
  if ($unit->type eq 'notify-reload' && $pid) {
    kill Systemctl::Kernel::parse_signal($unit->get('ReloadSignal') // 'HUP'), $pid or die "Process $pid cannot be signalled: $!\n";
  }
  log_job($unit, 'Reloaded');
}

1;
