# What the agent and the programs of a copy share. A copy writes drafts, and lists their folders in a journal that it keeps locked. If it is
# killed, e.g. with its node, the next of these programs finds that journal and clears up, before it does anything else.
#
# A journal has fields that each end with a null byte, three for each record:
#   W FOLDER ""        a folder of drafts, to be removed
#   P DRAFT TARGET     the draft is being written over the target. It is removed when that is done

use Fcntl qw(:DEFAULT :flock);
use POSIX ();

# Unlike /tmp, it is never kept in memory.
my $disk_folder = '/var/tmp';
my $journal_name = '.quorate-journal-';

# Pages that wait for the disk count against the memory of the node, and would push out those of its server. So each part of a file is
# sent to the disk at once, and dropped from the cache a few parts later.
my $part_bytes = 8 << 20;
my @parts;    # on their way to the disk: [file, start, length]
my $bytes_of_parts = 0;

sub send_part {
  my ($file, $start, $length) = @_;
  return if !$length;
  system_call('sync_file_range', fileno $file, 0 + $start, 0 + $length, 2);    # WRITE
  push @parts, [$file, $start, $length];
  $bytes_of_parts += $length;
  await_part() while @parts > 256 || $bytes_of_parts > 3 * $part_bytes;
}

sub await_part {
  my ($file, $start, $length) = @{ shift @parts };
  $bytes_of_parts -= $length;
  my $result = system_call('sync_file_range', fileno $file, 0 + $start, 0 + $length, 7);    # WAIT_BEFORE, WRITE, WAIT_AFTER
  die "The disk did not take the copy: $!\n" if $result < 0 && ($! == POSIX::EIO() || $! == POSIX::ENOSPC());
  system_call('fadvise', fileno $file, 0 + $start, 0 + $length, 4);    # DONTNEED
}

sub await_disk { await_part() while @parts }

# Writes a draft over a file that has to stay the same file. Calls $before when there is room for it.
sub write_in_place {
  my ($draft, $target, $before) = @_;
  chmod 0600, $draft;
  open(my $from, '<', $draft) or die "$target: $!\n";
  sysopen(my $to, $target, O_WRONLY | O_NOFOLLOW | O_NONBLOCK) or die "$target: $!\n";
  my ($size, $old_size) = ((stat $from)[7], (stat $to)[7]);
  # 1 is KEEP_SIZE.
  if (system_call('fallocate', fileno $to, 1, 0, 0 + $size) < 0 && ($! == POSIX::ENOSPC() || $! == POSIX::EDQUOT())) {
    my $reason = "$!";
    truncate $to, $old_size;
    die "$target: $reason\n";
  }
  $before->();
  my ($at, $sent) = (0, 0);
  while ($at < $size) {
    my $bytes;
    sysread($from, $bytes, 1 << 20) && write_all($to, $bytes) or die "$target could not be written completely: $!\n";
    $at += length $bytes;
    next if $at - $sent < $part_bytes && $at < $size;
    system_call('fadvise', fileno $from, 0, 0 + $at, 4);
    send_part($to, $sent, $at - $sent);
    $sent = $at;
  }
  # Files in /sys have a size that is not that of their text.
  (stat $to)[7] <= $size or truncate $to, $size or die "$target could not be shortened: $!\n";
  await_disk();
  unlink $draft;
}

sub remove_folders {
  system 'rm', '-rf', '--', splice @_, 0, 100 while @_;
}

sub finish_journal {
  my ($path) = @_;
  sysopen(my $journal, $path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK) or return;
  return if (stat $journal)[4] != $> || !flock $journal, LOCK_EX | LOCK_NB;
  my $text = do { local $/; <$journal> };
  my @folders;
  while ($text =~ /\G([WP])\0([^\0]+)\0([^\0]*)\0/g) {
    my ($type, $draft, $target) = ($1, $2, $3);
    if ($type eq 'W') { push @folders, $draft }
    elsif (-f $draft) { eval { write_in_place($draft, $target, sub { }); 1 } or warn $@ }
  }
  remove_folders(@folders);
  unlink $path;
}

# Clears up after copies that were killed, each as the user who made it.
sub finish_killed_copies {
  opendir(my $folder, $disk_folder) or return;
  for my $name (grep { index($_, $journal_name) == 0 } readdir $folder) {
    my ($user, $group) = (lstat "$disk_folder/$name")[4, 5];
    next if !defined $user;
    local $SIG{CHLD} = 'DEFAULT';
    my $child = fork // next;
    if (!$child) {
      if ($user != $>) {
        $) = "$group $group";
        POSIX::setgid($group);
        POSIX::setuid($user);
      }
      finish_journal("$disk_folder/$name") if $> == $user;
      POSIX::_exit(0);
    }
    waitpid $child, 0;
  }
}
