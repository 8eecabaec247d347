# Reads parts of several files (electron/core/evidence/logs/node-files.ts). A program for each file would take longer
# than all the reading.
#
# The arguments are a separator, and then PATH START END for each part, with offsets in bytes. For each part, it prints
# `+` and its bytes, or `-` and why they cannot be read, and then the separator.

my $separator = shift;

while (my ($path, $start, $end) = splice @ARGV, 0, 3) {
  my ($file, $bytes, $error) = (undef, '');
  # In most nodes, root cannot read the files of other users, but it can switch to the file's owner.
  for my $uid ($>, (stat $path)[4] // ()) {
    local $> = $uid;
    $error = open($file, '<', $path) ? undef : "$!";
    last if !defined $error;
  }
  $error //= "$!" if !defined $error && !sysseek $file, $start, 0;
  while (!defined $error && length $bytes < $end - $start) {
    my $length = sysread $file, $bytes, $end - $start - length $bytes, length $bytes;
    $error = "$!" if !defined $length;
    last if !$length;
  }
  print defined $error ? "-$error" : "+$bytes", $separator;
}
