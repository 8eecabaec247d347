# What systemctl remembers about a unit: a record of its last run, which ends with the node, and whether it is enabled.
package Systemctl::State;

use v5.14;
use warnings;
use Systemctl::Files qw(rooted read_file write_file remove_file list_folder make_folder);

my $records = rooted('/run/systemctl/state');
my $enabled = rooted('/var/lib/systemctl/enabled');
my $locks   = rooted('/run/systemctl/locks');

# The operations of flock(2).
my ($shared, $exclusive, $without_waiting) = (1, 2, 4);

sub read_record { return { (read_file("$records/$_[0]{name}") // '') =~ /^(\w+)=(.*)$/gm } }

sub write_record {
  my ($unit, %record) = @_;
  write_file("$records/$unit->{name}", join '', map { "$_=$record{$_}\n" } grep { defined $record{$_} } sort keys %record);
}

sub remove_record { remove_file("$records/$_[0]{name}") }
sub list_recorded { list_folder($records) }

# Waits for a lock, which lasts as long as the returned handle.
sub take_lock {
  my ($name) = @_;
  make_folder($locks);
  open my $lock, '>>', "$locks/$name" or die "The lock of $name cannot be opened: $!\n";
  flock $lock, $exclusive or die "The lock of $name cannot be taken: $!\n";
  return $lock;
}

# Waits until no other systemctl starts or stops the unit.
sub lock_unit { take_lock($_[0]{name}) }

# Marks the node as starting its enabled units. A node that does not run as root has no place for the mark.
sub lock_boot { -w rooted('/run') && take_lock('boot') }

sub is_booting {
  open my $lock, '<', "$locks/boot" or return 0;
  return !flock $lock, $shared | $without_waiting;
}

# The links in /etc/systemd/system/*.wants do not count. Packages create them while an image is built, for daemons that must not run.
sub is_enabled   { -e "$enabled/$_[0]{name}" }
sub list_enabled { list_folder($enabled) }

sub set_enabled {
  my ($unit, $is_enabled) = @_;
  $is_enabled ? write_file("$enabled/$unit->{name}", '') : remove_file("$enabled/$unit->{name}");
}

1;
