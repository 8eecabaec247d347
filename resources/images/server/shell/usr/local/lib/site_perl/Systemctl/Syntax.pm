# The syntax of unit files and environment files, as in systemd.syntax(7) and systemd.unit(5) of systemd 257.
package Systemctl::Syntax;

use v5.14;
use warnings;
use Exporter 'import';
use Systemctl::Files qw(read_host_name);

our @EXPORT_OK = qw(is_true is_unit_name parse_unit_file split_words expand_specifiers parse_environment_file);

sub is_true { ($_[0] // '') =~ /\A(?:1|yes|y|true|t|on)\z/i }

our $suffix = qr/\.(?:service|socket|target|timer|path|mount|automount|swap|slice|scope|device)\z/;

# Whether a text is the full name of a unit. The root file system and the root slice have the name `-`.
sub is_unit_name { $_[0] =~ /\A(?:-|[\w:@\\][\w:.@\\-]{0,240})$suffix/a }

# Returns the assignments of a unit file as { section, key, value, line }. A line that is none has no key.
sub parse_unit_file {
  my ($text) = @_;
  my ($section, $pending, $number, @assignments) = ('', '', 0);
  for my $line (split(/\r?\n/, $text), '') {
    $number++;
    next if $line =~ /\A\s*[#;]/;
    $pending .= $line;
    next if $pending =~ s/(?<!\\)((?:\\\\)*)\\\z/$1 /;
    (my $statement, $pending) = ($pending =~ s/\A\s+|\s+\z//gr, '');
    next if $statement eq '';
    if ($statement =~ /\A\[(.+)\]\z/) { $section = $1; next }
    next if $section =~ /\AX-/;
    my ($key, $value) = $section eq '' ? () : $statement =~ /\A([\w-]+)\s*=\s*(.*)\z/s;
    push @assignments, { section => $section, key => $key, value => $value, line => $number };
  }
  return @assignments;
}

my %escapes = (a => "\a", b => "\b", f => "\f", n => "\n", r => "\r", t => "\t", s => ' ', map { $_ => $_ } '\\', '"', "'", ';');

# Splits a value at spaces, and resolves quotes and escapes.
sub split_words {
  my ($text) = @_;
  my @words;
  while ($text =~ /\G\s*((?:"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|\\.|[^\s"'\\])+)/gcs) {
    my $word = $1;
    $word =~ s{"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)'|(\\.)}{$1 // $2 // $3}ges;
    push @words, $word =~ s{\\(?:x([0-9a-fA-F]{2})|(.))}{defined $1 ? chr hex $1 : $escapes{$2} // "\\$2"}gesr;
  }
  $text =~ /\G\s*\z/gc or die "Unbalanced quoting: $text\n";
  return @words;
}

my %folders = (t => '/run', S => '/var/lib', C => '/var/cache', L => '/var/log', E => '/etc', T => '/tmp', V => '/var/tmp', h => '/root');

# Replaces specifiers such as `%i` in a value of the named unit.
sub expand_specifiers {
  my ($value, $name) = @_;
  return $value if $value !~ /%/;
  my ($prefix, $instance) = $name =~ /\A([^@]*?)(?:@(.*))?\.\w+\z/;
  my $unescape = sub { $_[0] =~ tr{-}{/}r =~ s/\\x([0-9a-f]{2})/chr hex $1/ger };
  my $host     = read_host_name();
  my %values   = (
    %folders, '%' => '%', n => $name, N => $name =~ s/\.\w+\z//r, p => $prefix, P => $unescape->($prefix),
    i => $instance // '', I => $unescape->($instance // ''), f => '/' . $unescape->($instance // $prefix),
    H => $host, l => $host =~ s/\..*//r, u => 'root', U => 0, g => 'root', G => 0,
  );
  return $value =~ s{%([a-zA-Z%])}{$values{$1} // die "The specifier %$1 is not supported.\n"}ger;
}

# Returns the names and values in the text of an EnvironmentFile=. Other lines are skipped, as in systemd.
sub parse_environment_file {
  my ($text) = @_;
  my @pairs;
  while ($text =~ /^[ \t]*([A-Za-z_]\w*)[ \t]*=[ \t]*(?:'([^']*)'|"((?:[^"\\]|\\.)*)"|((?:[^\n\\]|\\.)*))/gms) {
    my ($name, $single, $double, $bare) = ($1, $2, $3, $4);
    push @pairs, $name, $single // (defined $double ? $double =~ s/\\(?:\n|(["\\`\$]))/$1 \/\/ ''/ger : $bare =~ s/\s+\z//r =~ s/\\(?:\n|(.))/$1 \/\/ ''/ger);
  }
  return @pairs;
}

1;
