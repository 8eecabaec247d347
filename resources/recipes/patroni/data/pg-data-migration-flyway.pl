# Selects and orders the files of Flyway as its command `migrate` does on an empty database.
package MigrationFlyway;
use strict;
use warnings;
use File::Basename qw(basename);
use List::Util qw(any maxstr);

my $sql      = MigrationTools::extension();
my $version  = qr/\d+(?:[._]\d+)*/;
my $callback = qr/\A((?:before|after)[A-Z][A-Za-z]+|createSchema)(?:__.*)?$sql/;

# Returns the history of these files, or nothing. Flyway merges all its folders.
sub history {
  my @files = @_;
  return unless any { basename($_->{path}) =~ /\A(?:[VB]$version|R)__.*$sql/ } @files;
  my (%versioned, %baselines, %callbacks, @repeatable, @code);
  for my $file (@files) {
    local $_ = basename($file->{path});
    if    (/\AV($version)(?:__.*)?$sql/) { add_version(\%versioned, $1, $file) }
    elsif (/\AB($version)__.*$sql/)      { add_version(\%baselines, $1, $file) }
    elsif (/\AR__.*$sql/)                { push @repeatable, $file }
    elsif (/$callback/)                  { push @{ $callbacks{$1} }, $file }
    elsif (/\A(?:V$version|R)__/ && MigrationTools::is_code($file->{path})) { push @code, $file }
  }
  my $baseline = maxstr(keys %baselines) // '';
  my @versions = ($baselines{$baseline} // (), @versioned{ sort grep { $_ gt $baseline } keys %versioned });
  my $on   = sub { map { by_description(@{ $callbacks{$_} // [] }) } @_ };
  my $each = sub { map { ($on->('beforeEachMigrate'), $_, $on->('afterEachMigrate')) } @_ };
  my @applied = (
    $on->(qw(afterConnect beforeValidate afterValidate beforeMigrate)),
    $each->(@versions),
    $on->('afterVersioned', @repeatable ? 'beforeRepeatables' : ()),
    $each->(by_description(@repeatable)),
    $on->(qw(afterMigrateApplied afterMigrate)),
  );
  my @own = (values %versioned, values %baselines, @repeatable, map { @$_ } values %callbacks);
  $_->{is_callback} = 1 for map { @$_ } values %callbacks;
  my ($statement_callback) = $on->(qw(beforeEachMigrateStatement afterEachMigrateStatement));
  die "$statement_callback->{name} is a callback of Flyway for each statement, which Quorate cannot run\n" if $statement_callback;
  return { tool => 'Flyway', applied => \@applied, own => \@own, code => \@code, placeholders(@files) };
}

# The key sorts as text in the order of the versions. Trailing zeros do not count.
sub add_version {
  my ($files, $number, $file) = @_;
  my $key = join ' ', map { sprintf '%030s', $_ } split /[._]/, $number =~ s/(?:[._]0+)+\z//r;
  die "$files->{$key}{name} and $file->{name} are migrations of Flyway with the same version\n" if $files->{$key};
  $files->{$key} = $file;
}

sub description    { basename($_[0]{path}) =~ s/$sql//r =~ tr/_/ /r }
sub by_description { sort { description($a) cmp description($b) or $a->{path} cmp $b->{path} } @_ }

sub placeholders {
  my %settings = map { MigrationTools::read_properties($_->{path}) } grep { basename($_->{path}) eq 'flyway.conf' } @_;
  my ($schema) = split /\s*,\s*/, $settings{'flyway.defaultSchema'} // $settings{'flyway.schemas'} // 'public';
  return (
    schema             => $schema,
    keeps_placeholders => ($settings{'flyway.placeholderReplacement'} // '') eq 'false',
    values             => {
      'flyway:defaultSchema' => $schema, 'flyway:user' => 'postgres', 'flyway:database' => Operation::default_database(),
      map { /\Aflyway\.placeholders\.(.+)/ ? ($1 => $settings{$_}) : () } keys %settings,
    },
  );
}

1;
