# Reads and writes the small files of systemctl and journalctl.
package Systemctl::Files;

use v5.14;
use warnings;
use Exporter 'import';
use Systemctl::Options;

our @EXPORT_OK = qw(rooted was_denied read_host_name read_file write_file remove_file list_folder expand_path make_folder);

# Returns a path of the node. Tests put a folder of their own in the place of `/`.
sub rooted { ($ENV{SYSTEMCTL_ROOT} // '') . $_[0] }

# Returns the content of a file, or undef if it cannot be read.
sub read_file {
  open my $file, '<', $_[0] or return undef;
  local $/;
  return scalar(<$file>) // '';
}

# Whether the last system call has failed with EACCES. Loading Errno would slow down every command.
sub was_denied { $! == 13 }

sub read_host_name { read_file('/proc/sys/kernel/hostname') =~ s/\n//r }

# Replaces a file in one step, so that readers never see a part of it.
sub write_file {
  my ($path, $text) = @_;
  my ($folder, $name) = $path =~ m{\A(.*)/(.*)\z}s;
  make_folder($folder);
  my $draft = "$folder/.$name.$$";
  open my $file, '>', $draft or die "$path cannot be written: $!\n";
  print {$file} $text;
  return if close $file and chmod 0644, $draft and rename $draft, $path;
  my $reason = "$!";
  unlink $draft;
  die "$path cannot be written: $reason\n";
}

# Removes a file if it exists.
sub remove_file {
  my ($path) = @_;
  !lstat $path or unlink $path or die "$path cannot be removed: $!\n";
}

# Returns the sorted names in a folder without the hidden ones, or none if there is no such folder.
sub list_folder {
  opendir my $folder, $_[0] or return;
  my @names = sort grep { !/\A\./ } readdir $folder;
  return @names;
}

# Returns the sorted paths that match the wildcards of glob(7). A path without any is returned even if there is no such file.
sub expand_path {
  my ($path) = @_;
  return $path if !Systemctl::Options::is_pattern($path);
  require File::Glob;
  return File::Glob::bsd_glob($path, 0);
}

# Creates a folder and its parents, readable for all whatever the caller's umask is.
sub make_folder {
  my ($path) = @_;
  return if $path eq '' || -d $path;
  make_folder($path =~ s{/*[^/]*/*\z}{}r);
  mkdir $path and chmod 0755, $path or -d $path or die "$path cannot be created: $!\n";
}

1;
