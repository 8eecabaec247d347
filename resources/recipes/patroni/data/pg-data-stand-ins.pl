# Creates what a file expects from its original server: roles, databases, tablespaces, collations, and schemas for extensions.
# The errors of one attempt to read the file name the stand-ins for the next.
package StandIns;
use strict;
use warnings;

sub new {
  my ($class, @inputs) = @_;
  my $self  = bless { map { $_ => {} } qw(role database tablespace collation schema created_by_file) }, $class;
  my @scans = map { $_->{scan} } @inputs;
  $self->{role}{$_}     = 1 for grep { is_role_name($_) } map { keys %{ $_->{named_roles} } } @scans;
  $self->{database}{$_} = 1 for map { keys %{ $_->{foreign_locales} } } @scans;
  delete $self->{role}{$_} for map { keys %{ $_->{created_roles} } } @scans;
  return $self;
}

sub is_role_name { length $_[0] < 64 && $_[0] !~ /\A(?:pg_|(?:public|none|current_user|current_role|session_user)\z)/ && utf8::decode(my $copy = $_[0]) }
sub names        { sort keys %{ $_[0]{ $_[1] } } }

# Returns whether another attempt can avoid the error.
sub learn {
  my ($self, $error) = @_;
  my ($tag, $message) = @$error{qw(tag message)};
  if ($message =~ /\Arole "(.*)" already exists/ && delete $self->{role}{$1}) { return $self->{created_by_file}{$1} = 1 }
  return 0 if $tag =~ /\A(?:DROP|REASSIGN)/;
  my ($kind, $name) = $message =~ /\A(role|database|tablespace|collation|schema) "(.*?)"(?: for encoding "\w+")? does not exist/ or return 0;
  return 0 if $kind eq 'role'       && (!is_role_name($name) || $self->{created_by_file}{$name});
  return 0 if $kind eq 'database'   && $tag =~ /\A[A-Z]/;
  return 0 if $kind eq 'schema'     && $tag ne 'CREATE EXTENSION';
  return 0 if $kind eq 'tablespace' && $tag =~ /TABLESPACE|GRANT|REVOKE|COMMENT/;
  return 0 if $kind eq 'collation'  && !(($name) = $name =~ /\A(?:pg_catalog\.)?((?:[a-z]{2,3}[_-][A-Z]{2}|C\.)[\w.@-]*)\z/);
  return !$self->{$kind}{$name}++;
}

# Whether the error only comes from something that the scratch server had before the file.
sub explains {
  my ($self, $error) = @_;
  my ($tag, $message) = @$error{qw(tag message)};
  return Roles::is_of_lab($1) if $message =~ /\Arole "(.*)" already exists/;
  return 0 if Operation::is_adding() || !%{ $self->{database} };
  return $tag eq 'CREATE DATABASE' && $message =~ /\Ainvalid LC_\w+ locale name/ || $message =~ /is being used by logical replication subscription/;
}

# A role that the lab has is copied, without its password if it is one of the lab's own.
sub create_roles {
  my ($self, $session, $live) = @_;
  my %wanted = (%{ $self->{role} }, map { $_ => 1 } grep { Operation::is_adding() || Roles::is_of_lab($_) } keys %{ $live->{roles} });
  my @names  = sort keys %wanted;
  $session->run(
    map({ 'CREATE ROLE ' . Session::identifier($_) } grep { $_ ne 'postgres' } @names),
    map({ Roles::alter_statements($_) } grep { defined } @{ $live->{roles} }{@names}),
    Operation::is_adding() ? Roles::grants_among($live->{grants}, \%wanted) : (),
  );
}

sub create_objects {
  my ($self, $session) = @_;
  $session->run(map { 'CREATE TABLESPACE ' . Session::identifier($_) . " LOCATION ''" } $self->names('tablespace'));
  my $existing = Catalog::databases($session);
  for my $name ($self->names('database')) {
    my $quoted = Session::identifier($name);
    $session->run("CREATE DATABASE $quoted TEMPLATE template0 STRATEGY file_copy") unless $existing->{$name};
    # A database with a subscription cannot be dropped, so it outlasts a file that drops it and then fails to create it.
    Session->new('scratch', $name)->run("CREATE SUBSCRIPTION quorate_stand_in CONNECTION '' PUBLICATION unused WITH (connect = false, slot_name = NONE)");
  }
  my @statements = (
    map({ 'CREATE SCHEMA IF NOT EXISTS ' . Session::identifier($_) } $self->names('schema')),
    map({ qq{CREATE COLLATION IF NOT EXISTS pg_catalog."$_" (provider = icu, locale = '} . icu_locale($_) . "')" } $self->names('collation')),
  ) or return;
  $session->run('ALTER DATABASE template0 ALLOW_CONNECTIONS true');
  Session->new('scratch', $_)->run(@statements) for $session->column('SELECT datname FROM pg_database');
}

sub icu_locale { $_[0] =~ /\A([a-z]+)[_-]([A-Z]+)/ ? "$1-$2" : 'en-US-u-va-posix' }

# Removes the roles of wrong hints, and the protection of the databases.
sub release {
  my ($self, $session, $before, $live) = @_;
  my $roles     = Roles::all($session);
  my $unchanged = Session::text_array(grep { !$live->{roles}{$_} && Roles::are_equal($roles->{$_}, $before->{roles}{$_}) } $self->names('role'));
  $session->run_generated(<<~"SQL");
    SELECT format('DROP ROLE %I', rolname) FROM pg_roles r WHERE rolname = ANY ($unchanged)
      AND NOT EXISTS (SELECT FROM pg_shdepend WHERE refobjid = r.oid) AND NOT EXISTS (SELECT FROM pg_auth_members WHERE r.oid IN (roleid, member))
      AND NOT EXISTS (SELECT FROM pg_db_role_setting WHERE setrole = r.oid)
    SQL
  $session->run("DELETE FROM pg_subscription WHERE subname = 'quorate_stand_in'");
}

sub drop_unused_schemas {
  my ($self, $session) = @_;
  $session->run_generated("SELECT format('DROP SCHEMA %I', nspname) FROM pg_namespace n WHERE nspname = ANY (" . Session::text_array($self->names('schema'))
      . ') AND NOT EXISTS (SELECT FROM pg_depend WHERE refclassid = n.tableoid AND refobjid = n.oid)');
}

sub report {
  my ($self, @new_roles) = @_;
  my %names = map { $_ => Report::names($self->names($_)) } qw(database tablespace collation schema);
  my $roles = Report::names(grep { $self->{role}{$_} } @new_roles);
  Report::line(note => "Roles that the file only names are created: $roles.")                                     if $roles;
  Report::line(note => "Schemas that the file expects for its extensions are created: $names{schema}.")           if $names{schema};
  Report::line(note => "Collations that the lab lacks are created with ICU, whose order can differ: $names{collation}.") if $names{collation};
  Report::left_out("The locale and encoding of $names{database}", "The file names none that the lab has, so the lab's own are used.") if $names{database};
}

1;
