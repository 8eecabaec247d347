# Reads etcd's database while etcd cannot be asked. The recipes etcd and patroni have the same file.
# It is in format 2 of bbolt: the newer of its first two pages names the root page, which lists the buckets.
use strict;
use warnings;

# The keys and values in a leaf page.
sub leaf_entries {
  my ($page) = @_;
  my ($flags, $count) = unpack 'x8 S2', $page;
  $flags == 2 or die "a page is no leaf\n";
  return map {
    my $at = 16 * $_;
    my ($offset, $key_size, $value_size) = unpack "x$at x4 L3", $page;
    unpack "x$at x$offset a$key_size a$value_size", $page;
  } 1 .. $count;
}

# The keys and values of a bucket that fits into one page. Empty if there is no such bucket.
sub read_bucket {
  my ($path, $name) = @_;
  open my $file, '<:raw', $path or die "$path: $!\n";
  my $bytes_at = sub {
    my ($offset, $length) = @_;
    sysseek $file, $offset, 0;
    sysread($file, my $bytes, $length) == $length or die "the database is truncated\n";
    return $bytes;
  };
  my ($magic, $format, $size) = unpack 'x16 L3', $bytes_at->(0, 28);
  $magic == 0xed0cdaed && $format == 2 or die "the format is not known\n";
  my $page = sub { $bytes_at->($_[0] * $size, $size * (1 + unpack 'x12 L', $bytes_at->($_[0] * $size, 16))) };
  my ($newer) = sort { $b->[1] <=> $a->[1] } map { [unpack 'x32 Q x24 Q', $bytes_at->($_ * $size, 72)] } 0, 1;
  my %buckets = leaf_entries($page->($newer->[0]));
  # A small bucket has no page of its own, and follows its header.
  my ($root, $inline) = unpack 'Q x8 a*', $buckets{$name} // return;
  return leaf_entries($root ? $page->($root) : $inline);
}

1;
