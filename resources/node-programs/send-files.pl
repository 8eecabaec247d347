# Sends a file or a folder out of a node (electron/engines/nodes/outbound-copy.ts). Arguments: its path, and optionally
# the word "sizes", which announces the size of each file. A link is followed at that path, but not inside
# a folder. electron/cli/nodes/copy-source.ts has the same rules for the user's computer.
#
# Frames to Quorate: see electron/engines/nodes/copy-frames.ts. The program ends with its input, also after the last frame: an engine can lose
# the output that is still on its way when a program ends.

use Fcntl;

$0 = 'quorate-copy';

# Numbers of errno(3) and lseek(2).
sub ENOENT () { 2 }
sub ENXIO () { 6 }
sub EAGAIN () { 11 }
sub SEEK_DATA () { 3 }
sub SEEK_HOLE () { 4 }

sub fail {
  syswrite STDERR, "$_[0]: " . ($_[1] // $!) . "\n";
  exit 1;
}

# A blocking write would not notice that Quorate is gone: the engine keeps the output open.
sub send_bytes {
  my $at = 0;
  while ($at < length $_[0]) {
    my ($readable, $writable) = ("\1", "\2");
    my $ready = select $readable, $writable, undef, 600;
    next if $ready < 0;
    exit 1 if !$ready || vec $readable, 0, 1;
    my $written = syswrite STDOUT, $_[0], length($_[0]) - $at, $at;
    exit 1 if !defined $written && $! != EAGAIN && $! != EINTR;
    $at += $written;
  }
}

sub put {
  my ($type, $number, $text) = @_;
  send_bytes("$type $number " . length($text // '') . "\n$text");
}

# Sends the file from $at up to $end or its own end, and returns where that is.
sub send_range {
  my ($file, $path, $at, $end) = @_;
  while ($at < $end) {
    my $length = sysread($file, my $bytes, $end - $at < 262144 ? $end - $at : 262144) // fail($path);
    last if !$length;
    send_bytes("B 0 $length\n");
    send_bytes($bytes);
    $at += $length;
  }
  return $at;
}

sub send_sparse {
  my ($file, $path, $size) = @_;
  for (my $at = 0; $at < $size;) {
    my $data = sysseek($file, $at, SEEK_DATA) // ($! == ENXIO ? $size : $at);
    $data = $size if $data > $size;
    put('Z', $data - $at) if $data > $at;
    my $hole = sysseek($file, $data, SEEK_HOLE) // $size;
    $hole = $size if $hole > $size;
    sysseek $file, $data, 0;
    $at = send_range($file, $path, 0 + $data, $hole);
    last if $at < $hole;
  }
}

# A file that grows, like a log, is sent as long as it was. Files in /proc have the size 0, and those in /sys one that is too large.
sub send_file {
  my ($file, $path, $relative) = @_;
  my ($mode, $size, $time, $blocks) = (stat $file)[2, 7, 9, 12];
  put('T', $size) if $ARGV[1];
  put('F', $mode & 0777, $relative);
  if ($blocks * 512 < $size && $size > 65536) { send_sparse($file, $path, $size) }
  else { send_range($file, $path, 0, $size || 9**9**9) }
  my ($size_now, $time_now) = (stat $file)[7, 9];
  fail($path, 'It became shorter while it was read') if $size_now < $size;
  put('N', 0, "$path changed while it was read.") if $size_now != $size || $time_now != $time;
}

sub send_entry {
  my ($path, $relative) = @_;
  my $is_root = $relative eq '';
  my $missing = sub { $! == ENOENT && !$is_root ? put('N', 0, "$path was removed before it was read.") : fail($path) };
  my $mode = ($is_root ? stat $path : lstat $path)[2] // return $missing->();
  if (-f _) {
    sysopen(my $file, $path, O_RDONLY | O_NONBLOCK) or return $missing->();
    return send_file($file, $path, $relative);
  }
  if (-d _) {
    opendir(my $folder, $path) or return $missing->();
    my @names = sort grep { $_ ne '.' && $_ ne '..' } readdir $folder;
    closedir $folder;
    put('D', $mode & 01777, $relative);
    send_entry(($path =~ s{/$}{}r) . "/$_", $is_root ? $_ : "$relative/$_") for @names;
    return;
  }
  fail($path, 'Neither a file nor a folder') if $is_root;
  return put('L', 0, "$relative\0" . (readlink($path) // return $missing->())) if -l _;
  return put('P', $mode & 0777, $relative) if -p _;
  return put('N', 0, "$path is a socket, and was left out.") if -S _;
  put('S', 0, "$path is a device.");
}

finish_killed_copies();
# F_SETPIPE_SZ: fewer switches between this program and the engine.
fcntl STDOUT, 1031, 1 << 20;
fcntl STDOUT, F_SETFL, fcntl(STDOUT, F_GETFL, 0) | O_NONBLOCK;
send_entry($ARGV[0], '');
put('E', 0);
alarm 600;
sysread STDIN, my $ignored, 1;
