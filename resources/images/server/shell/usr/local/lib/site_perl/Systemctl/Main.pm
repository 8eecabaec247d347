# The command line of systemctl: checks the verb and its options, and loads only the module of that verb.
package Systemctl::Main;

use v5.14;
use warnings;
use Systemctl::Options;

# These change nothing here, since systemctl has no pager, cuts no lines and asks for no password.
my @common = qw(quiet|q no-pager full|l system no-ask-password no-reload no-warn help|h version);
my @specific = qw(now no-block signal|s= kill-whom= kill-who= lines|n= output|o= property|p@ only-value|P@ value all|a type|t@ state@ failed
  no-legend plain reverse force|f root= preset-mode= stdin drop-in= wait);

my @job  = qw(no-block);
my @list = qw(all type state failed no-legend plain);

# For each verb: its module, its function, whether it needs a unit, and the options that it takes besides the common ones.
my %verbs = (
  start                   => [ Control => start                 => 1, @job, 'all' ],
  stop                    => [ Control => stop                  => 1, @job, 'all' ],
  restart                 => [ Control => restart               => 1, @job, 'all' ],
  reload                  => [ Control => reload                => 1, @job ],
  'try-restart'           => [ Control => try_restart           => 1, @job ],
  'reload-or-restart'     => [ Control => reload_or_restart     => 1, @job ],
  'try-reload-or-restart' => [ Control => try_reload_or_restart => 1, @job ],
  kill                    => [ Control => send_signal           => 1, qw(signal kill-whom kill-who) ],
  'reset-failed'          => [ Control => reset_failed          => 0 ],
  default                 => [ Control => start_enabled         => 0, @job ],
  'daemon-reload'         => [ Install => reload_files          => 0 ],
  enable                  => [ Install => enable                => 1, @job, qw(now force) ],
  disable                 => [ Install => disable               => 1, @job, 'now' ],
  reenable                => [ Install => enable                => 1, @job, qw(now force) ],
  preset                  => [ Install => preset                => 1, qw(root preset-mode) ],
  mask                    => [ Install => mask                  => 1, @job, 'now' ],
  unmask                  => [ Install => unmask                => 1 ],
  edit                    => [ Edit    => edit                  => 1, qw(force stdin drop-in) ],
  revert                  => [ Edit    => revert                => 1 ],
  'is-active'             => [ Query   => is_active             => 1 ],
  'is-failed'             => [ Query   => is_failed             => 0 ],
  'is-enabled'            => [ Query   => is_enabled            => 1 ],
  'is-system-running'     => [ Query   => is_system_running     => 0, 'wait' ],
  cat                     => [ Query   => print_files           => 1 ],
  status                  => [ Status  => status                => 0, qw(lines output all) ],
  show                    => [ Show    => show                  => 1, qw(property only-value value all) ],
  'list-units'            => [ Lists   => list_units            => 0, @list ],
  'list-unit-files'       => [ Lists   => list_unit_files       => 0, grep { $_ ne 'failed' } @list ],
  'list-dependencies'     => [ Lists   => list_dependencies     => 1, qw(plain reverse all) ],
);
my %synonyms = (condrestart => 'try-restart', 'force-reload' => 'try-reload-or-restart', 'daemon-reexec' => 'daemon-reload');

# For each verb that would act on the node as a whole, the command whose explanation names the right `quorate` command.
my %power_commands = (reboot => 'reboot', 'soft-reboot' => 'reboot', poweroff => 'poweroff', halt => 'poweroff');

# Runs a command line, and returns the exit code.
sub main {
  my @words = @_;
  # Messages and output keep their order when both go to one pipe.
  $| = 1;
  return eval { dispatch(@words) } // do { print STDERR ref $@ ? "Failed with result '$@->{result}'.\n" : $@; 1 };
}

sub dispatch {
  my ($options, $verb, @operands) = Systemctl::Options::parse(\@_, @common, @specific);
  return print_help() if $options->{help} || ($verb // '') eq 'help';
  return say('systemctl of Quorate, on runit. It follows systemd 257.') && 0 if $options->{version};
  $verb = $synonyms{ $verb // '' } // $verb // 'list-units';
  return refuse_power_command($power_commands{$verb}) if $power_commands{$verb};
  my ($module, $function, $needs_unit, @accepted) =
    @{ $verbs{$verb} // die "Unknown command verb '$verb', or one that a node does not support. See systemctl --help.\n" };
  my %is_accepted = map { s/\|.*//r => 1 } @common, @accepted;
  $is_accepted{$_} or die "The option --$_ is not supported with $verb in a node.\n" for sort keys %$options;
  die "Too few arguments.\n" if $needs_unit && !@operands;
  require "Systemctl/Verbs/$module.pm";
  return "Systemctl::Verbs::$module"->can($function)->($options, @operands);
}

sub refuse_power_command {
  require Systemctl::Files;
  open STDOUT, '>&', \*STDERR or die "The output cannot be redirected: $!\n";
  system Systemctl::Files::rooted('/usr/local/lib/quorate/explain-missing-command'), $_[0];
  return 1;
}

sub print_help {
  print <<'END';
systemctl [OPTIONS] VERB [UNIT...]

A node has no systemd. This program controls its services, which run under runit, with systemd's verbs.

Query:
  list-units [PATTERN...]       --type, --state, --failed, --all, --no-legend, --plain
  list-unit-files [PATTERN...]  --type, --state, --no-legend
  list-dependencies UNIT...     --reverse, --plain
  status [UNIT...]              -n LINES, -o FORMAT
  show UNIT...                  -p PROPERTY, --value, -P PROPERTY
  cat UNIT...
  is-active, is-failed, is-enabled UNIT...  -q
  is-system-running             --wait

Control:
  start, stop, restart, reload UNIT...      --no-block
  try-restart, reload-or-restart, try-reload-or-restart UNIT...
  kill UNIT...                  -s SIGNAL, --kill-whom=main|all
  reset-failed [UNIT...]
  default                       Starts all enabled units.

Unit files:
  enable, disable, mask UNIT... --now
  unmask UNIT...
  edit UNIT                     --full, --force, --drop-in=NAME, --stdin
  revert UNIT...                Removes your drop-ins, replacements and masks.
  daemon-reload                 Checks the unit files.
END
  return 0;
}

1;
