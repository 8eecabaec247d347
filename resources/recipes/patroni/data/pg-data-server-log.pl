# Follows the log of the scratch server while it reads a file. The log has each error with its SQLSTATE and command tag. It also has a
# short line after each statement, with a transaction ID if there are uncommitted writes.
package ServerLog;
use strict;
use warnings;

my $max_text = 4000;

sub settings {
  return ('log_line_prefix=%q@%p|%x|%e|%i|%d|@ ', qw(log_duration=on log_connections=on log_min_messages=error log_checkpoints=off));
}

# A file cannot turn these off with settings of a database or a role.
sub client_settings { '-c log_duration=on -c log_min_messages=error -c log_min_error_statement=error -c log_statement=none -c lc_messages=C' }

sub new {
  my ($class, $on_error) = @_;
  my $file = Operation::open_file('<', Scratch::log_path());
  seek $file, 0, 2;
  return bless { file => $file, on_error => $on_error, transactions => {}, connections => [], last_tag => '' }, $class;
}

sub follow {
  my ($self) = @_;
  my $file = $self->{file};
  my $end  = -s $file;
  seek $file, 0, 1;
  while (tell($file) < $end and defined(my $line = <$file>)) {
    if (!chomp $line) { seek $file, -length $line, 1; last }
    if (my @fields = $line =~ /\A@(\d+)\|(\d+)\|(\w+)\|([^|]*)\|(.*?)\|@ ([A-Z]+):  (.{0,$max_text})/o) { $self->add_entry(@fields) }
    elsif ($line =~ /\A\t/) { ${ $self->{continued} } .= "\n" . substr $line, 1, $max_text if $self->{continued} && length ${ $self->{continued} } < $max_text }
  }
}

sub add_entry {
  my ($self, $pid, $transaction, $state, $tag, $database, $level, $text) = @_;
  $self->{continued} = undef;
  if ($level eq 'LOG') {
    $self->flush if $self->{error};
    if    (index($text, 'duration: ') == 0)             { ($self->{transactions}{$pid}, $self->{last_tag}) = ($transaction, $tag) }
    elsif (index($text, 'connection authorized:') == 0) { push @{ $self->{connections} }, $database }
  }
  elsif ($level =~ /\A(?:ERROR|FATAL|PANIC)\z/) {
    $self->flush;
    $self->{error} = { state => $state, tag => $tag, message => $text, statement => '', transaction => delete $self->{transactions}{$pid} };
  }
  elsif ($self->{error}) {
    $self->{error}{ lc $level } = $text;
    $self->{continued} = \$self->{error}{statement} if $level eq 'STATEMENT';
  }
}

sub flush {
  my ($self) = @_;
  $self->{on_error}->(delete $self->{error}) if $self->{error};
}

sub has_open_transaction { scalar grep { $_ } values %{ $_[0]{transactions} } }

1;
