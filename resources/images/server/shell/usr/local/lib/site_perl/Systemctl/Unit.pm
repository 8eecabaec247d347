# One loaded unit: { name, load, origin, path, drop_ins, settings, errors, warnings }.
#
#   load    `loaded`, `not-found` or `masked`
#   origin  `image` if the image declares it, `folder` for a folder of /etc/service that no unit names, `user` for any other unit file,
#           and `builtin` for the targets that a running node has reached
package Systemctl::Unit;

use v5.14;
use warnings;
use Systemctl::Clock qw(parse_timespan);
use Systemctl::Files qw(rooted);
use Systemctl::Syntax qw(is_true);

sub new {
  my ($class, %fields) = @_;
  return bless { load => 'loaded', origin => 'user', drop_ins => [], errors => [], warnings => [], settings => {}, %fields }, $class;
}

# All values of a directive, its last value, and the words of all its values.
sub all   { @{ $_[0]{settings}{ $_[1] } // [] } }
sub get   { scalar(($_[0]->all($_[1]))[-1]) }
sub words { my ($unit, @keys) = @_; map { split ' ' } map { $unit->all($_) } @keys }

sub is_set { is_true($_[0]->get($_[1])) }

sub suffix      { $_[0]{name} =~ s/.*\.//r }
sub stem        { $_[0]{name} =~ s/\.\w+\z//r }
sub is_template { $_[0]{name} =~ /@\.\w+\z/ }
sub description { $_[0]->get('Description') // $_[0]{name} }
sub type        { $_[0]->get('Type') // ($_[0]->all('ExecStart') || $_[0]->all('X-Runit') ? 'simple' : 'oneshot') }
sub folders     { map { rooted("/etc/service/$_") } $_[0]->words('X-Runit') }

# Returns the script with which runit starts the main process, or undef.
sub script {
  my $folder = ($_[0]->folders)[-1] // return undef;
  return -e "$folder/script" ? "$folder/script" : "$folder/run";
}

# The name and the description, as the journal has them.
sub title {
  my ($unit) = @_;
  return $unit->description eq $unit->{name} ? $unit->{name} : "$unit->{name} - " . $unit->description;
}

# Returns the seconds that the phase `Start` or `Stop` may take.
sub timeout {
  my ($unit, $phase) = @_;
  my $default = $phase eq 'Start' && $unit->type eq 'oneshot' ? 'infinity' : 90;
  return (parse_timespan($unit->get("Timeout${phase}Sec") // $unit->get('TimeoutSec') // $default) // 90) || 9**9**9;
}

# Returns the path in PIDFile=, or undef.
sub pid_file {
  my $path = $_[0]->get('PIDFile') // return undef;
  return $path =~ m{\A/} ? $path : "/run/$path";
}

# Returns the paths or patterns of the unit's log files.
sub logs {
  my ($unit) = @_;
  my $has_own_log = $unit->{origin} eq 'folder' || $unit->{origin} eq 'user' && $unit->suffix eq 'service';
  return map { rooted($_) } $unit->words('X-Log'), $has_own_log ? '/var/log/services/' . $unit->stem . '/current' : ();
}

# Returns the module that runs this kind of unit. Each has `state`, `start`, `stop`, `is_enabled` and `set_enabled`.
sub kind {
  my ($unit) = @_;
  return $unit->{kind} //= do {
    my $has_commands = $unit->suffix eq 'service' && ($unit->{origin} eq 'user' || grep { !m{\A(?:/usr)?/bin/true\z} } $unit->all('ExecStart'));
    my $kind = $unit->all('X-Runit') ? 'Runit' : !$has_commands ? 'Group' : $unit->{origin} eq 'user' ? 'Supervised' : 'Daemon';
    require "Systemctl/Kind/$kind.pm";
    "Systemctl::Kind::$kind";
  };
}

sub is_group { $_[0]->kind eq 'Systemctl::Kind::Group' }

# Observes the unit, and returns { active, sub }, and where they are known:
#
#   pid, since, result   the main process, the time of the last change, and why the unit has failed
#   roots                the numbers of the processes from which all its others descend
#   exit, text, restarts the wait status of the main process, its STATUS= message, and how often it was restarted
sub state { $_[0]->kind->state($_[0]) }

sub is_active { $_[0]->state->{active} eq 'active' }

# Whether the unit runs or is about to.
sub is_up { $_[0]->state->{active} !~ /\A(?:inactive|failed)\z/ }

# Returns the word of `systemctl is-enabled`.
sub file_state {
  my ($unit) = @_;
  return $unit->{load} if $unit->{load} ne 'loaded';
  return 'enabled'     if $unit->kind->is_enabled($unit);
  return $unit->is_installable ? 'disabled' : 'static';
}

sub is_installable {
  my ($unit) = @_;
  return $unit->{origin} =~ /\A(?:image|folder)\z/ || scalar $unit->words(qw(WantedBy RequiredBy Alias Also));
}

1;
