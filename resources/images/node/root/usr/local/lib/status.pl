# For status programs in Perl. They run every second or two, and Perl's modules for sockets and JSON take longer to load than all the rest.
use strict;

# The body of the response, whatever its status. With a body it is a POST. Dies if there is none within a second.
sub ask_http {
  my ($address, $port, $path, $body) = @_;
  my ($all, $head, $text) = ('');
  local $SIG{ALRM} = sub { die "no response within 1 s\n" };
  local $SIG{PIPE} = 'IGNORE';
  my $has_responded = eval {
    alarm 1;
    # AF_INET, SOCK_STREAM and struct sockaddr_in of ip(7).
    socket my $socket, 2, 1, 0 or die "$!\n";
    connect $socket, pack 'S n C4 x8', 2, $port, split /\./, $address or die "$!\n";
    my $method = defined $body ? 'POST' : 'GET';
    syswrite $socket, "$method $path HTTP/1.0\r\nHost: $address:$port\r\nContent-Length: @{[ length($body) // 0 ]}\r\n\r\n$body";
    while (sysread $socket, $all, 65536, length $all) {
      ($head, $text) = split /\r\n\r\n/, $all, 2;
      # Some servers close the connection only seconds after their response.
      last if defined $text && $head =~ /^Content-Length: (\d+)/mi && length $text >= $1;
    }
    length $text or die "the response is empty\n";
  };
  alarm 0;
  return $has_responded ? $text : die "$address:$port: $@";
}

# Numbers stay text, so that ids keep their digits. true, false and null are 1, 0 and undef.
sub from_json {
  local $_ = $_[0];
  my $value = next_value();
  return /\G\s*\z/ ? $value : not_json();
}

sub not_json { die 'not JSON: ' . substr($_, 0, 200) . "\n" }

sub next_value {
  /\G[\s,:]*(?:"((?:[^"\\]++|\\.)*)"|(-?\d[\d.eE+-]*)|(true|false|null)|([[{]))/gc or not_json();
  my ($string, $number, $word, $bracket) = ($1, $2, $3, $4);
  return $string =~ s/\\(u....|.)/unescaped("$1")/ger if defined $string;
  return $number // { true => 1, false => 0 }->{$word} unless $bracket;
  my @values;
  push @values, next_value() until /\G\s*[]}]/gc;
  return $bracket eq '[' ? \@values : {@values};
}

sub unescaped {
  my ($escape) = @_;
  return $escape =~ tr/bfnrt/\b\f\n\r\t/r if length $escape == 1;
  utf8::encode(my $bytes = chr hex substr $escape, 1);
  return $bytes;
}

# Values as JSON. A number needs nothing.
sub text { defined $_[0] ? '"' . ($_[0] =~ s/(["\\\0-\x1f])/sprintf '\u%04x', ord $1/ger) . '"' : undef }
sub flag { $_[0] ? 'true' : 'false' }
sub list { '[' . join(',', @_) . ']' }
sub object { my %fields = @_; '{' . join(',', map qq("$_":$fields{$_}), grep defined $fields{$_}, sort keys %fields) . '}' }

sub contents {
  open my $file, '<', $_[0] or die "$_[0]: $!\n";
  local $/;
  return scalar <$file>;
}

sub print_fields {
  my ($fields) = @_;
  local $| = 1;
  return if eval { print object($fields->()), "\n" };
  print STDERR $@;
  exit 1;
}

# Prints the fields that the function returns, or its error, and exits.
sub print_status { print_fields(@_); exit }

# Like print_status, but if the whole status script is `exec PROGRAM…`, the program stays and calls the function for each question.
# It is started again after an error, and when it, BASH_ENV or one of the given files has changed.
sub serve_status {
  my ($fields, @files) = @_;
  print_status($fields) if $ENV{QUORATE_MAY_STAY} ne "$$ " . $0 =~ s{.*/}{}r;
  open my $shell, '>&=', 5 or die "descriptor 5: $!\n";
  open my $questions, '<&=', 6 or die "descriptor 6: $!\n";
  push @files, $0, values %INC, $ENV{BASH_ENV} // ();
  my $sources = sub { join "\0", map { -r $_ ? (-x _, contents($_)) : '' } @files };
  my $at_start = $sources->();
  # A name such as etcd-status would make `pgrep etcd` find a server that is stopped.
  $0 = 'quorate-status';
  while (1) {
    print_fields($fields);
    syswrite $shell, "stays\n";
    exit unless sysread($questions, my $line, 1) && $sources->() eq $at_start;
    syswrite $shell, "runs\n";
  }
}

1;
