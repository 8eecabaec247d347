# The beginning of every program in this folder. They exchange frames with Quorate over their input and output, both ways:
# a line "TYPE ID LENGTH", then that many bytes.
#
# Quorate passes a program to "perl -e" in a node. The nodes are Debian, where perl-base is essential, so only its modules can be
# used. Each module makes the start slower, hence no "use warnings".

use strict;

binmode STDIN;
binmode STDOUT;
$SIG{PIPE} = 'IGNORE';
$SIG{CHLD} = 'IGNORE';

# An interrupted system call (errno(3)). The module POSIX has this number too, but takes longer to load than all of relay.pl.
sub EINTR () { 4 }

# Writes all bytes. Returns false if the other end is closed.
sub write_all {
  my ($to, $bytes) = @_;
  my $at = 0;
  while ($at < length $bytes) {
    my $written = syswrite $to, $bytes, length($bytes) - $at, $at;
    if (defined $written) { $at += $written }
    elsif ($! != EINTR) { return 0 }
  }
  return 1;
}

# Sends a frame. Returns false if nobody reads it.
sub send_frame {
  return write_all(\*STDOUT, frame(@_));
}

sub frame {
  my ($type, $id, $bytes) = @_;
  return "$type $id " . length($bytes) . "\n$bytes";
}

# Removes the first frame from the input. Returns its type, id and bytes, or nothing if it is not complete.
sub next_frame {
  my ($input) = @_;
  return unless $$input =~ /\A([A-Z]) (\d+) (\d+)\n/;
  my ($type, $id, $start, $end) = ($1, $2, $+[0], $+[0] + $3);
  return if length $$input < $end;
  my $bytes = substr $$input, $start, $end - $start;
  substr($$input, 0, $end) = '';
  return ($type, $id, $bytes);
}

# F_GETFL, F_SETFL and O_NONBLOCK of fcntl(2).
sub set_blocking {
  my ($handle, $blocks) = @_;
  my $flags = fcntl $handle, 3, 0;
  fcntl $handle, 4, $blocks ? $flags & ~04000 : $flags | 04000;
}

# The numbers of system calls that Perl has no function for (syscalls(2)), by the machine in an ELF header: x86-64 and ARM.
my %system_calls = (
  62  => { close => 3,  dup3 => 292, exit_group => 231, fadvise => 221, fallocate => 285, listxattr => 194,
           ppoll => 271, renameat2 => 316, setsid => 112, statfs => 137, sync_file_range => 277 },
  183 => { close => 57, dup3 => 24,  exit_group => 94,  fadvise => 223, fallocate => 47,  listxattr => 11,
           ppoll => 73,  renameat2 => 276, setsid => 157, statfs => 43,  sync_file_range => 84 },
);
my $system_calls = do {
  my ($perl, $header);
  open($perl, '<', $^X) && sysread($perl, $header, 20) ? $system_calls{ unpack 'x18 S', $header } : undef;
};

sub knows_system_calls { defined $system_calls }

sub system_call {
  my $name = shift;
  return syscall $system_calls->{$name}, @_ if $system_calls;
  $! = 38;    # ENOSYS
  return -1;
}
