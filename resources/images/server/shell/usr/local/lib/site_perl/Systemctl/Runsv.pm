# Talks to the runsv(8) of one service folder, through the files of runit 2.1 and 2.2.
package Systemctl::Runsv;

use v5.14;
use warnings;
use Systemctl::Clock qw(wait_until);
use Systemctl::Files qw(rooted was_denied read_file);
use Systemctl::Processes qw(list_processes read_command_line start_time);

# O_WRONLY | O_NONBLOCK, which fails if nobody reads the pipe. Loading Fcntl would add a tenth to each command.
my $write_if_read = 04001;

sub is_supervised { sysopen my $fifo, "$_[0]/supervise/ok", $write_if_read }

# Returns { is_running, is_wanted, is_stopping, pid, since }, or undef if the folder has never been supervised.
sub read_status {
  my ($folder) = @_;
  my $status = read_file("$folder/supervise/status");
  return was_denied() ? infer_status($folder) : undef if !defined $status;
  my ($label, $nanoseconds, $pid, $want, $got_term, $state) = unpack 'Q> N V x a C C', $status;
  return {
    is_running => $state == 1,
    is_wanted  => $want eq 'u',
    # A script in control/t replaces the signal, and then runsv does not note it.
    is_stopping => $got_term || $want eq 'd' && ($state == 2 || $state == 1 && -x "$folder/control/t"),
    pid         => $state == 1 ? $pid : 0,
    since       => $label - 4611686018427387914 + $nanoseconds / 1e9,
  };
}

# Only root may read runsv's files. Other users can still see whether it has a child besides the logger.
sub infer_status {
  my $name      = $_[0] =~ s{.*/}{}r;
  my @processes = list_processes();
  my ($runsv)   = grep { $_->{name} eq 'runsv' && ((read_command_line($_))[1] // '') =~ m{(?:\A|/)\Q$name\E\z} } @processes;
  my ($child)   = grep { $runsv && $_->{parent} == $runsv->{pid} && $_->{name} ne 'svlogd' } @processes;
  return $child && { is_running => 1, is_wanted => 1, pid => $child->{pid}, since => start_time($child) };
}

# Sends a command, and returns whether runsv is there to read it. sv(8) would leave out one that it takes for done, although runsv
# reads none in the second after a crash.
sub send_command {
  my ($folder, $letter) = @_;
  local $SIG{PIPE} = 'IGNORE';
  sysopen my $control, "$folder/supervise/control", $write_if_read or return 0;
  return syswrite $control, $letter;
}

# Waits until a folder of /etc/service is supervised. The first program of the image `node` looks for new ones when it gets USR1.
sub await_supervisor {
  my ($folder) = @_;
  my $has_asked;
  return if wait_until(20, sub {
    return 1 if is_supervised($folder);
    die "Access denied\n" if was_denied();
    my ($pid) = (read_file(rooted('/run/node-init.pid')) // '') =~ /\A(\d+)\n/;
    $has_asked ||= $pid && kill USR1 => $pid;
    return 0;
  });
  die "Nothing supervises $folder. The image must keep the CMD of its parent.\n";
}

1;
