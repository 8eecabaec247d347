# Searches a script for the lines that mark a dump, and for hints of what it needs. psql always gets the whole script, and the server
# decides what is missing: a hint only saves another attempt.
package Scan;
use strict;
use warnings;

my $name    = qr/"(?:[^"]|"")+"|[\w\$\x80-\xff]+/;
my $pattern = '^(?:\xef\xbb\xbf)?[ \t]*\K(?:-- (?:PostgreSQL database|Dumped by)|\\\\[.!a-z]|'
  . '(?:--|#).{0,30}(?i:up|down|undo|drop below)|(?i:ALTER|GRANT|REVOKE|COPY|SET|CREATE (?:ROLE|USER|GROUP|POLICY|DATABASE)) ).{0,2000}';

sub unquoted { $_[0] =~ /\A"(.*)"\z/s ? $1 =~ s/""/"/gr : $_[0] =~ tr/A-Z/a-z/r }

sub of {
  my ($file) = @_;
  my ($lines, $errors) = (Operation::temporary_file(), Operation::temporary_file());
  sysseek $file, 0, 0;
  my $status = Process::finish(Process::start({ sandboxed => 1, in => $file, out => $lines, err => $errors }, 'grep', '-anoP', $pattern));
  $status == 0 || $status == 1 << 8 or die Process::failure('grep', $status, $errors), "\n";
  my $scan = { tool => '', includes => [], references => [], map { $_ => {} } qw(open_dumps named_roles created_roles foreign_locales) };
  seek $lines, 0, 0;
  while (my $line = <$lines>) {
    (my $number, local $_) = $line =~ /\A(\d+):(.*?)\r*$/;
    note_markers($scan, $number);
    next if $scan->{open_copy};
    note_sections($scan) if /\A(?:--|#)/ && !$scan->{tool};
    note_files($scan);
    note_hints($scan);
  }
  return $scan;
}

sub note_markers {
  my ($scan, $number) = @_;
  delete $scan->{open_copy} if $_ eq '\.';
  $scan->{open_copy} //= $number if /\A\\?COPY .*\bFROM\s+stdin\b/i;
  if (my ($cluster, $complete) = /\A-- PostgreSQL database (cluster )?dump( complete)?\s*\z/) {
    my $tool = $cluster ? 'pg_dumpall' : 'pg_dump';
    if    ($complete)           { delete $scan->{open_dumps}{$tool} }
    elsif (!$scan->{open_copy}) { $scan->{open_dumps}{$tool} = 1; $scan->{tool} ||= $tool }
    $scan->{has_appended_dump} = 1 if !$cluster && $scan->{tool} eq 'pg_dumpall' && !$scan->{open_dumps}{pg_dumpall};
  }
  $scan->{has_version} = 1 if /\A(?:-- Dumped by pg_dump|\\restrict )/;
}

sub note_sections {
  my ($scan) = @_;
  $scan->{migration_tool} //= MigrationTools::tool_of_comment($_);
  $scan->{directions}{ lc $1 } = 1 if /\A--[\s-]*(?:[+@!]\s*\w*[\s:]*|\w+:\s*)?(up|down)[\s:-]*\z/i;
}

sub note_files {
  my ($scan) = @_;
  $scan->{encoding} //= $1 if /\A(?:SET client_encoding\s*(?:=|TO)|SET NAMES|\\encoding)\s*'?([\w-]+)/i;
  $scan->{runs_shell} = 1 if /\A\\!/;
  push @{ $scan->{includes} }, $1 // $2 if /\A\\(?:ir?|include(?:_relative)?)\s+(?:'([^']+)'|([^\s;]+))/;
  push @{ $scan->{references} }, $_ if /\A(?:\\[!a-z]|COPY )/i && @{ $scan->{references} } < 10_000;
}

sub note_hints {
  my ($scan) = @_;
  $scan->{created_roles}{ unquoted($1) } = 1 if /\ACREATE (?:ROLE|USER|GROUP) ($name)/i;
  return unless $scan->{tool};
  $scan->{foreign_locales}{ unquoted($1) } = 1 if /\ACREATE DATABASE ($name) WITH .* (?:LOCALE|LC_COLLATE) = '(?!C'|C\.|POSIX')/;
  my @lists = (
    /\AALTER .* OWNER TO ($name);\z/,
    /\AALTER DEFAULT PRIVILEGES FOR ROLE ($name)/,
    /\A(?:GRANT|REVOKE|ALTER DEFAULT PRIVILEGES) .* (?:TO|FROM) ($name)(?: WITH GRANT OPTION)?;\z/,
    /\ACREATE POLICY .*? TO ((?:$name)(?:, (?:$name))*)/,
  );
  $scan->{named_roles}{ unquoted($_) } = 1 for map { /($name)/g } @lists;
}

1;
