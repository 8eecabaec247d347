# The kinds of files that valkey-data takes, and how each becomes an RDB file that this version of Valkey reads.
use strict;
use warnings;
no warnings 'portable';

sub base_name { $_[0] =~ s{.*/}{}sr }

sub header_of {
  open my $file, '<', $_[0] or die "$_[0]: $!\n";
  read $file, my $header, 9;
  return $header // '';
}

# Returns the empty string for a file that has no data of Valkey. An append-only file can begin as an RDB file.
sub format_of {
  my ($path) = @_;
  return 'append-only directory' if $path =~ /\.manifest\z/;
  my $header = header_of($path);
  return 'append-only file' if $header =~ /\A(?:\*\d+\r\n|#TS:)/;
  my ($version) = $header =~ /\A(?:REDIS|VALKEY)0*(\d+)\z/ or return '';
  return $path =~ /\.aof\z/ || ends_with_command($path, $version) ? 'append-only file' : "RDB $version";
}

# An RDB file ends with the byte 0xff and, since version 5, a checksum of 8 bytes.
sub ends_with_command {
  my ($path, $version) = @_;
  open my $file, '<', $path or die "$path: $!\n";
  seek $file, -9, 2;
  read $file, my $end, 9;
  return $version >= 5 && $end =~ /\A[^\xff].*\r\n\z/s;
}

# Of a server's directory, Valkey reads the append-only files if there are any, since they are newer than dump.rdb.
sub find_inputs {
  my ($path) = @_;
  if (!-d $path) {
    my $name = base_name($path);
    -s $path or refuse("$name is empty");
    format_of($path) or refuse("$name is not an RDB file or an append-only file", 'Write one with `valkey-cli --rdb dump.rdb`.');
    return $path;
  }
  my @all = sort split /\0/, output_of('find', $path, '-type', 'f', '-print0');
  my %by_kind;
  push @{ $by_kind{ format_of($_) =~ s/ \d+\z//r } }, $_ for @all;
  my ($inputs) = grep { defined } @by_kind{ 'append-only directory', 'append-only file', 'RDB' };
  $inputs or refuse(base_name($path) . ' has no RDB file and no append-only file');
  my %is_used = map { $_ => 1 } @$inputs, map { parts_of($_) } @$inputs;
  for my $unused (grep { !$is_used{$_} } @all) {
    my $why = format_of($unused) ? 'Valkey reads the append-only files instead.' : 'It has no data of Valkey.';
    print 'left-out ', substr($unused, 1 + length $path), ": $why\n";
  }
  return @$inputs;
}

sub parts_of {
  my ($path) = @_;
  return if $path !~ /\.manifest\z/;
  return map { ($path =~ s{[^/]*\z}{}r) . $_ } read_file($path) =~ m{^file "?([^/\n]+?)"? seq}mg;
}

# Lets a scratch server read one input, and writes the RDB file `target` with the same data. Returns what `contents_of` does.
sub read_input {
  my ($path, $target) = @_;
  my ($name, $is_log) = (base_name($path), scalar(format_of($path) =~ /^append-only/));
  output_of('sh', '-c', 'rm -rf scratch && mkdir -p scratch/appendonlydir');
  my @options = $is_log ? ('--appendonly', 'yes', '--aof-load-truncated', 'yes') : ();
  my %places = ($path => 'scratch/dump.rdb');
  if ($path =~ /\.manifest\z/) {
    %places = map { $_ => 'scratch/appendonlydir/' . base_name($_) } parts_of($path);
    -e or refuse("$name names " . base_name($_) . ', which is missing', 'Load the whole directory.') for keys %places;
    $places{$path} = 'scratch/appendonlydir/appendonly.aof.manifest';
  }
  elsif ($is_log) { %places = ($path => 'scratch/appendonly.aof') }
  my ($writer) = grep { $_ } map { place_file($_, $places{$_}) } sort keys %places;

  my $began = time;
  start_scratch($name, @options) or explain_failure($name, $writer);
  my $info = info_fields(scratch('INFO'));
  my $expired = $info->{rdb_last_load_keys_expired};
  print "note $name is from $writer. It uses nothing that this lab's Valkey lacks.\n" if $writer;
  print "left-out $expired ", $expired == 1 ? 'key' : 'keys', " of $name: The time to live is over.\n" if $expired;
  print "left-out $1 empty keys of $name: Valkey does not store them.\n" if scratch_log() =~ /empty keys skipped: (\d+)/;
  print "loss $name:0: it is truncated, and its last command or transaction is incomplete\n" if scratch_log() =~ /short read while loading/;
  print "loss $name:0: $_\n" for scratch_log() =~ /sending an error to its AOF-loading-client: (.*)/g;
  my $result = { %{ contents_of($info) }, seconds => time - $began };
  # The primary reads the file as a replica does, and would keep expired keys.
  scratch('SAVE') if $is_log || $expired;
  stop_scratch();
  rename 'scratch/dump.rdb', $target or die "$target: $!\n";
  return $result;
}

sub explain_failure {
  my ($name, $writer) = @_;
  my $log = scratch_log();
  $log =~ s/.*?Server initialized//s or die 'the scratch server does not start', $log =~ /(.+)\s*\z/ ? ": $1\n" : "\n";
  refuse("$name has data of the module $1, which this lab's Valkey lacks", 'Save it without the keys of that module.')
    if $log =~ /no matching module(?: type)? '(.*?)'/;
  refuse("$name uses more than the $1 databases of this lab", 'Raise `databases` in /etc/valkey/valkey.conf of each node, and restart Valkey.')
    if $log =~ /more than (\d+) databases/;
  refuse("$name has the command $1, which this lab's Valkey does not load") if $log =~ /unknown command '(.*?)'/i;
  refuse("$name is from $writer, and uses its RDB type $1, which this lab's Valkey does not have",
    'This is usually a hash whose fields expire, or the slots of a cluster. Copy the keys with a client instead, through `quorate forward`.')
    if $writer && $log =~ /(?:Unknown RDB encoding type|Invalid object type:|Unknown type or opcode\D*) (\d+)/;
  refuse("$name is damaged: its checksum is wrong") if $log =~ /Wrong RDB checksum/;
  refuse("$name is truncated") if $log =~ /Unexpected EOF|Unexpected end of file/;
  my ($reason) = $log =~ /^\d+:\w .*? # (.*)/m;
  refuse("Valkey cannot read $name: " . ($reason // 'its server has ended without a message'));
}

# Valkey 8 refuses every RDB version above 11 by its number. Newer versions only add types, and an unknown type is an error by itself, so a copy
# with the number 11 is either read correctly or refused. Returns the product that wrote such a file.
sub place_file {
  my ($path, $place) = @_;
  my ($header, $known) = (header_of($path), 'REDIS0011');
  my ($product, $version) = $header =~ /\A(REDIS|VALKEY)0*(\d+)\z/;
  if (($version // 0) <= 11) {
    link $path, $place or die "$place: $!\n";
    return '';
  }
  output_of('cp', $path, $place);
  open my $file, '+<', $place or die "$place: $!\n";
  my $end = (-s $file) - 8;
  sysseek $file, $end, 0;
  sysread $file, my $checksum, 8;
  # A checksum of 0 means that the file has none.
  if ($checksum =~ /[^\0]/ && $end > 9) {
    sysseek $file, $end, 0;
    syswrite $file, $checksum ^ pack('Q<', checksum_change($header ^ $known, $end - 9)) or die "$place: $!\n";
  }
  sysseek $file, 0, 0;
  syswrite $file, $known or die "$place: $!\n";
  return ($product eq 'REDIS' ? 'Redis 7.4' : 'Valkey 9') . " or later (RDB $version)";
}

# The checksum (CRC-64/Jones, reflected) is linear. It changes by the CRC of the changed bits followed by zeros, so Valkey still detects damage.
sub checksum_change {
  my ($difference, $zeros) = @_;
  # Polynomials have x^0 in their highest bit. Each further byte multiplies the CRC by x^8.
  my ($crc, $factor) = (0, 1 << 55);
  $crc = multiply($crc ^ $_, $factor) for unpack 'C*', $difference;
  for (; $zeros > 0; $zeros >>= 1) {
    $crc = multiply($crc, $factor) if $zeros & 1;
    $factor = multiply($factor, $factor);
  }
  return $crc;
}

sub multiply {
  my ($left, $right) = @_;
  my $product = 0;
  for my $bit (reverse 0 .. 63) {
    $product ^= $right if $left >> $bit & 1;
    $right = $right >> 1 ^ ($right & 1 ? 0x95ac9329ac4bc9b5 : 0);
  }
  return $product;
}

1;
