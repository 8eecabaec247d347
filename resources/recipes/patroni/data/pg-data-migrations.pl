# Recognises the conventions of migration tools, so that migrations are applied only upwards, and in their tool's order.
package Migrations;
use strict;
use warnings;
use File::Basename qw(basename);
use List::Util qw(any uniq);

my $extension = qr/\.(?:p?sql|pgsql)(?:\.gz)?\z/i;
my $versioned = qr/\AV(\d+(?:[._]\d+)*)(?:__.*)?$extension/;

# The tools that keep the way down in a file of its own. The `-down` of db-migrate is also an ordinary word, as in
# `drill-down.sql`, so it only counts beside its `-up`.
sub tool_of_down_file {
  my ($path, $exists) = @_;
  local $_ = basename($path);
  return 'golang-migrate or SQLx' if /\.down$extension/i;
  return 'Diesel or Hasura'       if /\Adown$extension/i;
  return 'Flyway'                 if /\AU\d+(?:[._]\d+)*__.*$extension/;
  return 'Postgrator'             if /\A\d+\.undo(?:\..*)?$extension/;
  return 'yoyo'                   if /\.rollback$extension/i;
  return 'db-migrate'             if /[-_]down$extension/ && $exists->{ $path =~ s/down(?=$extension)/up/r };
  return;
}

sub without_down_files {
  my @paths  = @_;
  my %exists = map { $_ => 1 } @paths;
  if (any { basename($_) eq 'sqitch.plan' } @paths) {
    Report::line(fix => 'Name the scripts of its folder `deploy`, in the order of the plan.');
    die "it is a project of Sqitch, whose order is in sqitch.plan, and Quorate does not read that\n";
  }
  my %tools = map { my $tool = tool_of_down_file($_, \%exists); $tool ? ($_ => $tool) : () } @paths;
  for my $tool (sort(uniq(values %tools))) {
    my @names = map { m{((?:[^/]+/(?=down\.))?[^/]+)\z} } sort grep { $tools{$_} eq $tool } keys %tools;
    Report::left_out(Report::names(@names), "By the convention of $tool, such files undo migrations.");
  }
  return grep { !$tools{$_} } @paths;
}

# Sorts Flyway's files among themselves: by version across all folders, and then the repeatable ones by name.
sub in_flyway_order {
  my @paths = @_;
  return @paths unless any { basename($_) =~ $versioned && basename($_) =~ /__/ } @paths;
  my (%keys, %names_by_version);
  for my $path (@paths) {
    local $_ = basename($path);
    die "$_ is a baseline of Flyway, which replaces earlier migrations. Remove either it or them\n" if /\AB\d+(?:[._]\d+)*__.*$extension/;
    $keys{$path} = 0        if /\AbeforeMigrate(?:__.*)?$extension/;
    $keys{$path} = "2 $_"   if /\AR__.*$extension/;
    $keys{$path} = 3        if /\AafterMigrate(?:__.*)?$extension/;
    my ($version) = /$versioned/ or next;
    my $key = $keys{$path} = join ' ', 1, map { sprintf '%020s', $_ } split /[._]/, $version =~ s/(?:[._]0+)+\z//r;
    die "$names_by_version{$key} and $_ are migrations of Flyway with the same version\n" if $names_by_version{$key};
    $names_by_version{$key} = $_;
  }
  Report::line(note => "The migrations are named by Flyway's convention, and are applied in its order.");
  my @sorted = sort { $keys{$a} cmp $keys{$b} or $a cmp $b } keys %keys;
  return map { exists $keys{$_} ? shift @sorted : $_ } @paths;
}

# The tools that keep both ways in one file, each with the comment that begins a section. It captures the direction.
my %markers = (
  goose             => qr/\A--\s*\+goose\s+(up|down)\b/i,
  'sql-migrate'     => qr/\A--\s*\+migrate\s+(up|down)\b/i,
  dbmate            => qr/\A--\s*migrate:(up|down)\b/,
  'node-pg-migrate' => qr/\A--[\s-]*(up|down)\s+migration[\s-]*\z/i,
  Play              => qr/\A(?:--|#)[\s-]*!(Up|Down)s\s*\z/,
  MyBatis           => qr{\A--\s*//\s*\@(UNDO)\b},
  tern              => qr{\A---- create above / (drop) below ----},
);

# Returns the section that a line begins, or nothing.
sub section_at {
  my ($text, $line) = @_;
  return map { $text =~ $markers{$_} ? { tool => $_, is_up => lc $1 eq 'up', line => $line } : () } sort keys %markers;
}

# Returns a script for sed that empties the markers and the way down, so that errors keep their line numbers.
sub way_up_script {
  my @sections = @_;
  return join ';', map {
    my ($section, $next) = @sections[$_, $_ + 1];
    $section->{line} . ($section->{is_up} ? '' : ',' . ($next ? $next->{line} : '$')) . 's/.*//';
  } 0 .. $#sections;
}

1;
