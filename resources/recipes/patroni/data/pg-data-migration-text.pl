# Rewrites a migration into what its tool sends to the server. Each line keeps its number, for the errors.
package MigrationText;
use strict;
use warnings;
use List::Util qw(any);

# These comments end a statement, which then needs no semicolon.
my $statement_end = qr/\A--\s*(?:\+(?:goose|migrate)\s+StatementEnd|changeset\s|bun:split)/i;

# The directives of goose, sql-migrate, dbmate, SQLx, Atlas, tern, Liquibase, yoyo and graphile-migrate. Flyway goes by the statements.
my $without_transaction = qr/
  \A--.*(?:no[ -]?transaction|transaction(?:al)?:\s*false|txmode\ none|disable-tx) | \A(?!--).*\bCONCURRENTLY\b
/xi;

sub content { $_[0] =~ s/\A(?:\xef\xbb\xbf)?\s*|\s+\z//gr }

# Reads `$in`, and writes to `$out`. Sets `in_transaction` and the `problems` of the input. Returns whether a line has changed.
sub rewrite {
  my ($input, $in, $out) = @_;
  my $traits = MigrationTools::traits($input->{tool});
  my $marker = $traits->{marker} // qr/(?!)/;
  my $state  = { input => $input, traits => $traits, is_applied => !has_up_marker($in, $marker), delimiter => ';' };
  my ($has_changed, $has_begun);
  $input->{in_transaction} = 1;
  add_problem({ %$state, line => 1 }, "$input->{tool} needs a comment that begins the way up, and this file has none", 'Add that comment.')
    if $traits->{needs_marker} && $state->{is_applied};
  while (my $line = <$in>) {
    my $text = content($line);
    $state->{line}++;
    ($state->{is_applied}, $has_begun) = (is_up($1), 1) if $text =~ $marker;
    # Directives for the whole file can stand before its first section.
    if ($state->{is_applied} || !$has_begun) {
      add_problem($state, "$input->{tool} does not know this comment, so what follows may be a way down", 'Correct its spelling.')
        if $traits->{mistyped} && $text =~ $traits->{mistyped} && $text !~ $marker;
      follow_directives($state, $text) if $text =~ /\A--/;
      $input->{in_transaction} = 0     if $text =~ $without_transaction;
      add_problem($state, "this statement stands before the section that $input->{tool} applies", 'Move it into that section.')
        if !$state->{is_applied} && $text =~ /\A(?!--|#).*;\z/;
    }
    my $new = $state->{is_applied} && !$state->{skips_changeset} && $text !~ $marker ? rewrite_line($state, $line =~ s/\n\z//r, $text) : '';
    $has_changed = 1 if "$new\n" ne $line && $new ne $line;
    print {$out} "$new\n" or die "$input->{name} cannot be rewritten: $!\n";
  }
  return $has_changed;
}

sub is_up { scalar $_[0] =~ /\A(?:up|migration)\z/i }

sub has_up_marker {
  my ($in, $marker) = @_;
  my $is_found;
  while (!$is_found and my $line = <$in>) { $is_found = content($line) =~ $marker && is_up($1) }
  seek $in, 0, 0;
  return $is_found;
}

# A problem counts as an error that loses data. Only the first of its kind in a file is kept.
sub add_problem {
  my ($state, $message, $fix) = @_;
  push @{ $state->{input}{problems} }, { line => $state->{line}, message => $message, fix => $fix } unless $state->{reported}{$message}++;
}

sub follow_directives {
  my ($state, $text) = @_;
  my $tool = $state->{input}{tool};
  $state->{placeholder} = lc $1 eq 'on' ? qr/\$\{(\w+)[^{}]*\}/ : undef if $tool eq 'goose' && $text =~ /\+goose\s+ENVSUB\s+(on|off)/i;
  $state->{delimiter} = $1 if $text =~ /\A--\s*(?:\@DELIMITER|atlas:delimiter)\s+(\S+)/;
  follow_liquibase($state, $text) if $tool eq 'Liquibase';
}

# Without a context or a label, Liquibase applies the changesets of all of them.
sub follow_liquibase {
  my ($state, $text) = @_;
  my %attributes = map { s/\A"(.*)"\z/$1/r } $text =~ /\s(\w+):\s?("[^"]*"|\S+)/g;
  my @systems    = split /\s*,\s*/, lc($attributes{dbms} // 'all');
  my $is_for_us  = !(any { /\A(?:!postgresql|none)\z/ } @systems) && any { /\A(?:!|postgresql\z|all\z)/ } @systems;
  if ($text =~ /\A--\s*changeset\s/i) {
    my $is_on_request = grep { /@/ } map { $_ // () } @attributes{qw(context contextFilter labels)};
    $state->{skips_changeset} = !$is_for_us || $is_on_request || ($attributes{ignore} // '') eq 'true';
    $state->{delimiter}       = ($attributes{endDelimiter} // ';') =~ s/\\[nr]//gr;
  }
  elsif ($text =~ /\A--\s*property\s/i) { $state->{input}{history}{values}{ $attributes{name} // '' } //= $attributes{value} if $is_for_us }
  elsif (!$state->{skips_changeset} && $text =~ /\A--\s*(?:ignoreLines:|preconditions\s.*onFail:(?:MARK_RAN|CONTINUE))/i) {
    add_problem($state, 'Liquibase may skip what follows, and Quorate does not evaluate this comment', 'Convert it with `liquibase update-sql`.');
  }
}

sub rewrite_line {
  my ($state, $line, $text) = @_;
  my $input = $state->{input};
  return ';' if $text =~ $statement_end || $text ne '' && $text eq $state->{delimiter};
  return $line =~ s/--> statement-breakpoint/;/gr if $input->{tool} eq 'Drizzle';
  return $line if $text =~ /\A--/;
  return $line =~ s/;;/;/gr if $input->{tool} eq 'Play';
  add_problem($state, "Quorate runs each file in a session of its own, so this setting does not reach the migrations", 'Move it into the migrations.')
    if $input->{is_callback} && $input->{name} =~ /(?:beforeEachMigrate|afterConnect)/ && $text =~ /\ASET\s+(?:\w+\s+)?(?:ROLE|search_path|AUTHORIZATION)\b/i;
  my $placeholder = $state->{placeholder} // $state->{traits}{placeholder};
  return $line if !$placeholder || $input->{history}{keeps_placeholders};
  return $line =~ s/($placeholder)/value_of($state, "$1", "$2")/ger;
}

sub value_of {
  my ($state, $placeholder, $name) = @_;
  my $value = $state->{input}{history}{values}{$name};
  return $value if defined $value;
  my $where = $state->{input}{tool} eq 'Flyway' ? ', or set it in a file flyway.conf in the folder' : '';
  add_problem($state, "$placeholder is a placeholder of $state->{input}{tool}, whose value is unknown", "Replace it by its value$where.");
  return $placeholder;
}

1;
