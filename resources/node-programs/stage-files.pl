# Copies a node's disk and volumes into a staging container (electron/engines/docker/staging-container.ts), in passes.
# Each pass copies only what has changed since the one before, so the pass for which the node is paused is short.
#
# The staging container runs the node's image, and shares the node's process namespace. It therefore sees the node's
# disk as /proc/1/root, and only has to apply the node's own changes to its disk.
#
# Arguments: the time at which the node was created, in seconds; the number of volumes, which are mounted as
# /dev/volumes/N/source and /dev/volumes/N/target; and the mount points that the engine has given the node.
# Input: one line for each pass, which is `running` or `paused`. The program ends with its input.
# Output: one line for each pass, with the number of paths that changed or failed while they were copied.

use strict;
use warnings;
use Errno qw(ENOENT ENOTDIR);
use Fcntl qw(:mode O_RDONLY O_NOFOLLOW O_NONBLOCK);
use IO::Handle;

$0 = 'quorate-snapshot';
STDOUT->autoflush(1);

my ($node_created_at, $volume_count, @engine_mounts) = @ARGV;

# The fields of lstat.
use constant { INODE => 1, MODE => 2, UID => 4, GID => 5, SIZE => 7, MTIME => 9, CTIME => 10 };

# Perl reads times in whole seconds. A file that changed this recently could change again without a new ctime.
use constant RACY_SECONDS => 2;

my @tar_options = qw(--numeric-owner --acls --xattrs --xattrs-include=*);

# Returns a text that changes whenever the file does, since the kernel sets ctime on every change.
sub signature { return join ' ', @{ $_[0] }[INODE, MODE, UID, GID, SIZE, MTIME, CTIME] }

# Returns the fields of lstat, or undef if the path does not exist.
sub status {
  my ($path) = @_;
  my @fields = lstat $path;
  return \@fields if @fields;
  return undef if $! == ENOENT || $! == ENOTDIR;
  die "Cannot read $path: $!\n";
}

# Returns the status of a path in the source and in the target of a tree. The path of the tree's root is empty.
sub read_both {
  my ($tree, $path) = @_;
  return map { status($_ . ($path || '/')) } @$tree{qw(source target)};
}

sub list_names {
  my ($path) = @_;
  if (opendir my $folder, $path) { return grep { $_ ne '.' && $_ ne '..' } readdir $folder }
  return () if $! == ENOENT || $! == ENOTDIR;
  die "Cannot list $path: $!\n";
}

sub remove_tree {
  my ($path) = @_;
  my $status = status($path) // return;
  my $is_folder = S_ISDIR($status->[MODE]);
  if ($is_folder) { remove_tree("$path/$_") for list_names($path) }
  ($is_folder ? rmdir $path : unlink $path) or die "Cannot remove $path: $!\n";
}

# Returns the node's mount points, which are not part of its disk. Dies if its disk cannot be copied from outside.
sub read_mount_points {
  open my $file, '<', '/proc/1/mountinfo' or die "Cannot read the node's mounts: $!\n";
  my %types;
  # proc_pid_mountinfo(5), e.g. `36 35 0:40 / /run rw,nosuid - tmpfs tmpfs rw`.
  while (my $line = <$file>) {
    my ($path, $type) = $line =~ /^(?:\S+ ){4}(\S+) .*? - (\S+)/ or next;
    $types{ $path =~ s/\\([0-7]{3})/chr oct $1/ger } = $type;
  }
  my $root_type = delete $types{'/'} // 'unknown';
  die "Its disk has the file system $root_type, not overlay.\n" if $root_type ne 'overlay';
  for my $path (sort keys %types) {
    next if grep { $path eq $_ || index($path, "$_/") == 0 } @engine_mounts;
    die "A mount on $path hides a part of its disk.\n";
  }
  return { map { $_ => 1 } keys %types };
}

# Whether a path of the disk is still that of the image. For a folder, this also holds for everything in it: overlayfs
# copies up all parent folders of a file that changes, which gives them a new ctime.
sub is_from_image {
  my ($source, $target) = @_;
  return $source->[CTIME] < $node_created_at && defined $target && signature($source) eq signature($target);
}

# Compares one path of a tree, and everything below it. Removes from the target what the source no longer has, and adds
# the other paths that may have changed to `$found`, as [path, status], with each folder before its contents.
sub compare {
  my ($tree, $path, $found) = @_;
  # Docker 28 has a temporary folder in the node's root for a moment whenever somebody reads a file through the engine.
  return if $tree->{mount_points}{$path} || ($tree->{is_disk} && $path =~ m{^/\.pivot_root\d+$});
  my ($source, $target) = read_both($tree, $path);
  # A socket is useless without the process that listens on it, and tar cannot store one.
  $source = undef if defined $source && S_ISSOCK($source->[MODE]);
  if (defined $target && (!defined $source || S_IFMT($source->[MODE]) != S_IFMT($target->[MODE]))) {
    remove_tree("$tree->{target}$path");
    $target = undef;
  }
  return if !defined $source || ($tree->{is_disk} && $path ne '' && is_from_image($source, $target));
  delete $tree->{copied}{$path} if !defined $target;
  push @$found, [$path, $source];
  return if !S_ISDIR($source->[MODE]);
  my %names = map { $_ => 1 } list_names("$tree->{source}$path/"), list_names("$tree->{target}$path/");
  compare($tree, "$path/$_", $found) for sort keys %names;
}

# Selects what has to be copied: changed files, all other hard links to them, and the folders, whose times change when
# something is copied into them.
sub select_outdated {
  my ($tree, $found) = @_;
  my %outdated_inodes;
  for (@$found) {
    my ($path, $status) = @$_;
    $outdated_inodes{ $status->[INODE] } = 1 if ($tree->{copied}{$path} // '') ne signature($status);
  }
  return grep { S_ISDIR($_->[1][MODE]) || $outdated_inodes{ $_->[1][INODE] } } @$found;
}

# Writes a file's dirty pages to disk. A write through a shared memory mapping only sets the file's ctime if the page is
# clean, so without this, the next pass could miss such a write. Returns whether it worked.
sub flush {
  my ($path) = @_;
  sysopen my $file, $path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK or return 0;
  return $file->sync;
}

# Copies these paths of a tree, without the contents of folders. Returns whether tar succeeded.
sub copy_paths {
  my ($tree, $is_node_running, @paths) = @_;
  pipe my $archive_reader, my $archive_writer or die "Cannot create a pipe: $!\n";
  my $extractor = fork // die "Cannot start tar: $!\n";
  if ($extractor == 0) {
    open STDIN, '<&', $archive_reader or die "Cannot redirect the input of tar: $!\n";
    exec 'tar', '--extract', '--file=-', "--directory=$tree->{target}/", '--blocking-factor=128', @tar_options
      or die "Cannot start tar: $!\n";
  }
  close $archive_reader;
  my $creator = open(my $list, '|-') // die "Cannot start tar: $!\n";
  if ($creator == 0) {
    open STDOUT, '>&', $archive_writer or die "Cannot redirect the output of tar: $!\n";
    exec 'tar', '--create', '--file=-', "--directory=$tree->{source}/", '--blocking-factor=128', @tar_options,
      qw(--format=posix --sparse --warning=no-file-changed --no-recursion --null --files-from=-)
      or die "Cannot start tar: $!\n";
  }
  close $archive_writer;
  local $SIG{PIPE} = 'IGNORE';
  print {$list} ".$_\0" for @paths;
  # A running node can change or remove a file while tar reads it, which `is_copied` notices for each file.
  my $is_read = close($list) || $is_node_running;
  waitpid $extractor, 0;
  return $is_read && $? == 0;
}

# Whether a path is unchanged in the source, and looks the same in the target.
sub is_copied {
  my ($tree, $path, $before) = @_;
  my ($source, $target) = read_both($tree, $path);
  return 0 if !defined $source || !defined $target;
  # The times of folders are not compared, because Docker 28 changes those of / and /etc even in a paused node.
  my $is_folder = S_ISDIR($source->[MODE]);
  return 0 if !$is_folder && signature($source) ne signature($before);
  my @compared = (MODE, UID, GID, $is_folder ? () : MTIME, S_ISREG($source->[MODE]) ? SIZE : ());
  return "@$source[@compared]" eq "@$target[@compared]";
}

# Names a path that was not copied, on stderr. Returns false.
sub report_difference {
  my ($path) = @_;
  print STDERR 'The copy of ', $path || '/', " differs.\n";
  return 0;
}

# Makes one pass over a tree, and returns the number of paths that it could not copy.
sub synchronize {
  my ($tree, $is_node_running) = @_;
  my $settled_before = time - RACY_SECONDS;
  compare($tree, '', \my @found);
  my @outdated = select_outdated($tree, \@found);
  my %is_trusted;
  for ($is_node_running ? @outdated : ()) {
    my ($path, $status) = @$_;
    next if S_ISDIR($status->[MODE]) || $status->[CTIME] >= $settled_before;
    $is_trusted{$path} = !S_ISREG($status->[MODE]) || flush("$tree->{source}$path");
  }
  delete $tree->{copied}{ $_->[0] } for @outdated;
  return scalar @outdated if !copy_paths($tree, $is_node_running, map { $_->[0] } @outdated);
  my @copied = grep { is_copied($tree, @$_) or report_difference($_->[0]) } @outdated;
  $tree->{copied}{ $_->[0] } = signature($_->[1]) for grep { $is_trusted{ $_->[0] } } @copied;
  return @outdated - @copied;
}

# `copied` has the signature that each file had when it was copied, if any later change is sure to alter that signature.
my $disk = { source => '/proc/1/root', target => '', is_disk => 1, copied => {} };
my @volumes =
  map { { source => "/dev/volumes/$_/source", target => "/dev/volumes/$_/target", mount_points => {}, copied => {} } }
  0 .. $volume_count - 1;

while (my $line = <STDIN>) {
  $disk->{mount_points} = read_mount_points();
  my $uncopied_count = 0;
  $uncopied_count += synchronize($_, $line eq "running\n") for $disk, @volumes;
  print "$uncopied_count\n";
}
