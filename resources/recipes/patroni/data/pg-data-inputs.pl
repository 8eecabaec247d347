# Finds the scripts and archives among the user's files and folders, and puts them in order.
package Inputs;
use strict;
use warnings;
use Cwd qw(realpath);
use File::Basename qw(basename dirname);
use List::Util qw(sum0 uniq);

my $script_name    = qr/\.(?:p?sql|pgsql|ddl|dump|dmp|backup)(?:\.gz)?\z/i;
my $companion_name = qr/\.(?:csv|tsv|json|md|toml)\z/i;
my $conversions    = 0;

# Each input has a `name`, a `path`, the `folder` of its relative paths, a `format`, its `bytes`, and the `scan` of its text. A migration also
# has its `tool`.
sub find {
  my @paths = @_;
  my @files = map { files_of_argument($_) } @paths;
  my $is_lone_file = @files == 1 && $files[0]{is_listed};
  @files = $is_lone_file ? Migrations::arrange_lone(@files) : Migrations::arrange(@files);
  my $has_migrations = grep { $_->{history} } @files;
  my (@chosen, @others);
  push @{ is_input($_, $is_lone_file, $has_migrations) ? \@chosen : \@others }, $_ for @files;
  Migrations::refuse_code(@files) unless grep { !MigrationTools::is_code($_->{path}) } @chosen;
  @chosen or die "it has no SQL file and no dump of PostgreSQL\n";
  Migrations::report(@chosen);
  # Flyway's callbacks are among the files more than once.
  my %described;
  my @inputs = map { $described{$_} //= describe($_, $is_lone_file ? 'it' : $_->{name}) } MigrationVersions::with_table(@chosen);
  my $references = join "\n", map { @{ $_->{scan}{references} } } @inputs;
  my @unused     = grep { index($references, basename($_)) < 0 } map { $_->{name} } @others;
  Report::left_out(Report::names(@unused), 'Only SQL files, dumps and the files that they read are loaded.') if @unused;
  @inputs = without_included(@inputs) or die "its scripts only include each other\n";
  my @names = map { $_->{name} } grep { !$_->{is_generated} } @inputs;
  Report::line(note => 'The files are read in this order: ' . Report::names(@names) . '.') if @names > @paths || $has_migrations > 1;
  return @inputs;
}

sub files_of_argument {
  my ($path) = @_;
  return { path => $path, name => basename($path), argument => $path, is_listed => 1 } unless -d $path && !-f "$path/toc.dat";
  return map { +{ path => $_, name => substr($_, length "$path/"), argument => $path } } in_order(files_in($path));
}

# A shell's `*` also lists the settings and programs that lie among migrations.
sub is_input {
  my ($file, $is_lone_file, $has_migrations) = @_;
  my $path = $file->{path};
  return 1 if $is_lone_file || $file->{history};
  return $path !~ $companion_name && -s $path if $file->{is_listed} && !$has_migrations;
  return is_script_or_dump($path);
}

sub is_script_or_dump { $_[0] =~ $script_name && -s $_[0] || archive_format($_[0]) }

sub files_in {
  my ($folder) = @_;
  opendir my $entries, $folder or die "$folder cannot be read: $!\n";
  return map { -d && !-l && !-f "$_/toc.dat" ? files_in($_) : $_ } map { "$folder/$_" } grep { !/\A\./ } readdir $entries;
}

# Roles come first, then schemas, other files, rows and constraints. Numbered files keep the order of their numbers.
sub in_order {
  my %keys = map { $_ => rank(basename($_)) . natural_key($_) } @_;
  return sort { $keys{$a} cmp $keys{$b} or $a cmp $b } @_;
}

sub natural_key { lc $_[0] =~ s/(\d+)/sprintf '%020s', $1/ger }

sub rank {
  local ($_) = @_;
  return 3 if /\Av?\d/i;
  return 0 if /(?<![a-z])drop(?![a-z])/i;
  return 1 if /globals|\Aroles\./i;
  return 2 if /schema|structure|ddl|tables|pre.?data/i;
  return 5 if /constraint|index|foreign|post.?data/i;
  return 4 if /data(?!base)|insert|seed|rows/i;
  return /create/i ? 2 : 3;
}

sub without_included {
  my @inputs = @_;
  my %included;
  # `\ir` is relative to its script, and `\i` to the script that psql was started with.
  my @folders = uniq map { $_->{folder} } @inputs;
  for my $input (@inputs) {
    for my $target (@{ $input->{scan}{includes} }) {
      my ($path) = grep { -f } map { "$_/$target" } $input->{folder}, @folders;
      $included{ realpath($path) } = 1 if defined $path;
    }
  }
  return grep { !$included{ realpath($_->{path}) } } @inputs;
}

sub start_of {
  read Operation::open_file('<', $_[0]), my $start, 4096;
  return $start // '';
}

# An unpacked tar archive has the same header as a directory dump.
sub archive_format {
  my ($path) = @_;
  return -f "$path/restore.sql" ? 'tar' : 'directory' if -f "$path/toc.dat";
  my $start = -f $path ? start_of($path) : '';
  return $start =~ /\APGDMP/ ? 'custom' : $start =~ /\Atoc\.dat\0/ ? 'tar' : undef;
}

sub describe {
  my ($file, $subject) = @_;
  my $path  = $file->{path};
  my $input = { %$file, subject => $subject, path => realpath($path), folder => realpath(dirname($path)) };
  convert($input, 'is a damaged gzip file', qw(gzip -dcq)) if -f $path && start_of($path) =~ /\A\x1f\x8b/;
  if (my $format = archive_format($input->{path})) { describe_archive($input, $format) }
  else                                             { describe_script($input) }
  $input->{bytes} = sum0 map { -s } -d $path ? files_in($path) : $input->{path};
  return $input;
}

sub describe_archive {
  my ($input, $format) = @_;
  if (-d $input->{path}) {
    require_whole_tables($input);
    link_large_objects($input) if $format eq 'tar';
  }
  my $schema = Operation::temporary_file();
  my $list   = eval {
    Process::run({ sandboxed => 1, out => $schema }, qw(pg_restore --schema-only --file=-), $input->{path});
    Process::output({ sandboxed => 1 }, qw(pg_restore --create --list), $input->{path});
  };
  if (!defined $list) {
    my $reason = $@ =~ s/\Apg_restore has failed/pg_restore cannot read $input->{subject}/r;
    Report::line(fix => 'Convert it to SQL with the newer version: `pg_restore --file=dump.sql FILE`.') if $reason =~ /unsupported version/;
    die $reason;
  }
  ($input->{database}) = $list =~ /^;\s+dbname: (.*)$/m;
  Report::left_out("The settings and privileges of the database in $input->{name}", 'pg_restore only restores them with --create.')
    if $list =~ /^\d+; \d+ \d+ (?:DATABASE PROPERTIES|ACL - DATABASE) /m;
  @$input{qw(is_archive format scan)} = (1, "pg_dump, $format format", Scan::of($schema));
}

# pg_restore accepts a cut file of rows, unless it is compressed.
sub require_whole_tables {
  my ($input) = @_;
  for my $path (grep { m{/\d+\.dat\z} && -s } files_in($input->{path})) {
    my $file = Operation::open_file('<', $path);
    seek $file, -16, 2 if -s $path > 16;
    read $file, my $end, 16;
    $end =~ /(?:\\\.\s*|\n\r?\n)\z/ or die 'the file ' . basename($path) . " in $input->{subject} is truncated\n";
  }
}

# In an unpacked tar archive, pg_restore looks for the lists of large objects under other names than they have.
sub link_large_objects {
  my ($input) = @_;
  my @files = files_in($input->{path});
  return unless grep { m{/blobs_\d+\.toc\z} } @files;
  my $folder = $input->{path} = Operation::path('converted-' . ++$conversions);
  mkdir $folder and chmod 0755, $folder or die "$folder cannot be created: $!\n";
  link $_, "$folder/" . basename($_) =~ s/\Ablobs_(\d+)\.toc\z/$1.dat/r or die "$_ cannot be linked: $!\n" for @files;
}

sub describe_script {
  my ($input) = @_;
  -s $input->{path} or $input->{history} or die "$input->{subject} is empty\n";
  my $start = start_of($input->{path});
  my $utf16 = $start =~ /\A(?:\xff\xfe|\xfe\xff)/ ? 'UTF-16' : $start =~ /\A(?:[\t-~]\0){8}/ ? 'UTF-16LE' : $start =~ /\A(?:\0[\t-~]){8}/ ? 'UTF-16BE' : '';
  convert($input, 'is damaged UTF-16', 'iconv', '-f', $utf16, '-t', 'UTF-8') if $utf16;
  $start = start_of($input->{path});
  die "$input->{subject} is an archive that was converted to UTF-16, as PowerShell's `>` does. Write it with `pg_dump --file`\n" if $start =~ /\APGDMP/;
  die "$input->{subject} is a dump of $1, not of PostgreSQL\n" if $start =~ /^-- (MySQL|MariaDB) dump \d/m && $start =~ /`/;
  die "$input->{subject} is not a dump of PostgreSQL\n" if $start =~ /\0/;
  $input->{scan} = Scan::of(Operation::open_file('<', $input->{path}));
  Migrations::recognise_late($input);
  rewrite_migration($input) if $input->{tool} && !MigrationTools::traits($input->{tool})->{uses_psql};
  $input->{format}  = $input->{scan}{tool} ? "$input->{scan}{tool}, SQL" : 'SQL';
  $input->{is_undo} = index($start, Undo::mark()) == 0;
  $input->{is_save} = Save::is_of_lab($input->{path});
  restore_encoding($input) if $utf16;
}

sub rewrite_migration {
  my ($input) = @_;
  my $path = Operation::path('converted-' . ++$conversions);
  my $out  = Operation::open_file('>', $path);
  my $has_changed = MigrationText::rewrite($input, Operation::open_file('<', $input->{path}), $out);
  close $out or die "$path cannot be written: $!\n";
  if ($has_changed) {
    Operation::require_free_disk();
    chmod 0644, $path;
    @$input{qw(path scan)} = ($path, Scan::of(Operation::open_file('<', $path)));
  }
  else { unlink $path }
  # A migration that was pasted from a dump is no dump, and need not have its closing comment.
  @{ $input->{scan} }{qw(tool open_dumps)} = ('', {});
}

# psql has to get the encoding that the script declares.
sub restore_encoding {
  my ($input) = @_;
  return if Process::finish(Process::start({ sandboxed => 1 }, 'grep', '-qaP', '[\x80-\xff]', $input->{path})) == 1 << 8;
  Report::line(note => "$input->{name} is UTF-16. If PowerShell's `>` wrote it, its code page may have garbled non-ASCII characters. "
      . 'Check them, or write the dump with `pg_dump --file`.');
  my $declared = uc($input->{scan}{encoding} // 'UTF8');
  return if $declared =~ /\A(?:UTF-?8|UNICODE|SQL_ASCII)\z/;
  convert($input, "is UTF-16 with characters that its declared encoding $declared lacks. PowerShell's code page may have garbled them",
    qw(iconv -f UTF-8 -t), $declared =~ s/\AWIN(?=\d)/CP/r =~ tr/_/-/r);
}

sub convert {
  my ($input, $problem, @command) = @_;
  my $path = Operation::path('converted-' . ++$conversions);
  my %files = (in => Operation::open_file('<', $input->{path}), out => Operation::open_file('>', $path));
  my $status = Process::finish(Process::start({ sandboxed => 1, %files }, @command));
  Operation::require_free_disk();
  $status == 0 or die "$input->{subject} $problem\n";
  chmod 0644, $path;
  $input->{path} = $path;
}

1;
