# Writes a copy into a node, as "cp -r" does (electron/engines/nodes/inbound-copy.ts). Everything is first written as a draft beside its place, and
# only put there when all has arrived. electron/cli/nodes/copy-target.ts has the same rules for the user's computer.
#
# Arguments: the target; the name that the copy gets if that is a folder, or "." for the folder itself; names in it that must not exist.
#
# Frames from Quorate: see electron/engines/nodes/copy-frames.ts.
# Frames to Quorate:
#   H  the first frame
#   W  the answer to W: "USER GROUP MODE FOLDER" for parts of the present file; empty if it must come as frames
#   X  it has failed, and only waits for the end of its input. An engine can lose the output of a program that leaves input unread.

use Cwd ();

$0 = 'quorate-copy';

my ($target, $root_name, @fresh_names) = @ARGV;

# Seconds. Docker 20.10 does not close the input if Quorate is killed while the program is starting.
my $patience = 60;
my $awaited = 'Quorate';

my $root;           # the path of the copy
my %folders;        # by their path in the copy: { path, draft }. Those that exist have no draft.
my %work_folders;   # by the folder that they are in
my @drafts;         # { draft, path, is_link, is_in_place }
my @closed_folders; # new ones that their owner may not write to in the end: [path, mode]
my $file;           # that is being written: { handle, path, draft, at, sent, is_stream, is_in_memory }
my ($journal, $journal_path);

sub fail { die "$_[0]: " . ($_[1] // $!) . "\n" }
sub folder_of { $_[0] =~ m{^(.+)/}s ? $1 : '/' }
sub new_name { sprintf '%s%d-%08x', $_[0], $$, rand 2**32 }

# The copy does not need the journal, so it goes on if that disk is full.
sub record {
  until ($journal && (stat $journal)[3]) {
    $journal_path = new_name("$disk_folder/$journal_name");
    sysopen($journal, $journal_path, O_WRONLY | O_CREAT | O_EXCL, 0600) or return undef $journal;
    # An agent may have removed it before it was locked.
    flock $journal, LOCK_EX;
  }
  write_all($journal, join '', map { "$_\0" } @_);
}

# Memory

sub is_in_memory {
  my ($path, $answer) = ("$_[0]", "\0" x 256);
  return system_call('statfs', $path, $answer) == 0 && unpack('l!', $answer) == 0x01021994;    # tmpfs
}

sub text_of {
  open(my $handle, '<', $_[0]) or return '';
  local $/;
  return <$handle> // '';
}

# A file in a tmpfs stays in the memory of the node, whose server would be killed for it.
sub need_memory {
  my ($path, $bytes) = @_;
  my $groups = -e '/sys/fs/cgroup/memory.max' ? '/sys/fs/cgroup' : '/sys/fs/cgroup/memory';
  my ($limit) = (text_of("$groups/memory.max") || text_of("$groups/memory.limit_in_bytes")) =~ /^(\d+)/;
  # The second version of control groups says "anon" for "rss".
  my %use = split ' ', text_of("$groups/memory.stat");
  my $used = ($use{anon} // $use{rss}) + $use{shmem};
  my ($available) = text_of('/proc/meminfo') =~ /^MemAvailable: +(\d+)/m;
  my @free = ($limit ? $limit - $used : (), $available ? $available << 10 : ());
  fail($path, 'This folder is kept in memory, and the node has too little of that') if grep { $_ < $bytes + 3 * $part_bytes } @free;
}

# Drafts

# Undefined, with the reason in $!, if that folder cannot be written to.
sub draft_in {
  my ($folder) = @_;
  if (!$work_folders{$folder}) {
    my $work = new_name("$folder/.quorate-cp-");
    record('W', $work, '');
    mkdir $work, 0700 or return;
    $work_folders{$folder} = $work;
  }
  return "$work_folders{$folder}/" . @drafts;
}

sub new_draft {
  my ($path, %traits) = @_;
  my $draft = draft_in(folder_of($path)) // fail($path);
  push @drafts, { draft => $draft, path => $path, %traits };
  return $draft;
}

sub draft_of_existing {
  my ($path) = @_;
  POSIX::access($path, POSIX::W_OK()) or fail($path);
  my $real = Cwd::abs_path($path) // fail($path);
  my $is_large_in_memory = (stat $real)[7] > $part_bytes && is_in_memory($real);
  my $beside = $is_large_in_memory ? undef : draft_in(folder_of($real));
  my $draft = $beside // draft_in($disk_folder) // fail($path);
  push @drafts, { draft => $draft, path => $real, is_in_place => !defined $beside };
  return $draft;
}

sub find_root {
  my ($type) = @_;
  if (-d $target) {
    my $folder = Cwd::abs_path($target) // fail($target);
    return $root_name eq '.' ? $folder : ($folder =~ s{/$}{}r) . "/$root_name";
  }
  fail($target, 'No such directory') if $target =~ m{/$} && $type ne 'D';
  my ($folder, $name) = $target =~ m{^(.*/)?([^/]+)/*$}s;
  opendir(my $unused, $folder //= '.') or $! == POSIX::EACCES() or fail($target);
  return ((Cwd::abs_path($folder) // fail($target)) =~ s{/$}{}r) . "/$name";
}

# The place of an entry, and its draft if it is in a new folder.
sub places_of {
  my ($type, $relative) = @_;
  return $root = find_root($type) if !defined $root && $relative eq '';
  my ($parent, $name) = $relative =~ m{\A(?:(.+)/)?([^/]+)\z}s;
  my $folder = $folders{ $parent // '' };
  fail($relative, 'Not a path in the copy') if !$folder || !defined $name || $name =~ /\A\.\.?\z/;
  return "$folder->{path}/$name", $folder->{draft} && "$folder->{draft}/$name";
}

sub exists_now {
  my ($path) = @_;
  return 1 if lstat $path;
  $! == POSIX::ENOENT() or fail($path);
  return 0;
}

# Entries

sub add_folder {
  my ($mode, $relative, $path, $draft) = @_;
  if (!$draft && exists_now($path)) { -d _ or fail($path, 'Cannot overwrite a file or a link with a folder') }
  else {
    mkdir $draft //= new_draft($path), $mode | 0700 or fail($path);
    unshift @closed_folders, [$path, (stat $draft)[2] & 07777 & ~(0700 & ~$mode)] if ~$mode & 0700;
  }
  $folders{$relative} = { path => $path, draft => $draft };
}

# A blocking call would not notice that Quorate is gone.
sub open_stream {
  my ($path) = @_;
  $awaited = "a reader of $path";
  alarm 60;
  my $handle;
  until (sysopen $handle, $path, O_WRONLY | O_NOCTTY | O_NONBLOCK) {
    $! == POSIX::ENXIO() && -p $path or fail($path);
    # Without events it only reports that the input is closed.
    my ($question, $time) = (pack('i s s', 0, 0, 0), pack('l! l!', 0, 50_000_000));
    my $closed = system_call('ppoll', $question, 1, $time, 0, 0);
    die "The copy was interrupted.\n" if $closed > 0;
    sleep 1 if $closed < 0;
  }
  fcntl $handle, F_SETFL, fcntl($handle, F_GETFL, 0) & ~O_NONBLOCK;
  return $handle;
}

sub add_file {
  my ($mode, $path, $draft) = @_;
  my $handle;
  if (!$draft && exists_now($path)) {
    stat $path or fail($path, $! == POSIX::ENOENT() ? 'Not writing through a dangling link' : undef);
    fail($path, 'Cannot overwrite a folder with a file') if -d _;
    if (!-f _) {
      $handle = open_stream($path);
      return $file = { handle => $handle, path => $path, is_stream => 1 };
    }
    ($draft, $mode) = (draft_of_existing($path), 0600);
  }
  $draft //= new_draft($path);
  sysopen($handle, $draft, O_WRONLY | O_CREAT | O_EXCL, $mode & 0777) or fail($path);
  $file = { handle => $handle, path => $path, draft => $draft, at => 0, sent => 0, is_in_memory => is_in_memory($draft) };
}

sub add_link {
  my ($text, $path, $draft) = @_;
  fail($path, 'Only a file can be replaced by a link') if !$draft && exists_now($path) && !-l _ && !-f _;
  symlink $text, $draft // new_draft($path, is_link => 1) or fail($path);
}

sub add_pipe {
  my ($mode, $path, $draft) = @_;
  if (!$draft && exists_now($path)) { -p _ or fail($path, 'Cannot overwrite it with a pipe') }
  else { POSIX::mkfifo($draft // new_draft($path), $mode & 0777) or fail($path) }
}

sub send_written {
  send_part($file->{handle}, $file->{sent}, $file->{at} - $file->{sent});
  $file->{sent} = $file->{at};
}

my $unchecked = 0;

sub add_bytes {
  my ($bytes) = @_;
  if ($file->{is_in_memory} && ($unchecked += length $bytes) > 1 << 20) {
    need_memory($file->{path}, $unchecked);
    $unchecked = 0;
  }
  write_all($file->{handle}, $bytes) or fail($file->{path});
  return if $file->{is_stream};
  $file->{at} += length $bytes;
  send_written() if $file->{at} - $file->{sent} >= $part_bytes;
}

sub add_hole {
  my ($length) = @_;
  if ($file->{is_stream}) {
    for (; $length > 0; $length -= 65536) { add_bytes("\0" x ($length < 65536 ? $length : 65536)) }
    return;
  }
  send_written();
  $file->{sent} = $file->{at} += $length;
  truncate($file->{handle}, $file->{at}) && sysseek($file->{handle}, $file->{at}, 0) or fail($file->{path});
}

# Parts that the engine writes

my $has_asked;
# By draft. ext4 would write such a file to the disk before it renames it over another, which doubles the time. That is not needed: its
# pages count for the engine, and outlast the node.
my %is_from_engine;

sub place_for_parts {
  return '' if $file->{is_stream} || $file->{is_in_memory};
  $has_asked = 1;
  my ($mode, $user, $group) = (stat $file->{handle})[2, 4, 5];
  my ($folder) = $file->{draft} =~ m{^(.*/\.quorate-cp-$$-[^/]+)}s;
  return $mode & 0400 ? "$user $group " . ($mode & 0777) . " $folder" : '';
}

sub add_part {
  my ($part, $length) = @_;
  return unlink $part if !$length;
  -s $part == $length or fail($file->{path}, 'The engine has not written all of it');
  my $is_alike = "@{[ (stat _)[2, 4, 5] ]}" eq "@{[ (stat $file->{handle})[2, 4, 5] ]}";
  if (!$file->{at} && $is_alike && sysopen(my $handle, $part, O_WRONLY)) {
    unlink $file->{draft};
    rename($part, $file->{draft}) && sysseek($handle, $length, 0) or fail($file->{path});
    $is_from_engine{ $file->{draft} } = 1;
    return @$file{qw(handle at sent)} = ($handle, $length, $length);
  }
  open(my $handle, '<', $part) or fail($file->{path});
  unlink $part;
  my $bytes;
  add_bytes($bytes) while sysread($handle, $bytes, 262144) // fail($file->{path});
}

# Input

my $input = '';

sub next_bytes {
  my ($most) = @_;
  return substr $input, 0, $most, '' if length $input;
  sysread(STDIN, my $bytes, $most) or die "The copy was interrupted.\n";
  return $bytes;
}

sub receive {
  while (1) {
    alarm $patience;
    sysread STDIN, $input, 4096, length $input or die "The copy was interrupted.\n" while index($input, "\n") < 0;
    $patience = 600;
    my ($type, $number, $length) = split ' ', substr $input, 0, 1 + index($input, "\n"), '';
    my $content = '';
    while ($length > 0) {
      my $bytes = next_bytes($length);
      $length -= length $bytes;
      if ($type eq 'B') { add_bytes($bytes) }
      else { $content .= $bytes }
    }
    add_hole($number) if $type eq 'Z';
    add_part($content, $number) if $type eq 'A';
    send_frame('W', 0, place_for_parts()) if $type eq 'W';
    next if $type =~ /[BZAW]/;
    send_written() if $file && !$file->{is_stream};
    ($file, $awaited) = (undef, 'Quorate');
    return await_disk() if $type eq 'E';
    my ($relative, $link) = split /\0/, $content, 2;
    my @places = places_of($type, $relative //= '');
    if ($type eq 'D') { add_folder($number, $relative, @places) }
    elsif ($type eq 'F') { add_file($number, @places) }
    elsif ($type eq 'L') { add_link($link, @places) }
    elsif ($type eq 'P') { add_pipe($number, @places) }
  }
}

# Putting the drafts in their places

sub has_attributes {
  my ($path, $names) = ("$_[0]", "\0" x 4096);
  my $length = system_call('listxattr', $path, $names, length $names);
  return $length > 0 && grep { $_ ne 'security.selinux' } split /\0/, substr $names, 0, $length;
}

# Whether the draft could be made to look like the file, so that it can take its name.
sub imitate {
  my ($draft, $path) = @_;
  my ($mode, $names, $user, $group) = (stat $path)[2 .. 5];
  return 0 if $names > 1 || has_attributes($path);
  # Root in a node may lack the right to change the mode of a file that it has given away. A new owner clears setuid.
  chmod $mode & 07777, $draft;
  chown $user, $group, $draft;
  chmod $mode & 07777, $draft;
  return "@{[ (stat $draft)[2, 4, 5] ]}" eq "$mode $user $group";
}

sub rename_over {
  my ($draft, $path) = map { "$_" } @_;
  # AT_FDCWD, RENAME_EXCHANGE
  return 1 if $is_from_engine{$draft} && system_call('renameat2', -100, $draft, -100, $path, 2) == 0;
  return rename $draft, $path;
}

sub place {
  my ($draft, $path, $is_link, $is_in_place) = @{ $_[0] }{qw(draft path is_link is_in_place)};
  my $is_file = exists_now($path) && -f _;
  fail($path, 'It has appeared during the copy') if -e _ && !$is_file && !($is_link && -l $path);
  if (!$is_file || $is_link) { return rename($draft, $path) || fail($path) }
  fail($path, 'It has appeared during the copy') if !-f $draft;
  # A file that is mounted by itself, like /etc/hosts, cannot be renamed over.
  return if !$is_in_place && imitate($draft, $path) && rename_over($draft, $path);
  need_memory($path, (stat $draft)[7] - (stat $path)[7]) if is_in_memory($path) && -s $draft > 1 << 20;
  write_in_place($draft, $path, sub { record('P', $draft, $path) });
}

sub place_all {
  exists_now("$root/$_") and die "$root/$_ exists by now. Nothing was copied.\n" for @fresh_names;
  place($_) for @drafts;
  chmod $_->[1], $_->[0] or fail($_->[0]) for @closed_folders;
}

# Returns the exit code. The work is done in a session of its own, since that of a cancelled command is killed after a second.
sub finish {
  my ($failure) = @_;
  my $child = fork;
  if ($child) {
    waitpid $child, 0;
    return $? & 127 ? 128 + ($? & 127) : $? >> 8;
  }
  POSIX::setsid();
  $failure = $@ if !$failure && !eval { place_all(); 1 };
  ($file, @parts) = ();
  remove_folders(values %work_folders);
  if ($failure && $has_asked) {
    # The engine may have been about to create a part.
    select undef, undef, undef, 0.5;
    remove_folders(values %work_folders);
  }
  unlink $journal_path if $journal;
  syswrite STDERR, $failure if $failure;
  POSIX::_exit($failure ? 1 : 0) if defined $child;
  return $failure ? 1 : 0;
}

$SIG{CHLD} = 'DEFAULT';
$SIG{XFSZ} = 'IGNORE';
umask(umask | 022);
# F_SETPIPE_SZ: fewer switches between the engine and this program.
fcntl STDIN, 1031, 1 << 20;
finish_killed_copies();

my @signals = qw(HUP INT TERM ALRM);
@SIG{@signals} = ('IGNORE') x @signals;
my $is_complete = eval {
  local @SIG{@signals} = (sub { die $_[0] eq 'ALRM' ? "The copy has waited too long for $awaited.\n" : "The copy was interrupted.\n" }) x @signals;
  send_frame('H', 0, '');
  receive();
  1;
};
my $code = finish($is_complete ? '' : $@);
if (!$is_complete && send_frame('X', 0, '')) {
  local $SIG{ALRM} = sub { exit $code };
  alarm 10;
  1 while sysread STDIN, $input, 65536;
}
exit $code;
