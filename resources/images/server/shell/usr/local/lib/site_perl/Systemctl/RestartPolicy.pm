# Judges how a main process has ended, and whether its service is restarted, as in systemd.service(5).
package Systemctl::RestartPolicy;

use v5.14;
use warnings;
use Systemctl::Clock qw(uptime parse_timespan);
use Systemctl::ExitStatus qw(name_failure);

# Whether a directive such as SuccessExitStatus= lists this wait status.
sub is_listed {
  my ($unit, $key, $status) = @_;
  return defined $status && Systemctl::ExitStatus::matches($status, $unit->words($key));
}

# Returns the result for the wait status of a daemon, which may end by HUP, INT, PIPE or TERM.
sub judge_exit {
  my ($unit, $status) = @_;
  my $signal = $status & 127;
  return 'success' if $status == 0 || is_listed($unit, 'SuccessExitStatus', $status) || grep { $signal == $_ } 1, 2, 13, 15;
  return name_failure($status);
}

# Takes the result, and the wait status of the main process or undef.
sub wants_restart {
  my ($unit, $result, $status) = @_;
  return 0 if is_listed($unit, 'RestartPreventExitStatus', $status);
  return 1 if is_listed($unit, 'RestartForceExitStatus',   $status);
  my %restarts = (
    always        => 1,
    'on-success'  => $result eq 'success',
    'on-failure'  => $result ne 'success',
    'on-abnormal' => $result ne 'success' && $result ne 'exit-code',
    'on-abort'    => $result eq 'signal' || $result eq 'core-dump',
  );
  return $restarts{ $unit->get('Restart') // 'no' };
}

sub pause_seconds { parse_timespan($_[0]->get('RestartSec') // '100ms') }

# Counts a start in the list of earlier ones, and returns whether the start limit allows it.
sub admit_start {
  my ($unit, $starts) = @_;
  my $interval = parse_timespan($unit->get('StartLimitIntervalSec') // $unit->get('StartLimitInterval') // 10);
  my $burst    = $unit->get('StartLimitBurst') // 5;
  @$starts = (grep({ $_ > uptime() - $interval } @$starts), uptime());
  return $interval == 0 || $burst == 0 || @$starts <= $burst;
}

1;
