# Interprets a wait status of wait(2) in systemd's terms.
package Systemctl::ExitStatus;

use v5.14;
use warnings;
use Exporter 'import';
use Systemctl::Kernel;

our @EXPORT_OK = qw(describe_exit name_failure);

# The section "Process Exit Codes" of systemd.exec(5), as runs of consecutive codes.
my %runs = (
  0   => [qw(SUCCESS FAILURE INVALIDARGUMENT NOTIMPLEMENTED NOPERMISSION NOTINSTALLED NOTCONFIGURED NOTRUNNING)],
  64  => [qw(USAGE DATAERR NOINPUT NOUSER NOHOST UNAVAILABLE SOFTWARE OSERR OSFILE CANTCREAT IOERR TEMPFAIL PROTOCOL NOPERM CONFIG)],
  200 => [qw(CHDIR NICE FDS EXEC MEMORY LIMITS OOM_ADJUST SIGNAL_MASK STDIN STDOUT CHROOT IOPRIO TIMERSLACK SECUREBITS SETSCHEDULER
    CPUAFFINITY GROUP USER CAPABILITIES CGROUP SETSID CONFIRM STDERR)],
  224 => [qw(PAM NETWORK NAMESPACE NO_NEW_PRIVILEGES SECCOMP SELINUX_CONTEXT PERSONALITY APPARMOR ADDRESS_FAMILIES RUNTIME_DIRECTORY)],
  235 => [qw(CHOWN SMACK_PROCESS_LABEL KEYRING STATE_DIRECTORY CACHE_DIRECTORY LOGS_DIRECTORY CONFIGURATION_DIRECTORY NUMA_POLICY
    CREDENTIALS BPF KSM)],
  255 => ['EXCEPTION'],
);
my %name_of;
@name_of{ $_ .. $_ + $#{ $runs{$_} } } = @{ $runs{$_} } for keys %runs;
my %code_of = reverse %name_of;

my $dumped_core = 128;

# Returns the wait status for a word of SuccessExitStatus= and its siblings, such as `75`, `TEMPFAIL` or `SIGKILL`, or undef.
sub parse {
  my ($word) = @_;
  my $code = $word =~ /\A\d+\z/ ? $word : $code_of{$word} // return Systemctl::Kernel::parse_signal($word) || undef;
  return $code <= 255 ? $code << 8 : undef;
}

# Whether one of these words stands for the wait status.
sub matches {
  my ($status, @words) = @_;
  return scalar grep { (parse($_) // -1) == ($status & ~$dumped_core) } @words;
}

# Returns the values of $EXIT_CODE and $EXIT_STATUS, such as (`exited`, 1) or (`killed`, `TERM`).
sub decode {
  my ($status) = @_;
  my $signal = $status & 127 or return (exited => $status >> 8);
  return ($status & $dumped_core ? 'dumped' : 'killed', Systemctl::Kernel::name_signal($signal));
}

# Returns the result of a service that fails with this wait status.
sub name_failure { +{ exited => 'exit-code', killed => 'signal', dumped => 'core-dump' }->{ (decode($_[0]))[0] } }

# Describes a wait status as `code=exited, status=1/FAILURE`.
sub describe_exit {
  my ($how, $value) = decode($_[0]);
  return "code=$how, status=" . ($how eq 'exited' ? "$value/" . ($name_of{$value} // 'n/a') : ($_[0] & 127) . "/$value");
}

1;
