# A superuser's connection through psql, to the server `live` or `scratch`. An error ends the session and throws.
package Session;
use strict;
use warnings;

my ($field_end, $row_end, $result_end) = map { "\x1f$_\x1e" } qw(field row result);

# These override whatever a file or a user has set for a database or a role. Parallel workers could not connect during a rename.
my $settings = join ' ', map { "-c $_" } 'default_transaction_isolation=read\ committed', qw(
  role=postgres search_path=pg_catalog client_min_messages=error standard_conforming_strings=on datestyle=ISO timezone=UTC
  statement_timeout=0 transaction_timeout=0 idle_session_timeout=0 idle_in_transaction_session_timeout=0 lock_timeout=60s
  event_triggers=off jit=off synchronous_commit=local client_connection_check_interval=1s default_transaction_read_only=off
  synchronize_seqscans=off work_mem=4MB maintenance_work_mem=32MB session_preload_libraries= local_preload_libraries=
  max_parallel_workers_per_gather=0 wal_compression=lz4
);

# A file can drop `postgres`. In the live server, a session in template1 would block the CREATE DATABASE of clients.
my %maintenance_database = (live => 'postgres', scratch => 'template1');

# The processes of closed sessions count towards the node's limit until they are reaped.
my @closed;

sub identifier { '"' . ($_[0] =~ s/"/""/gr) . '"' }
sub literal    { q{'} . ($_[0] =~ s/'/''/gr) . q{'} }
sub text_array { 'ARRAY[' . join(', ', map { literal($_) } @_) . ']::text[]' }

# Options for Process::start. The database is not an argument, because a name with `=` would be taken for a connection string.
sub client_options {
  my ($server, $database, %environment) = @_;
  my $user = $server eq 'scratch' ? Scratch::inspector() : 'postgres';
  return (
    sandboxed => $server eq 'scratch',
    env => { PGDATABASE => $database, PGUSER => $user, PGOPTIONS => $settings, PGAPPNAME => 'pg-data', PGCONNECT_TIMEOUT => 60, %environment },
  );
}

sub new {
  my ($class, $server, $database) = @_;
  @closed = grep { !Process::has_ended($_) } @closed;
  pipe my $child_in, my $requests  or die "pipe: $!\n";
  pipe my $results,  my $child_out or die "pipe: $!\n";
  $requests->autoflush(1);
  my $errors  = Operation::temporary_file();
  my %options = client_options($server, $database // $maintenance_database{$server}, PGCLIENTENCODING => 'UTF8');
  my $pid     = Process::start({ %options, in => $child_in, out => $child_out, err => $errors },
    qw(psql -XAtqw -v ON_ERROR_STOP=1 -F), $field_end, '-R', $row_end);
  return bless { pid => $pid, requests => $requests, results => $results, errors => $errors }, $class;
}

sub DESTROY { push @closed, $_[0]{pid} // () }

# Sends statements without waiting for them. At most one of them may return rows.
sub submit {
  my ($self, @statements) = @_;
  print { $self->{requests} } map({ "$_;\n" } @statements), "\\echo $result_end\n";
}

sub has_result {
  my ($self, $seconds) = @_;
  vec(my $handles = '', fileno $self->{results}, 1) = 1;
  return select($handles, undef, undef, $seconds) > 0;
}

sub result {
  my ($self) = @_;
  my $text = '';
  until ($text =~ s/\n?$result_end\n\z//) {
    Process::tick() until $self->has_result(0.5);
    sysread $self->{results}, $text, 65536, length $text
      or die Process::failure('a query', Process::finish(delete $self->{pid}), $self->{errors}), "\n";
  }
  return map { [split /$field_end/, $_, -1] } split /$row_end/, $text;
}

sub rows   { my $self = shift; $self->submit(@_); $self->result }
sub run    { shift->rows(@_); return }
sub column { map { $_->[0] } shift->rows(@_) }
sub value  { (shift->column(@_))[0] }
sub pairs  { +{ map { @$_ } shift->rows(@_) } }

sub begin {
  my ($self, $isolation) = @_;
  $self->run("BEGIN ISOLATION LEVEL $isolation");
  $self->{is_in_transaction} = 1;
}

# A transaction that reads thousands of tables would fill the server's lock table.
sub rows_releasing_locks {
  my ($self, $query) = @_;
  return $self->rows($self->{is_in_transaction} ? ('SAVEPOINT reading', $query, 'ROLLBACK TO reading', 'RELEASE reading') : $query);
}

# Runs the statements that a query returns.
sub run_generated { $_[0]->run($_[0]->column($_[1])) }

1;
