# Creates the folders in /run that packages expect from the boot of a machine. See tmpfiles.d(5).
package Systemctl::Tmpfiles;

use v5.14;
use warnings;
use Systemctl::Files qw(rooted read_file list_folder make_folder);

# Creates those that are missing, and returns a message for each that cannot be set up.
sub create_run_folders {
  my %path_of;
  for my $folder (map { rooted($_) } '/etc/tmpfiles.d', '/usr/lib/tmpfiles.d') {
    $path_of{$_} //= "$folder/$_" for grep { /\.conf\z/ } list_folder($folder);
  }
  my @problems;
  for my $line ('d /run/lock 1777', map { split /\n/, read_file($path_of{$_}) // '' } sort keys %path_of) {
    my ($type, $path, $mode, @owners) = map { $_ eq '-' ? undef : $_ } split ' ', $line;
    next if ($type // '') !~ /\A[dD]!?\z/ || ($path // '') !~ m{\A(?:/var)?/run/[^%]+\z};
    $path = rooted($path);
    next if -e $path;
    my $uid = ($owners[0] // 0) =~ /\A\d+\z/ ? $owners[0] // 0 : getpwnam $owners[0];
    my $gid = ($owners[1] // 0) =~ /\A\d+\z/ ? $owners[1] // 0 : getgrnam $owners[1];
    next if !defined $uid || !defined $gid;
    make_folder($path);
    chmod oct(($mode // 755) =~ tr/0-7//cdr), $path and chown $uid, $gid, $path or push @problems, "$path cannot be set up: $!";
  }
  return @problems;
}

1;
