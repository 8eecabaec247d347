# Records the baseline of a node's files, and compares the node with it (electron/core/evidence/changes/).
#
#   record STORE ROOT…   ROOT is `config:PATH` or `data:PATH`. Replaces the baseline in the folder STORE.
#   complete STORE ROOT… The same, unless there is a baseline already.
#   compare STORE        Prints one line for each path that differs. Exits with 3 if there is no baseline, and with 4 if
#                        it is damaged. It writes no file, so it works on a full disk.
#
# A line has these fields, separated by tabs and percent-encoded: the path; `config` or `data`; the old type, mode, owner
# and detail; the same four as they are now; the two times of `get_times`; and the file's lines, each after `-`, `+` or
# a space. The type is empty on the side where the path does not exist. The detail is the target of a link, or the size
# of a file whose lines cannot be compared. Nothing is masked here. A folder that cannot be listed gets a line with
# its path and `unreadable`.
#
# STORE/files is a sequence of strings, each after its length as 32 bits: the format's name, the roots, the time in
# seconds, and then the fields of each entry. The roots are stored so that a later version compares the same folders.

# Each `quorate inspect` runs this in every node. The modules `warnings`, `constant` and `Errno` would add a fifth.
use strict;
use Fcntl qw(:mode O_RDONLY O_NOFOLLOW O_NONBLOCK);

$0 = 'quorate-baseline';

sub ENOENT ()               { 2 }
sub EACCES ()               { 13 }
sub NO_BASELINE ()          { 3 }
sub DAMAGED_BASELINE ()     { 4 }
sub MAX_FILE_BYTES ()       { 128 << 10 }
sub MAX_STORED_BYTES ()     { 8 << 20 }
sub MAX_DIFF_BYTES ()       { 2 << 20 }
sub MAX_DIFFS ()            { 50 }
sub MAX_ENTRIES_PER_ROOT () { 5000 }
sub MAX_DATA_DEPTH ()       { 3 }
sub MAX_SETTINGS_DEPTH ()   { 2 }

my $format = 'quorate-baseline-1';
# `state` is `listed` for a folder whose entries are known, `read` for a file whose content is, or `unreadable`.
my @fields = qw(path zone type mode uid gid owner size mtime ctime state content);

# The state of supervisors, caches, locks, the backups of editors and tools, and tables that only packages change.
my $ignored = qr{
    /(?:supervise|lost\+found|ld\.so\.cache|mtab|\.git)$
  | (?:[-~]|\.(?:sw[a-p]|bak|backup|old|orig|tmp|lock|~lock~|pid|log|dpkg-\w+))$
  | ^/etc/(?:ssl/certs/(?:[0-9a-f]{8}\.\d|ca-certificates\.crt)|alternatives|rc\w\.d|fonts|terminfo)$
}x;
# The files in a data folder that are configuration.
my $settings = qr/\.(?:conf|cnf|cfg|ini|ya?ml|toml|properties|env|acl|signal|crt|key|pem)$/;

my ($verb, $store, @given_roots) = @ARGV;
my (%user_names, %group_names);

sub get_type {
  my ($mode) = @_;
  return S_ISDIR($mode) ? 'folder' : S_ISREG($mode) ? 'file' : S_ISLNK($mode) ? 'link' : 'special file';
}

# Runs a function that returns undef on failure. If root is denied, as it is in a node without CAP_DAC_OVERRIDE, runs it
# again as this user. That only has an effect if the recipe lets root become other users.
sub retry_as {
  my ($uid, $function) = @_;
  my $result = $function->();
  return $result if defined $result || $! != EACCES || $> != 0;
  my $error;
  {
    local $> = $uid;
    $result = $function->();
    $error  = $! + 0;
  }
  # Changing the user back overwrites the reason for a failure.
  $! = $error;
  return $result;
}

sub get_parent { return $_[0] =~ s{/[^/]*$}{}r }

# Returns the owner of a path, or of the nearest folder above it that root can see.
sub find_owner {
  my ($path) = @_;
  $path = get_parent($path) until $path eq '' || -e $path;
  return (stat($path || '/'))[4];
}

sub read_file {
  my ($path) = @_;
  sysopen my $file, $path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK or return undef;
  local $/;
  return scalar(<$file>) // '';
}

# Returns the fields of lstat by name for the entries of a folder, or undef if it cannot be read.
sub list_folder {
  my ($path) = @_;
  opendir my $folder, $path or return undef;
  my %status_by_name;
  while (defined(my $name = readdir $folder)) {
    next if $name eq '.' || $name eq '..' || "$path/$name" =~ $ignored;
    my @status = lstat "$path/$name";
    return undef if !@status && $! == EACCES;
    $status_by_name{$name} = \@status if @status;
    last if keys %status_by_name > MAX_ENTRIES_PER_ROOT;
  }
  return \%status_by_name;
}

sub create_entry {
  my ($path, $zone, $depth, $status) = @_;
  my ($device, undef, $mode, undef, $uid, $gid, undef, $size, undef, $mtime, $ctime) = @$status;
  my $type = get_type($mode);
  my $is_setting = $type ne 'folder' && $depth <= MAX_SETTINGS_DEPTH && $path =~ $settings;
  my $owner = ($user_names{$uid} //= getpwuid($uid) // $uid) . ':' . ($group_names{$gid} //= getgrgid($gid) // $gid);
  my %entry = (path => $path, zone => $is_setting ? 'config' : $zone, type => $type, depth => $depth, state => '');
  @entry{qw(mode uid gid owner size mtime ctime device)} =
    (sprintf('%04o', S_IMODE($mode)), $uid, $gid, $owner, $size, $mtime, $ctime, $device);
  $entry{content} = $type eq 'link' ? retry_as($uid, sub { readlink $path }) // '' : '';
  return \%entry;
}

# Returns the entries below these roots by path, without the contents of files. It goes breadth first, so that a limit
# leaves out the deepest ones. Only a root may be a link that is followed, and mounts below it are not entered. It leaves
# out the entries for whose path and status `$omits` returns true.
sub walk {
  my ($omits, @roots) = @_;
  my %entries;
  my %is_root = map { /:(.*)/s ? ($1 => 1) : () } @roots;
  for (@roots) {
    my ($zone, $root) = split /:/, $_, 2;
    my @status = @{ retry_as(find_owner($root), sub { my @found = stat $root; @found ? \@found : undef }) // [] };
    if (!@status) {
      $entries{$root} = { path => $root, zone => $zone, state => 'unreadable', type => '' } if $! == EACCES;
      next;
    }
    my @queue = ($entries{$root} = create_entry($root, $zone, 0, \@status));
    $entries{$root}{type} = 'special file' if -l $root && !-d $root;
    my $room = MAX_ENTRIES_PER_ROOT;
    while (my $entry = shift @queue) {
      my ($path, $depth) = @$entry{qw(path depth)};
      next if $entry->{type} ne 'folder' || $entry->{device} != $status[0] || ($zone eq 'data' && $depth >= MAX_DATA_DEPTH);
      my $children = retry_as($entry->{uid}, sub { list_folder($path) });
      $entry->{state} = 'unreadable' if !$children && $! != ENOENT;
      next if !$children || keys %$children > $room;
      $room -= keys %$children;
      $entry->{state} = 'listed';
      $entry->{is_empty} = !%$children;
      for my $name (sort grep { !$is_root{"$path/$_"} && !$omits->("$path/$_", $children->{$_}) } keys %$children) {
        push @queue, $entries{"$path/$name"} = create_entry("$path/$name", $zone, $depth + 1, $children->{$name});
      }
    }
  }
  return \%entries;
}

# Reads the content of a configuration file into its entry, unless it is too large.
sub load_content {
  my ($entry) = @_;
  return if $entry->{zone} ne 'config' || $entry->{type} ne 'file' || $entry->{size} > MAX_FILE_BYTES;
  my $content = retry_as($entry->{uid}, sub { read_file($entry->{path}) });
  @$entry{qw(state content)} = defined $content ? ('read', $content) : ('unreadable', '');
}

sub write_atomically {
  my ($path, $content) = @_;
  open my $file, '>', "$path.new" or die "Cannot create $path.new: $!\n";
  print {$file} $content and close $file or die "Cannot write $path.new: $!\n";
  rename "$path.new", $path or die "Cannot create $path: $!\n";
}

sub record {
  my $now_ms = qx(date +%s%3N);
  my $entries = walk(sub { 0 }, @given_roots);
  my @strings = ($format, join("\0", @given_roots), int($now_ms / 1000));
  my $room = MAX_STORED_BYTES;
  for my $entry (map { $entries->{$_} } sort keys %$entries) {
    load_content($entry) if $room > 0;
    $room -= length($entry->{content} // '');
    push @strings, map { $_ // '' } @$entry{@fields};
  }
  mkdir $store =~ s{/[^/]+$}{}r, 0755;
  # The baseline has copies of keys and passwords.
  umask 0077;
  mkdir $store;
  chmod 0700, $store or die "Cannot protect $store: $!\n";
  write_atomically("$store/files", pack '(N/a)*', @strings, $format);
  write_atomically("$store/time", $now_ms);
}

# Returns the roots, the time and the fields of the baseline, with the index at which each path's fields begin. Exits if
# there is no usable one.
sub read_baseline {
  exit NO_BASELINE if !-e "$store/time";
  my ($name, $roots, $time, @strings) = eval { unpack '(N/a)*', read_file("$store/files") // '' };
  my $end = pop @strings;
  exit DAMAGED_BASELINE if !defined $end || $name ne $format || $end ne $format || @strings % @fields;
  my %index_by_path = map { $strings[$_ * @fields] => $_ * @fields } 0 .. @strings / @fields - 1;
  return { roots => [split /\0/, $roots], time => $time, values => \@strings, index_by_path => \%index_by_path };
}

sub get_recorded_entry {
  my ($baseline, $index) = @_;
  my %entry;
  @entry{@fields} = @{ $baseline->{values} }[$index .. $index + $#fields];
  return \%entry;
}

# Returns all lines of two texts, each after `-`, `+` or a space. diff(1) reads both from pipes.
sub diff_texts {
  my @texts = @_;
  # Keeps the pipes open in diff.
  local $^F = 1000;
  my @pipes = map {
    my $text = $_;
    my $writer = open(my $pipe, '-|') // die "Cannot start diff: $!\n";
    if ($writer == 0) { print $text; exit }
    $pipe;
  } @texts;
  my @formats = ("--old-line-format=-%l\n", "--new-line-format=+%l\n", "--unchanged-line-format= %l\n");
  open my $diff, '-|', 'diff', '--text', @formats, map { '/dev/fd/' . fileno $_ } @pipes or die "Cannot start diff: $!\n";
  my $lines = do { local $/; <$diff> };
  close $diff;
  die "diff has failed.\n" if $? != 0 && $? != 1 << 8;
  return $lines // '';
}

# Whether a file is missing or has lines to show. Text may have a few bytes that are not UTF-8, unlike a random key.
sub is_text {
  my ($entry) = @_;
  return 1 if !$entry;
  my $content = $entry->{content};
  return 0 if $entry->{state} ne 'read' || $content =~ /[\x00-\x08\x0e-\x1a\x1c-\x1f]/;
  return utf8::decode($content) || ($content =~ tr/\x80-\xff//) * 8 < length $content;
}

# Whether a configuration file has another content. Files that cannot be read are compared by their size and mtime.
sub has_other_content {
  my ($old, $new) = @_;
  my $looks_same = $old->{size} == $new->{size} && $old->{mtime} == $new->{mtime};
  load_content($new);
  return $old->{state} eq 'read' && $new->{state} eq 'read' ? $old->{content} ne $new->{content} : !$looks_same;
}

sub print_line {
  print join("\t", map { ($_ // '') =~ s/([^ -\$&-~])/sprintf '%%%02X', ord $1/ger } @_), "\n";
}

# Whether a file or link is certainly as it was, like nearly all. Times have whole seconds, so a file from the
# baseline's own second could have changed without a new ctime.
sub is_untouched {
  my ($baseline, $path, $status) = @_;
  my $index = $baseline->{index_by_path}{$path} // return 0;
  my ($zone, $type, $mode, $uid, $gid, undef, $size, $mtime, $ctime) = @{ $baseline->{values} }[$index + 1 .. $index + 9];
  my $type_bits = $type eq 'file' ? S_IFREG : $type eq 'link' ? S_IFLNK : return 0;
  return 0 if $status->[2] != ($type_bits | oct $mode) || $status->[4] != $uid || $status->[5] != $gid;
  return $zone eq 'data' || ($ctime < $baseline->{time} && $status->[10] == $ctime && $status->[9] == $mtime && $status->[7] == $size);
}

# Returns the root that a path belongs to.
sub find_root {
  my ($is_root, $path) = @_;
  $path = get_parent($path) until $path eq '' || $is_root->{$path};
  return $path;
}

# Whether a path without an entry is known not to exist, rather than being beyond a limit or in an unreadable folder.
sub is_absent {
  my ($entries, $path, $root) = @_;
  until ($entries->{$path}) {
    return 1 if $path eq $root;
    $path = get_parent($path);
  }
  return $entries->{$path}{state} eq 'listed' || $entries->{$path}{type} !~ /^(?:folder)?$/;
}

# Whether a file in a data folder has a narrower mode because its server has written it anew, with its own umask. That
# happens to the files that a replica was copied with.
sub has_servers_umask {
  my ($root_entry, $old, $new) = @_;
  return 0 if !$root_entry || $root_entry->{zone} ne 'data' || $root_entry->{type} eq '' || $new->{type} ne 'file';
  return $new->{uid} == $root_entry->{uid} && $new->{mtime} != $old->{mtime} && oct($new->{mode}) == (oct($old->{mode}) & ~077);
}

# Whether the old and the new entry of a path differ in a way that matters. One of them can be undef. Sets `is_edited`
# in a new entry whose content differs.
sub differs {
  my ($baseline, $root, $old, $new) = @_;
  my ($path, $zone) = @{ $new // $old }{qw(path zone)};
  my $had_entries = sub { ($baseline->{is_parent} //= { map { get_parent($_) => 1 } keys %{ $baseline->{index_by_path} } })->{$path} };
  $new->{mode} = $old->{mode} if $old && $new && has_servers_umask($baseline->{entries}{$root}, $old, $new);
  if ($zone eq 'config') {
    return $old->{type} ne 'folder' || $had_entries->() if !$new;
    load_content($new) if !$old || $old->{type} ne 'file';
    $new->{is_edited} =
      $new->{type} eq 'file' && (!$old || ($old->{type} eq 'file' && has_other_content($old, $new)));
    return 1 if !$old || $new->{is_edited} || ($new->{type} eq 'link' && $old->{content} ne $new->{content});
  } elsif (!$new) {
    # A server creates and removes its files all the time, but keeps the folders at the top.
    return $old->{type} eq 'folder' && ($path eq $root || get_parent($path) eq $root);
  } elsif (!$old) {
    # A new file only matters if the server may be unable to use it. A server that has files of root runs as root.
    my $indexes = $baseline->{index_by_path};
    my $owners  = $baseline->{owners}{$root} //=
      { map { get_recorded_entry($baseline, $indexes->{$_})->{uid} => 1 } grep { index("$_/", "$root/") == 0 } keys %$indexes };
    return %$owners && !$owners->{0} && !$owners->{ $new->{uid} };
  } elsif ($path eq $root && $new->{is_empty} && $had_entries->()) {
    $new->{type} = 'empty folder';
  }
  return scalar grep { $old->{$_} ne $new->{$_} } qw(type mode uid gid);
}

# Returns when the content of a path changed, and its ctime. A removed path has the times of its nearest folder.
sub get_times {
  my ($baseline, $entries, $path) = @_;
  $path = get_parent($path) until $path eq '' || $entries->{$path} || -e $path;
  my ($mtime, $ctime) = $entries->{$path} ? @{ $entries->{$path} }{qw(mtime ctime)} : (stat "$path/")[9, 10];
  my $is_edited = $entries->{$path} && $entries->{$path}{is_edited};
  # `mv` and `cp -p` leave an old mtime. Otherwise it is better than the ctime, which the restore of a snapshot sets.
  return $is_edited && ($mtime < $baseline->{time} || $mtime > $ctime) ? $ctime : $mtime // 0, $ctime // 0;
}

sub print_differences {
  my ($diffs_left, $bytes_left) = (MAX_DIFFS, MAX_DIFF_BYTES);
  for (sort { $b->{times}[0] <=> $a->{times}[0] || $a->{path} cmp $b->{path} } @_) {
    my ($path, $old, $new, $times) = @$_{qw(path old new times)};
    my $is_edited   = $new && $new->{is_edited};
    my $shows_lines = $is_edited && is_text($old) && is_text($new) && $diffs_left-- > 0 && $bytes_left > 0;
    my $lines       = $shows_lines ? diff_texts($old ? $old->{content} : '', $new->{content}) : '';
    $bytes_left -= length $lines;
    my $describe = sub {
      my ($entry) = @_;
      return ('') x 4 if !$entry;
      my $detail = $entry->{type} eq 'link' ? $entry->{content} : $is_edited && !$shows_lines ? $entry->{size} : '';
      return @$entry{qw(type mode owner)}, $detail;
    };
    print_line($path, ($new // $old)->{zone}, $describe->($old), $describe->($new), @$times, $lines);
  }
}

sub compare {
  my $baseline = read_baseline();
  # Making entries of the untouched files would take most of the time.
  my %other_indexes = %{ $baseline->{index_by_path} };
  my $after = walk(sub { is_untouched($baseline, @_) && defined delete $other_indexes{ $_[0] } }, @{ $baseline->{roots} });
  my $before = $baseline->{entries} = { map { $_ => get_recorded_entry($baseline, $other_indexes{$_}) } keys %other_indexes };
  my %is_root = map { /:(.*)/s ? ($1 => 1) : () } @{ $baseline->{roots} };
  my @differences;
  for my $path (keys %{ { %$before, %$after } }) {
    my ($old, $new) = ($before->{$path}, $after->{$path});
    print_line($path, 'unreadable') if $new && $new->{state} eq 'unreadable';
    my $root = find_root(\%is_root, $path);
    next if grep { $_ && $_->{type} eq '' } $old, $new;
    next if (!$old && !is_absent($before, $path, $root)) || (!$new && !is_absent($after, $path, $root));
    next if !differs($baseline, $root, $old, $new);
    push @differences, { path => $path, old => $old, new => $new, times => [get_times($baseline, $after, $path)] };
  }
  print_differences(@differences);
}

if    ($verb eq 'compare')                     { compare() }
elsif ($verb eq 'record' || !-e "$store/time") { record() }
