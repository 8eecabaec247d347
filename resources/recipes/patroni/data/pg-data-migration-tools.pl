# What Quorate knows about migration tools: the names of their files, and the comments in them.
package MigrationTools;
use strict;
use warnings;
use File::Basename qw(basename dirname);

my $sql = qr/\.(?:p?sql|pgsql)(?:\.gz)?\z/i;
sub extension { $sql }

my $dollar_placeholder = qr/\$\{([^{}\s]+)\}/;

# - `marker`: the comment that begins a section of a file. It captures the direction.
# - `mistyped`: a comment that is meant for the tool, but is neither its marker nor one of its directives.
# - `needs_marker`: it refuses a migration without the marker of the way up.
# - `header`: a comment that shows the tool, if it has no marker.
# - `by_text`: it sorts names as text, and not by their leading number.
# - `unique`: it refuses two migrations with one leading number.
# - `placeholder`: what it replaces in a file. It captures the name.
# - `resets_session`: a `SET search_path` of one migration does not reach the next one.
# - `uses_psql`: it hands each file to psql as it is, without a transaction.
my %tools = (
  goose              => { marker => qr/\A--\s*\+goose\s+(up|down)\b/i, unique => 1, needs_marker => 1,
                          mistyped => qr/\A--\W*(?:\+\s*goose\b(?!\s+(?:Statement(?:Begin|End)|NO TRANSACTION|ENVSUB)\b)|goose\W+(?:up|down)\W*\z)/i },
  'sql-migrate'      => { marker => qr/\A--\s*\+migrate\s+(up|down)\b/i, needs_marker => 1,
                          mistyped => qr/\A--\W*(?:\+\s*migrate\b(?!\s+Statement(?:Begin|End)\b)|migrate\W+(?:up|down)\W*\z)/i },
  dbmate             => { marker => qr/\A--\s*migrate:(up|down)\b/, by_text => 1, unique => 1, needs_marker => 1,
                          mistyped => qr/\A--\W*migrate(?:\s*:\s*\w+|\W+(?:up|down))(?:\s+transaction:\w+)?\W*\z/i },
  'node-pg-migrate'  => { marker => qr/\A--[\s-]*(up|down)\s+migration[\s-]*\z/i },
  Play               => { marker => qr/\A(?:--|#)[\s-]*!(Up|Down)s\s*\z/, unique => 1 },
  MyBatis            => { marker => qr{\A--\s*//\s*\@(UNDO)\b}, by_text => 1, placeholder => $dollar_placeholder },
  tern               => { marker => qr{\A---- create above / (drop) below ----}, unique => 1, resets_session => 1, placeholder => qr/\{\{-?\s*([.a-z].*?)\s*\}\}/ },
  Atlas              => { marker => qr/\A-- (migration|down|checks\S*)\.sql --\s*\z/, by_text => 1 },
  Liquibase          => { header => qr/\A--\s*liquibase\s+formatted\s+sql\b/i, placeholder => $dollar_placeholder, resets_session => 1 },
  'graphile-migrate' => { header => qr/\A--! Previous: /, placeholder => qr/(?<![:\w]):([A-Z]+_[A-Z_]+)\b/ },
  Flyway             => { placeholder => $dollar_placeholder, resets_session => 1 },
  'golang-migrate or SQLx' => { unique => 1 },
  Postgrator         => { unique => 1 },
  Sqitch             => { resets_session => 1, uses_psql => 1 },
  Hasura             => { resets_session => 1 },
  map { $_ => { by_text => 1 } } qw(Diesel Prisma Supabase yoyo),
);

sub traits { $tools{ $_[0] } // {} }

# Returns the tool that a line of a file belongs to, or nothing.
sub tool_of_comment {
  my ($line) = @_;
  return (grep { my $pattern = $tools{$_}{marker} // $tools{$_}{header}; $pattern && $line =~ $pattern } sort keys %tools)[0];
}

# Returns the tool whose way down is this file, or nothing. The `-down` of db-migrate is also an ordinary word, as in
# `drill-down.sql`, so it only counts beside its `-up`. Flyway's `U` needs its `V`, because refinery names a way up like that.
sub tool_of_down_file {
  my ($path, $exists) = @_;
  local $_ = basename($path);
  return 'golang-migrate or SQLx' if /\.down$sql/i;
  return 'Diesel or Hasura'       if /\Adown$sql/i;
  my ($version) = /\AU(\d+(?:[._]\d+)*)__.*$sql/;
  return 'Flyway' if defined $version && grep { m{/V\Q$version\E__[^/]*\z} } keys %$exists;
  return 'Postgrator'             if /\A\d+\.undo(?:\..*)?$sql/;
  return 'yoyo'                   if /\.rollback$sql/i;
  return 'db-migrate'             if /[-_]down$sql/ && $exists->{ $path =~ s/down(?=$sql)/up/r };
  return;
}

# Returns the tool whose way up is this file, or nothing.
sub tool_of_up_file {
  my ($path, $exists) = @_;
  local $_ = basename($path);
  return 'golang-migrate or SQLx' if /\A\d.*\.up$sql/i;
  return 'Postgrator'             if /\A\d+\.do(?:\..*)?$sql/;
  return 'yoyo'                   if /$sql/ && $exists->{ $path =~ s/(?=$sql)/.rollback/r };
  return 'db-migrate'             if /\A\d.*[-_]up$sql/ && $exists->{ $path =~ s/up(?=$sql)/down/r };
  return unless has_own_folder($path);
  my $folder = dirname($path);
  return $exists->{"$folder/snapshot.json"} ? 'Drizzle' : 'Prisma' if /\Amigration/;
  # Hasura counts milliseconds, and Diesel writes a date.
  return $folder =~ m{/\d{13}_[^/]*\z} ? 'Hasura' : $folder =~ m{/(?:\d-?){14,}_[^/]*\z} ? 'Diesel' : 'Diesel or Hasura';
}

# Whether a migration is a folder, whose name has the version.
sub has_own_folder { $_[0] =~ m{/\d[^/]*/(?:up|migration)$sql} }
sub migration_path { has_own_folder($_[0]) ? dirname($_[0]) : $_[0] }
sub migration_name { basename(migration_path($_[0])) }

# Whether a file is a migration that only its own runtime can apply, as those of Rails, Alembic, Django, Knex or Flyway.
sub is_code {
  local ($_) = @_;
  return 0 if /[._](?:test|spec|d)\.\w+\z|\/__init__\.py\z/;
  return m{/(?:[Vm]?\d[^/]*|R__[^/]*|versions/[^/]+|\d[^/]*/up)\.(?:rb|py|[cm]?[jt]s|go|rs|php|exs|java|kt|scala|cs)\z};
}

# Returns the start of a file as lines. Dropping the zeros is enough to find the comments in UTF-16.
sub first_lines {
  read Operation::open_file('<', $_[0]), my $text, 2**20;
  return map { s/\A\s+//r } split /\r?\n/, ($text // '') =~ s/\A(?:\xef\xbb\xbf|\xff\xfe|\xfe\xff)//r =~ tr/\0//dr;
}

# Returns the settings of a file with lines of the form `name=value`.
sub read_properties { map { /\A([^#\s=]+)\s*=\s*(.*?)\s*\z/ } first_lines($_[0]) }

1;
