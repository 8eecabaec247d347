# Finds the migrations among the user's files, and leaves those that their tool would apply, in its order.
#
# A history is what one run of a tool applies. It has the `tool`, the files that are `applied` in their order, all its `own` files, the
# migrations that are `code`, and the `values` of placeholders.
package Migrations;
use strict;
use warnings;
use File::Basename qw(basename dirname);
use List::Util qw(all any first uniq);

my $sql = MigrationTools::extension();

# Each file has a `path`, a `name`, and the `argument` that it is or is in. An applied migration gets its `history` and its `tool`.
sub arrange {
  my @files  = @_;
  my %exists = map { $_->{path} => $_ } @files;
  @files = without_down_files(\@files, \%exists);
  my @histories = MigrationPlans::histories(@files);
  push @histories, MigrationFlyway::history(unclaimed(\@files, @histories));
  push @histories, histories_by_folder([unclaimed(\@files, @histories)], \%exists);
  refuse_ambiguous([unclaimed(\@files, @histories)], \%exists, @histories);
  @files = in_order_of($_, @files) for @histories;
  return without_strangers(@files);
}

# A file that the user names alone is loaded whatever its name, so only its comments count.
sub arrange_lone {
  my ($file) = @_;
  return MigrationTools::tool_of_up_file($file->{path}, {}) || !tool_of($file, {}) ? $file : arrange($file);
}

# The scan of a whole script also finds the comments in a compressed or long one, and those of a tool that Quorate does not know.
sub recognise_late {
  my ($input) = @_;
  my $scan = $input->{scan};
  if (!$input->{tool} && $scan->{migration_tool}) {
    $input->{tool} = $scan->{migration_tool};
    Report::line(note => "$input->{name} has the comments of $input->{tool}, so only its way up is applied.");
  }
  return if $input->{tool} || keys %{ $scan->{directions} // {} } < 2;
  Report::line(fix => 'Remove the way down, or mark the two sections with `-- migrate:up` and `-- migrate:down`.');
  die "$input->{subject} seems to have a way up and a way down, but by no convention that Quorate knows\n";
}

# Names the conventions. A migration that is a program becomes a problem of the last one that is applied.
sub report {
  for my $history (uniq map { $_->{history} // () } @_) {
    my ($tool, $last) = ($history->{tool}, $history->{applied}[-1]);
    Report::line(note => "The migrations follow the convention of $tool, so they are applied only upwards, and in its order.");
    push @{ $last->{problems} }, map {
      +{ file => $_->{name}, message => "this migration is a program, which only $tool can run", fix => 'Run the tool against the lab (`quorate forward`).' }
    } @{ $history->{code} // [] };
  }
}

sub unclaimed {
  my ($files, @histories) = @_;
  my %is_claimed = map { $_ => 1 } map { @{ $_->{own} } } @histories;
  return grep { !$is_claimed{$_} } @$files;
}

sub names { Report::names(map { $_->{name} } @_) }

sub without_down_files {
  my ($files, $exists) = @_;
  my %by_tool;
  push @{ $by_tool{ MigrationTools::tool_of_down_file($_->{path}, $exists) // '' } }, $_ for @$files;
  Report::left_out(names(@{ $by_tool{$_} }), "By the convention of $_, such files undo migrations.") for grep { $_ } sort keys %by_tool;
  return @{ $by_tool{''} // [] };
}

# Returns the tool that the name or the comments of a file show, or nothing.
sub tool_of {
  my ($file, $exists) = @_;
  my $path = $file->{path};
  return if $path !~ $sql || !-f $path;
  my $by_name = MigrationTools::tool_of_up_file($path, $exists);
  return $by_name if $by_name;
  for my $line (grep { /\A(?:--|#)/ } MigrationTools::first_lines($path)) {
    return if $line =~ /\A-- PostgreSQL database/;
    return 'yoyo' if $line =~ /\A-- depends:\s*(\S*)/ && ($1 eq '' || $exists->{ dirname($path) . "/$1.sql" });
    my $tool = MigrationTools::tool_of_comment($line);
    return $tool if $tool;
  }
  return;
}

sub folder_of { dirname(MigrationTools::migration_path($_[0]{path})) }
sub name_of   { MigrationTools::migration_name($_[0]{path}) }
sub number_of { name_of($_[0]) =~ /\A0*(\d+)/ ? $1 : '' }

# Most tools only read the numbered files of one folder, and not every file has to show the tool.
sub histories_by_folder {
  my ($files, $exists) = @_;
  my %tools = map { $_ => scalar tool_of($_, $exists) } @$files;
  my @liquibase = grep { ($tools{$_} // '') eq 'Liquibase' } @$files;
  my @others    = unclaimed($files, { own => \@liquibase });
  my @histories = @liquibase ? liquibase_without_changelog(@liquibase) : ();
  for my $folder (uniq map { folder_of($_) } grep { $tools{$_} } @others) {
    my @near  = grep { folder_of($_) eq $folder } @others;
    my @tools = uniq map { $tools{$_} // () } @near;
    my @own   = grep { $tools{$_} || $_->{path} =~ $sql && (number_of($_) ne '' || "@tools" eq 'yoyo' && !$_->{is_listed}) } @near;
    $_->{tool} = $tools{$_} for @own;
    my $history = { tool => @tools == 1 ? $tools[0] : join(', ', @tools), own => \@own, code => [grep { MigrationTools::is_code($_->{path}) } @near] };
    $history->{applied} = [sorted($history->{tool}, @own)];
    my $settings = dirname($folder) . '/environments/development.properties';
    $history->{values} = { changelog => 'CHANGELOG', $exists->{$settings} ? MigrationTools::read_properties($settings) : () } if "@tools" eq 'MyBatis';
    push @histories, $history;
  }
  return @histories;
}

# `includeAll` sorts paths as text, but a changelog could also list them by their numbers.
sub liquibase_without_changelog {
  my @files   = @_;
  my @by_text = sort { $a->{path} cmp $b->{path} } @files;
  my @applied = (all { $_->{is_listed} } @files) ? @files : sort { Inputs::natural_key($a->{path}) cmp Inputs::natural_key($b->{path}) } @files;
  if (!$files[0]{is_listed} && "@applied" ne "@by_text") {
    Report::line(fix => 'Load a folder that also has the root changelog, or name the files in their order.');
    die "the order of its files for Liquibase depends on a changelog that is not among them\n";
  }
  return { tool => 'Liquibase', applied => \@applied, own => \@files };
}

sub sorted {
  my ($tool, @files) = @_;
  my $traits = MigrationTools::traits($tool);
  my %keys = map { $_ => $tool eq 'Diesel' ? name_of($_) =~ tr/-//dr : ($traits->{by_text} ? '' : sprintf '%030s', number_of($_)) . name_of($_) } @files;
  @files = sort { $keys{$a} cmp $keys{$b} } @files;
  my %by_number;
  for my $file (grep { $traits->{unique} && number_of($_) ne '' } @files) {
    my $other = $by_number{ number_of($file) } //= $file;
    die "$other->{name} and $file->{name} are migrations of $tool with the same version\n" if $other != $file;
  }
  return $tool eq 'yoyo' ? after_dependencies(@files) : @files;
}

sub after_dependencies {
  my @waiting = sort { (name_of($a) =~ /\Apost-apply/) <=> (name_of($b) =~ /\Apost-apply/) } @_;
  my %needs   = map { $_ => [map { /\A-- depends:(.*)/ ? split ' ', $1 : () } MigrationTools::first_lines($_->{path})] } @waiting;
  my (@sorted, %is_done);
  while (@waiting) {
    my $next = first { all { $is_done{$_} } @{ $needs{$_} } } @waiting;
    $next or die "$waiting[0]{name} is a migration of yoyo that depends on a missing one, on one in Python, or on itself\n";
    $is_done{ name_of($next) =~ s/$sql//r } = 1;
    push @sorted, $next;
    @waiting = grep { $_ != $next } @waiting;
  }
  return @sorted;
}

sub refuse_ambiguous {
  my ($scripts, $exists, @histories) = @_;
  my %by_argument;
  for my $history (@histories) {
    my ($first) = grep { !$_->{is_listed} } @{ $history->{applied} } or next;
    my $other = $by_argument{ $first->{argument} } //= $first;
    next if $other == $first;
    Report::line(fix => 'Name the folders that you need, in their order.');
    die "it has separate sets of migrations, whose order is unknown: one with $other->{name}, and one with $first->{name}\n";
  }
  my @candidates = grep { $_->{path} =~ $sql } uniq @$scripts, map { @{ $_->{applied} } } grep { $_->{tool} ne 'Sqitch' } @histories;
  my @down       = grep { looks_like_way_down($_, $exists) } @candidates;
  # A user who names nothing else wants these files.
  return if !@down || @down == @candidates;
  Report::line(fix => 'Name only the files that are to be applied.');
  die names(@down) . " may undo migrations, but by no convention that Quorate knows\n";
}

sub looks_like_way_down {
  my ($file, $exists) = @_;
  my $word = qr/(?:down|downs|downgrade|undo|rollback|rollbacks|revert)/i;
  my $path = $file->{path};
  return 1 if substr($path, length dirname($file->{argument})) =~ m{/$word/|/U\d[\d._]*__[^/]*\z};
  return $path =~ /[-_.]$word$sql/ && $exists->{ $path =~ s/[-_.]$word(?=$sql)//r };
}

# The migrations exchange their places, so that other listed files stay where they are.
sub in_order_of {
  my ($history, @files) = @_;
  my @applied    = @{ $history->{applied} };
  my %is_applied = map { $_ => 1 } @applied;
  my @skipped    = sort { $a->{name} cmp $b->{name} } grep { !$is_applied{$_} } @{ $history->{own} };
  Report::left_out(names(@skipped), "$history->{tool} does not apply them to an empty database.") if @skipped;
  @$_{qw(history tool)} = ($history, $_->{tool} // $history->{tool}) for @applied;
  my $places = keys %is_applied;
  return map { !$is_applied{$_} ? $_ : --$places ? shift @applied : @applied } unclaimed(\@files, { own => \@skipped });
}

# A folder with migrations often has scripts that no tool applies: a dump of the schema, queries, or seeds.
sub without_strangers {
  my @files = @_;
  my %tools = map { $_->{argument} => $_->{history}{tool} } grep { $_->{history} } @files;
  my @strangers = grep { !$_->{history} && $tools{ $_->{argument} } && Inputs::is_script_or_dump($_->{path}) } @files;
  Report::left_out(names(@strangers), "They are no migrations of $tools{ $strangers[0]{argument} }. To load one too, name it after the folder.") if @strangers;
  return unclaimed(\@files, { own => \@strangers });
}

# Explains why files without SQL cannot be loaded, if they are migrations.
sub refuse_code {
  my @code = grep { MigrationTools::is_code($_->{path}) } @_ or return;
  Report::line(fix => 'Run their tool against the lab (`quorate forward`), or load a dump of a migrated database.');
  die 'its migrations are programs, which only their own tool can run: ' . names(@code) . "\n";
}

1;
