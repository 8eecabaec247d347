# A unit without a process of its own: a target, a service that only groups others, or the socket that a service opens.
# One of the image has the state of its members, which may have been started without systemctl.
package Systemctl::Kind::Group;

use v5.14;
use warnings;
use Systemctl::Background;
use Systemctl::Clock qw(now);
use Systemctl::Events qw(log_job);
use Systemctl::Processes;
use Systemctl::State;
use Systemctl::Units;

sub list_members {
  my ($unit) = @_;
  return if $unit->{origin} ne 'image';
  return Systemctl::Units::load($unit->get('Service') // $unit->stem . '.service') if $unit->suffix eq 'socket';
  return Systemctl::Units::list_naming($unit, 'PartOf');
}

sub state {
  my (undef, $unit) = @_;
  my %active = (active => 'active', sub => { service => 'exited', socket => 'running' }->{ $unit->suffix } // 'active');
  return { %active, since => Systemctl::Processes::boot_time() } if $unit->{origin} eq 'builtin';
  my @members = list_members($unit);
  my @times   = @members ? map { $_->{active} eq 'active' ? $_->{since} : () } map { $_->state } @members : Systemctl::State::read_record($unit)->{since} // ();
  return { active => 'inactive', sub => 'dead' } if !@times;
  return { %active, since => (sort { $a <=> $b } grep { defined } @times)[0] };
}

sub start {
  my (undef, $unit) = @_;
  return if list_members($unit) || $unit->is_active;
  Systemctl::State::write_record($unit, since => now());
  log_job($unit, $unit->suffix eq 'target' ? 'Reached target' : 'Finished');
}

sub stop {
  my (undef, $unit) = @_;
  die "A running node cannot leave this target.\n" if $unit->{origin} eq 'builtin';
  return if !$unit->is_active;
  if ($unit->all('ExecStop')) {
    require Systemctl::Commands;
    log_job($unit, 'Stopping');
    Systemctl::Background::detach();
    Systemctl::Commands::run($unit, 'ExecStop', variables => Systemctl::Commands::build_stop_variables());
  } elsif (list_members($unit)) {
    return;
  }
  Systemctl::State::remove_record($unit);
  log_job($unit, $unit->suffix eq 'target' ? 'Stopped target' : 'Stopped');
}

sub reset_failed { }

sub is_enabled {
  my (undef, $unit) = @_;
  my @members = list_members($unit);
  return @members ? scalar grep { $_->kind->is_enabled($_) } @members : Systemctl::State::is_enabled($unit);
}

sub set_enabled {
  my (undef, $unit, $is_enabled) = @_;
  my @members = list_members($unit) or return Systemctl::State::set_enabled($unit, $is_enabled);
  $_->kind->set_enabled($_, $is_enabled) for grep { $_->{load} eq 'loaded' } @members;
}

1;
