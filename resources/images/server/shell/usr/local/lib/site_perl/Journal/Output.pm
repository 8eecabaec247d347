# The formats of `journalctl --output`. Each is a function from an entry to its text.
package Journal::Output;

use v5.14;
use warnings;
use Journal::Source;
use Systemctl::Clock qw(format_timestamp);
use Systemctl::Files qw(read_host_name);

my $host = read_host_name();

sub microseconds { sprintf '%.0f', $_[0] * 1e6 }
sub fraction     { '.' . substr '000000' . microseconds($_[0]), -6 }

sub format_syslog_time {
  my ($second, $minute, $hour, $day, $month) = gmtime $_[0];
  return sprintf '%s %02d %02d:%02d:%02d', $Systemctl::Clock::months[$month], $day, $hour, $minute, $second;
}

sub format_iso_time { join 'T', (split ' ', format_timestamp($_[0]))[ 1, 2 ] }

my %time_formats = (
  short               => \&format_syslog_time,
  'short-precise'     => sub { format_syslog_time(@_) . fraction(@_) },
  'short-iso'         => sub { format_iso_time(@_) . '+00:00' },
  'short-iso-precise' => sub { format_iso_time(@_) . fraction(@_) . '+00:00' },
  'short-full'        => \&format_timestamp,
  'short-unix'        => sub { int($_[0]) . fraction(@_) },
  'with-unit'         => \&format_timestamp,
);

# As in journalctl, a text that is not UTF-8 becomes an array of its bytes.
sub quote_json {
  my ($text) = @_;
  return '[' . join(',', unpack 'C*', $text) . ']' if !utf8::decode(my $copy = $text);
  return '"' . $text =~ s/(["\\])/\\$1/gr =~ s/([\x00-\x1f])/sprintf '\\u%04x', ord $1/ger . '"';
}

sub list_json_members {
  my ($entry, $colon) = @_;
  my %fields = (
    __REALTIME_TIMESTAMP => microseconds($entry->{time}),
    _HOSTNAME            => $host,
    PRIORITY             => Journal::Source::priority_of($entry),
    SYSLOG_IDENTIFIER    => $entry->{identifier},
    MESSAGE              => $entry->{message},
    ($entry->{identifier} eq 'systemd' ? 'UNIT' : '_SYSTEMD_UNIT') => $entry->{unit},
  );
  return map { "\"$_\"$colon" . quote_json($fields{$_}) } sort keys %fields;
}

my %formats = (
  cat           => sub { "$_[0]{message}\n" },
  json          => sub { '{' . join(',', list_json_members($_[0], ':')) . "}\n" },
  'json-pretty' => sub { "{\n\t" . join(",\n\t", list_json_members($_[0], ' : ')) . "\n}\n" },
);

# Returns the format of this name, or fails.
sub find_format {
  my ($name, $hides_host) = @_;
  return $formats{$name} if $formats{$name};
  my $format_time = $time_formats{$name}
    // die "The output format '$name' is not supported in a node. Use one of: " . join(', ', sort keys %time_formats, keys %formats) . ".\n";
  my $has_colours = -t STDOUT && !$ENV{NO_COLOR} && ($ENV{TERM} // 'dumb') ne 'dumb';
  my $label       = $name eq 'with-unit' ? 'unit' : 'identifier';
  return sub {
    my ($entry) = @_;
    # A log can quote what a client has sent, which must not control the terminal.
    my $message  = $entry->{message} =~ s/\e\[[\d;]*m|\r\z//gr =~ s/([\x00-\x08\x0a-\x1f\x7f])/sprintf '\\x%02x', ord $1/ger;
    my $priority = $has_colours ? Journal::Source::priority_of($entry) : 6;
    $message = "\e[1;" . ($priority < 4 ? 31 : 33) . "m$message\e[0m" if $priority <= 4;
    return join(' ', $format_time->($entry->{time}), $hides_host ? () : $host, "$entry->{$label}: $message") . "\n";
  };
}

1;
