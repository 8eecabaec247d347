# Lets psql and pg_restore read the inputs into a new scratch server, and starts again as long as stand-ins can avoid errors.
package Read;
use strict;
use warnings;
use File::Basename qw(basename);

my $max_attempts = 50;

# The errors of statements that would have worked outside of a transaction block.
my $needs_autocommit = qr/\A(?:25001|2D000|55P04|55006)\z/;

# Returns the `errors`, the state `before` the files, and the databases that a dump has `named` or that it was `aimed_at`.
sub all {
  my ($inputs, $live, $stand_ins) = @_;
  ATTEMPT: for my $attempt (1 .. $max_attempts) {
    my $reading = { live => $live, stand_ins => $stand_ins, may_retry => $attempt < $max_attempts, errors => [], unlisted => {}, named => {} };
    set_up($reading);
    for my $input (@$inputs) { read_input($reading, $input) or next ATTEMPT }
    return $reading;
  }
}

sub set_up {
  my ($reading) = @_;
  my ($live, $stand_ins) = @$reading{qw(live stand_ins)};
  Operation::without_files(sub { Scratch::create($live) });
  my $session = Session->new('scratch');
  $stand_ins->create_roles($session, $live);
  copy_lab($session, $live) if Operation::is_adding();
  $stand_ins->create_objects($session);
  $reading->{before} = { roles => Roles::all($session), grants => Roles::grants($session) };
  remember($reading, $_) for grep { $_->{name} ne 'template1' } values %{ Catalog::databases($session) };
}

# Any database can be the target of a `\connect`, so `--add` needs all of them.
sub copy_lab {
  my ($session, $live) = @_;
  $session->run('DROP DATABASE postgres') if $live->{databases}{postgres};
  for my $database (grep { $_->{allows_connections} && $_->{name} ne 'template1' } values %{ $live->{databases} }) {
    my $name = $database->{name};
    $database->{version} = Catalog::version(Session->new('live', $name));
    $session->run(Catalog::create_statement($database, $name) . ' STRATEGY file_copy');
    my ($error) = Transfer::database('live', $name, $name);
    die "`--add` works on a copy of the lab's database $name, which cannot be made: $error\n" if defined $error;
    $session->run(Catalog::property_statements($database));
  }
}

sub remember {
  my ($reading, $database) = @_;
  my $session = Session->new('scratch', $database->{name});
  $reading->{before}{databases}{ $database->{name} } = {
    %$database,
    version => Catalog::version($session),
    Operation::is_adding() ? (contents => Catalog::contents($session), objects => Client::objects($session)) : (),
  };
}

# A file continues in the database in which the one before has ended, as with `psql -f a -f b`.
sub target_of {
  my ($reading, $input) = @_;
  my $session  = Session->new('scratch');
  my $existing = Catalog::databases($session);
  my $named    = $input->{database};
  my $target   = $reading->{current} // Operation::default_database();
  $target = $named     if defined $named && $named ne 'template1' && ($existing->{$named} || $reading->{live}{databases}{$named});
  $target = 'postgres' if $input->{scan}{tool} eq 'pg_dumpall' && !$input->{scan}{has_appended_dump};
  return $target if $existing->{$target};
  my $owner = $reading->{live}{roles}{ Operation::client() } ? Operation::client() : 'postgres';
  my $model = $reading->{live}{databases}{$target} // $existing->{template1};
  $session->run(Catalog::create_statement({ %$model, owner => $owner }, $target) . ' STRATEGY file_copy');
  remember($reading, Catalog::databases($session)->{$target});
  return $target;
}

# Returns false if the attempt has to be repeated.
sub read_input {
  my ($reading, $input) = @_;
  my $target = target_of($reading, $input);
  my $errors = Errors->new($input->{name}, $reading->{unlisted});
  $errors->add(loss => %$_) for @{ $input->{problems} // [] };
  my $needs_retry;
  my $log = ServerLog->new(sub {
    my ($error) = @_;
    $needs_retry = 1 if $reading->{may_retry} && $reading->{stand_ins}->learn($error);
    ($needs_retry, $input->{in_transaction}) = (1, 0) if $reading->{may_retry} && $input->{in_transaction} && $error->{state} =~ $needs_autocommit;
    die "the node's disk is full\n" if $error->{state} eq '53100';
    # A migration tool stops at any error.
    my $kind = $reading->{stand_ins}->explains($error) ? 'expected' : $input->{tool} || Errors::costs_data($error) ? 'loss' : 'error';
    $errors->add($kind, %$error, tool => $input->{tool});
  });
  my ($output, $results) = map { Operation::temporary_file() } 1, 2;
  my $pid = start_reader($reading, $input, $target, $output, $results);
  my $monitor = sub {
    return Sandbox::signal('KILL', $pid) if $needs_retry;
    $log->follow;
    Operation::require_free_disk();
    report_progress($input, $pid);
  };
  my $status = Process::monitored($monitor, sub { Process::finish($pid) });
  $log->follow;
  $log->flush;
  return 0 if $needs_retry;
  die Process::failure('the reader', $status, $output), "\n" if $status & 127;
  if ($input->{is_archive}) { check_archive_end($input, $status, $output, $errors) }
  else                      { check_script_end($input, $status, $output, $errors, $log) }
  push @{ $reading->{errors} }, $errors->finish;
  ($reading->{search_paths}{ $input->{history} }) = Process::text_of($results) =~ /(.*)\n\z/ if keeps_session($input);
  note_databases($reading, $input, @{ $log->{connections} });
  return 1;
}

sub note_databases {
  my ($reading, $input, $first, @later) = @_;
  my $tool = $input->{scan}{tool};
  $reading->{named}{$_} = 1 for $tool eq 'pg_dumpall' ? @later : $tool && @later ? $later[-1] : ();
  $reading->{aimed_at}{$first} = 1 if $tool eq 'pg_dump' && !@later;
  $reading->{current} = $tool eq 'pg_dumpall' ? undef : $later[-1] // $first;
}

# psql prints this path in its errors, and derives those of `\ir` from it.
sub script_path {
  my ($input) = @_;
  my $name = basename($input->{path});
  return "$input->{folder}/$name" eq $input->{path} && $name ne '-' ? $name : $input->{path};
}

sub start_reader {
  my ($reading, $input, $database, $output, $results) = @_;
  my %options = (sandboxed => 1, err => $output, folder => $input->{folder}, env => { PGDATABASE => $database, PGOPTIONS => ServerLog::client_settings() });
  return Process::start(\%options, qw(pg_restore -w --dbname=user=postgres), $input->{path}) if $input->{is_archive};
  my @steps = '--file=' . script_path($input);
  # The savepoints let psql report each error once, and go on if the user ignores errors.
  @steps = (qw(-v ON_ERROR_ROLLBACK=on -c BEGIN), @steps, qw(-c COMMIT)) if $input->{in_transaction};
  my $history = $input->{history} // {};
  my $path    = $reading->{search_paths}{$history};
  if (($history->{schema} // 'public') ne 'public') {
    my $schema = Session::identifier($history->{schema});
    unshift @steps, '-c', "CREATE SCHEMA IF NOT EXISTS $schema; SET search_path = $schema, public";
  }
  if (keeps_session($input)) {
    unshift @steps, '-c', "SELECT set_config('search_path', " . Session::literal($path) . ', false)' if defined $path;
    push @steps, '-At', '-c', 'SHOW search_path';
    $options{out} = $results;
  }
  return Process::start(\%options, qw(psql -Xqw -v VERBOSITY=terse), @steps);
}

# Most tools apply all migrations through one connection, so that the search_path of one reaches the next.
sub keeps_session { $_[0]{history} && !MigrationTools::traits($_[0]{tool})->{resets_session} }

sub report_progress {
  my ($input, $pid) = @_;
  my $counters = Process::output({ sandboxed => 1 }, sub { my $file; print <$file> if open $file, '<', "/proc/$pid/io" });
  my ($bytes)  = $counters =~ /^rchar: (\d+)/m;
  my $is_known = defined $bytes && $bytes < $input->{bytes};
  Report::line(progress => "Reading $input->{name}" . ($is_known ? sprintf ': %d %%', 100 * $bytes / $input->{bytes} : ''));
}

sub check_archive_end {
  my ($input, $status, $output, $errors) = @_;
  return if $status == 0;
  my $last = '';
  seek $output, 0, 0;
  while (my $line = <$output>) {
    return if $line =~ /\Apg_restore: warning: errors ignored on restore/ && @{ $errors->{list} };
    $last = $1 if $line =~ /\Apg_restore: error: (.*)/;
  }
  die "pg_restore cannot read $input->{subject}: " . ($last || "wait status $status") . "\n";
}

# psql accepts a file that ends inside COPY or inside a transaction without an error.
sub check_script_end {
  my ($input, $status, $output, $errors, $log) = @_;
  my $scan = $input->{scan};
  @{ $log->{connections} } or die Process::failure('psql', $status, $output), "\n";
  $errors->read_psql_output($output, script_path($input));
  $errors->add(loss => message => 'psql has stopped at the last error, and has not read the rest of the file') if $status != 0;
  $errors->add(loss => message => 'a transaction has no COMMIT, so PostgreSQL has rolled it back') if $log->has_open_transaction;
  my ($tool) = sort keys %{ $scan->{open_dumps} };
  if ($scan->{open_copy} && $log->{last_tag} eq 'COPY') {
    $errors->add(loss => line => $scan->{open_copy}, message => 'the file is truncated: the rows of this COPY do not end with \.');
  }
  elsif ($tool && ($scan->{has_version} || $scan->{open_copy} || $tool eq 'pg_dumpall')) {
    $errors->add(loss => message => "the file is truncated or was edited: the closing comment of $tool is missing");
  }
  elsif ($tool) { $input->{lacks_end} = 1 }
}

1;
