# The verb `save`: writes a script in the layout of pg_dumpall. That program can omit neither a table nor single passwords, so it only
# writes the roles, and pg_dump writes each database.
package Save;
use strict;
use warnings;

# A file that starts with this line has the privileges of the lab's client already, so its load grants no others.
sub mark { '-- Saved by Quorate, with the privileges of the client role ' . Operation::client() . ".\n" }

# Whether a script is the dump of a lab. Saves of 0.5.0 and earlier lack the mark, but create the lab's roles, as pg_dumpall does.
sub is_of_lab {
  read Operation::open_file('<', $_[0]), my $start, 2**20;
  $start =~ s/\A\xef\xbb\xbf|\r//g;
  return 1 if index($start, mark()) == 0;
  my ($globals) = $start =~ /\A--\n-- PostgreSQL database cluster dump\n(.*?)^\\connect /ms or return 0;
  return !grep { index($globals, "\nCREATE ROLE $_;\n") < 0 } Operation::client(), 'replicator';
}

sub run {
  my ($path) = @_;
  my $plan = Operation::stored('prepared');
  my $out  = Operation::open_file('>', $path);
  my $monitor = sub { Operation::require_free_disk(); Report::line(progress => sprintf 'Saving: %d MiB', (-s $out) / 2**20) };
  my $session   = Session->new('live');
  my %saved     = (path => $path, snapshot => Undo::transaction_snapshot($session));
  my $databases = Catalog::databases($session);
  delete $databases->{template1} unless Catalog::has_objects(Session->new('live', 'template1'));
  my @names = grep { $databases->{$_} } $plan ? Check::replaced_names($plan) : sort keys %$databases;
  Report::left_out("The database $_", 'It allows no connections.') for grep { !$databases->{$_}{allows_connections} } @names;
  @names = grep { $databases->{$_}{allows_connections} } @names;

  Dump::append($out, $plan ? Undo::header($plan, $session, $databases) : mark());
  $saved{roles_from} = -s $out;
  my @roles = write_roles($out, $session);
  Operation::store(saved => { %saved, roles_to => -s $out }) if $plan;
  my @contents = Process::monitored($monitor, sub { map { write_database($out, $databases->{$_}) } @names });
  end_file($out, $path);

  Report::line(format => 'pg_dumpall, SQL');
  Report::contents(\@names, @contents);
  describe_roles(@roles);
}

sub end_file {
  my ($out, $path) = @_;
  Dump::append($out, "\n--\n-- PostgreSQL database cluster dump complete\n--\n\n");
  close $out or die "$path cannot be written: $!\n";
}

sub write_roles {
  my ($out, $session) = @_;
  my $before = Roles::all($session);
  my $script = Process::output({ Session::client_options('live', 'template1') },
    qw(pg_dumpall -w --globals-only --no-role-passwords --encoding=UTF8 --database=template1));
  # A load can create or drop its roles at any moment.
  my %roles = (%$before, %{ Roles::all($session) });
  for my $name (map { $_->{quoted} } grep { Roles::is_staged($_) } values %roles) {
    $script =~ s/^(?:(?:CREATE|ALTER|COMMENT ON) ROLE|GRANT .* TO) \Q$name\E[ ;].*\n//mg;
  }
  $script =~ s/--\n-- PostgreSQL database cluster dump complete\n--\n+\z//;
  my @roles = grep { !Roles::is_staged($_) } @roles{ sort keys %roles };
  Dump::append($out, $script);
  Dump::append_statements($out, map { Roles::password_statement($_) } grep { $_->{password} ne '' && !Roles::is_of_lab($_->{name}) } @roles);
  return @roles;
}

# The properties come last, because a setting such as default_transaction_read_only would stop the restore.
sub write_database {
  my ($out, $database, $present_name) = @_;
  my $name       = $database->{name};
  my $connection = $name =~ /\A\w+\z/a ? $name : '-reuse-previous=on ' . Session::identifier("dbname='" . ($name =~ s/(['\\])/\\$1/gr) . "'");
  die "the name of the database $name has a line break, which psql cannot read\n" if $name =~ /[\r\n]/;
  Dump::append_statements($out, Catalog::create_statement($database, $name)) if $name ne 'postgres' && $name ne 'template1';
  Dump::append($out, "\\connect $connection\n\n");
  my $dump = Dump->new('live', $present_name // $name, Dump::without_canary());
  $dump->write_all($out);
  # All databases share the names of databases and roles, so these must not be converted to the encoding of this one.
  Dump::append_statements($out, "SET client_encoding = 'SQL_ASCII'") if $database->{locale} !~ /\AENCODING 'UTF8'/;
  Dump::append_statements($out, Catalog::property_statements($database));
  return Catalog::contents($dump->session);
}

sub describe_roles {
  my @roles     = @_;
  my $count     = grep { !Roles::is_of_lab($_->{name}) } @roles;
  my @protected = map { $_->{name} } grep { $_->{password} ne '' } @roles;
  my @own       = grep { Roles::is_of_lab($_) } @protected;
  my @users     = grep { !Roles::is_of_lab($_) } @protected;
  Report::line(has => Report::counted($count, 'role')) if $count;
  Report::left_out('The passwords of ' . Report::names(@own), 'Each lab has its own.') if @own;
  Report::line(note => 'The file has the password hashes of ' . Report::names(@users) . '.') if @users;
}

1;
