# Reads the files in which Sqitch, Drizzle, Liquibase, Atlas and Supabase say which migrations they apply.
package MigrationPlans;
use strict;
use warnings;
use File::Basename qw(basename dirname);
use JSON::PP ();
use List::Util qw(any first uniq);

my $sql = MigrationTools::extension();

# Returns a history for each plan among these files.
sub histories {
  my @files   = @_;
  my %by_path = map { $_->{path} => $_ } @files;
  my $named   = sub { my ($end) = @_; grep { $_->{path} =~ m{/$end\z} } @files };
  return (
    map({ sqitch($_, \%by_path) } $named->(qr/sqitch\.plan/)),
    map({ drizzle($_, \%by_path) } $named->(qr/_journal\.json/)),
    map({ atlas($_, \%by_path) } $named->(qr/atlas\.sum/)),
    map({ supabase($_, \%by_path) } $named->(qr/config\.toml/)),
    liquibase(\@files, $named->(qr/[^\/]+\.(?:xml|ya?ml|json)/)),
  );
}

sub matching {
  my ($by_path, $pattern) = @_;
  return @$by_path{ sort grep { /$pattern/ } keys %$by_path };
}

sub require_file { $_[0] // die "$_[1]{name} names $_[2], which is not among the files\n" }
sub text_of      { Process::text_of(Operation::open_file('<', $_[0]{path})) }

# If a change is reworked, its earlier script has the name of a tag between the two.
sub sqitch {
  my ($plan, $by_path) = @_;
  my $folder = dirname($plan->{path});
  my @lines  = map { /\A\s*\+?\s*([^\s#%\[]+)/ } split /\n/, text_of($plan);
  my @applied;
  while (defined(my $change = shift @lines)) {
    next if $change =~ /\A@/;
    my $rework = first { $lines[$_] eq $change } 0 .. $#lines;
    my @names  = map { "deploy/$change$_.sql" } defined $rework ? grep({ /\A@/ } @lines[0 .. $rework]) : '';
    my ($script) = map { $by_path->{"$folder/$_"} // () } @names;
    push @applied, require_file($script, $plan, $names[0] // "$change twice without a tag");
  }
  return { tool => 'Sqitch', applied => \@applied, own => [matching($by_path, qr{\A\Q$folder\E/(?:deploy|revert|verify)/})] };
}

# A folder with one file arrives as that file, so the journal can be outside of `meta`.
sub drizzle {
  my ($journal, $by_path) = @_;
  my $folder  = dirname($journal->{path}) =~ s{/meta\z}{}r;
  my $entries = eval { JSON::PP::decode_json(text_of($journal))->{entries} };
  ref $entries eq 'ARRAY' && !grep { ref ne 'HASH' || !defined $_->{tag} || ($_->{when} // '') !~ /\A\d+\z/ } @$entries
    or die "$journal->{name} is not a valid journal of Drizzle\n";
  my @applied = map {
    utf8::encode(my $name = "$_->{tag}.sql");
    my $file = require_file($by_path->{"$folder/$name"}, $journal, $name);
    $file->{created_at} = $_->{when};
    $file;
  } @$entries;
  return { tool => 'Drizzle', applied => \@applied, own => [matching($by_path, qr{\A\Q$folder\E/\d[^/]*$sql})] };
}

# An empty database starts at the last checkpoint. Atlas also keeps its checksums beside the files of other tools.
sub atlas {
  my ($sums, $by_path) = @_;
  my $folder = dirname($sums->{path});
  my @own    = matching($by_path, qr{\A\Q$folder\E/[^/]*$sql});
  return if any { (Migrations::tool_of($_, $by_path) // 'Atlas') ne 'Atlas' || $_->{path} =~ m{/V\d[^/]*\z} } @own;
  my $start = first { any { /\A-- atlas:checkpoint\b/ } MigrationTools::first_lines($own[$_]{path}) } reverse 0 .. $#own;
  return { tool => 'Atlas', applied => [@own[($start // 0) .. $#own]], own => \@own };
}

# As `supabase db reset` does, it also loads the seed.
sub supabase {
  my ($config, $by_path) = @_;
  return unless text_of($config) =~ /^project_id\s*=/m;
  my $folder = dirname($config->{path});
  my @own    = matching($by_path, qr{\A\Q$folder\E/migrations/\d+_[^/]*\.sql\z}) or return;
  push @own, $by_path->{"$folder/seed.sql"} // ();
  return { tool => 'Supabase', applied => \@own, own => \@own };
}

sub liquibase {
  my ($files, @candidates) = @_;
  my @changelogs = grep { any { /\bdatabaseChangeLog\b/ } MigrationTools::first_lines($_->{path}) } @candidates or return;
  my %includes   = map { $_->{path} => [liquibase_includes($_, $files)] } @changelogs;
  my %is_included = map { $_->{path} => 1 } map { @$_ } values %includes;
  my @roots = grep { !$is_included{ $_->{path} } } @changelogs;
  @roots == 1 or die 'it has no single root among the changelogs of Liquibase: ' . Report::names(map { $_->{name} } @roots ? @roots : @changelogs) . "\n";
  my (@applied, %is_seen);
  while (my $file = shift @roots) {
    next if $is_seen{ $file->{path} }++;
    if   ($includes{ $file->{path} }) { unshift @roots, @{ $includes{ $file->{path} } } }
    else                              { push @applied, $file }
  }
  my @formatted = grep { (Migrations::tool_of($_, {}) // '') eq 'Liquibase' } @$files;
  return { tool => 'Liquibase', applied => \@applied, own => [uniq @applied, @formatted] };
}

# Returns the files that a changelog in XML, YAML or JSON includes.
sub liquibase_includes {
  my ($changelog, $files) = @_;
  my $text = text_of($changelog) =~ s/<!--.*?-->//gsr =~ s/^\s*#.*//mgr;
  if ($text =~ /<changeSet\b|\bchangeSet"?\s*:/) {
    Report::line(fix => 'Convert it to SQL with `liquibase update-sql`, or run Liquibase against the lab.');
    die "$changelog->{name} is a changelog of Liquibase whose changes are not SQL files\n";
  }
  my @included;
  while ($text =~ /\binclude(All)?\b.*?\b(?:file|path)"?\s*[:=]\s*["']?(?:classpath\*?:)?([^"'\s,}]+)/gs) {
    my ($is_folder, $target) = ($1, $2);
    push @included, find_included($changelog, $files, $target, $is_folder);
  }
  return @included;
}

# A path is relative to the changelog, or to a search path that can lie above the user's folder.
sub find_included {
  my ($changelog, $files, $target, $is_folder) = @_;
  my @parts = grep { !/\A\.{0,2}\z/ } split m{/}, $target;
  my $end   = $is_folder ? qr{/.*\.(?:sql|xml|ya?ml|json)\z} : qr/\z/;
  my $folder = dirname($changelog->{path});
  for my $start (qr/\A\Q$folder\E/, qr//) {
    for my $tail (map { join '/', @parts[$_ .. $#parts] } 0 .. $#parts) {
      my @found = sort { $a->{path} cmp $b->{path} } grep { $_ != $changelog && $_->{path} =~ m{$start/\Q$tail\E$end} } @$files;
      return @found if @found == 1 || @found && $is_folder;
    }
  }
  return require_file(undef, $changelog, $target);
}

1;
