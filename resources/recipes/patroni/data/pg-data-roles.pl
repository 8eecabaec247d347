# Reads the roles of a server, and makes the statements that give them to another one.
package Roles;
use strict;
use warnings;

# The lab's servers and clients log in with these, so no file changes them.
sub is_of_lab { my ($name) = @_; scalar grep { $_ eq $name } 'postgres', 'replicator', Operation::client() }

sub is_staged { index($_[0]{comment}, Operation::staging_prefix()) == 0 }

sub all {
  my ($session) = @_;
  my %flags = (
    SUPERUSER => 'rolsuper', INHERIT => 'rolinherit', CREATEROLE => 'rolcreaterole', CREATEDB => 'rolcreatedb', LOGIN => 'rolcanlogin',
    REPLICATION => 'rolreplication', BYPASSRLS => 'rolbypassrls',
  );
  my $flags = join ', ', map { "CASE WHEN $flags{$_} THEN '$_' ELSE 'NO$_' END" } sort keys %flags;
  my %roles;
  @{ $roles{ $_->[0] } }{qw(name quoted attributes expiry password comment)} = @$_ for $session->rows(<<~"SQL");
    SELECT rolname, quote_ident(rolname), concat_ws(' ', $flags, 'CONNECTION LIMIT', rolconnlimit), rolvaliduntil, rolpassword,
      shobj_description(oid, 'pg_authid')
    FROM pg_authid WHERE rolname !~ '^pg_'
    SQL
  my %settings = Catalog::grouped($session->rows('SELECT rolname, unnest(rolconfig) FROM pg_roles'));
  $roles{$_}{settings} = [map { @$_ } @{ $settings{$_} // [] }] for keys %roles;
  delete $roles{ Scratch::inspector() };
  return \%roles;
}

sub password_statement { "ALTER ROLE $_[0]{quoted} PASSWORD " . ($_[0]{password} eq '' ? 'NULL' : Session::literal($_[0]{password})) }

sub alter_statements {
  my ($role) = @_;
  my $name = $role->{quoted};
  return (
    "ALTER ROLE $name $role->{attributes}" . ($role->{expiry} eq '' ? '' : " VALID UNTIL '$role->{expiry}'"),
    password_statement($role),
    "COMMENT ON ROLE $name IS " . Session::literal($role->{comment}),
    "ALTER ROLE $name RESET ALL",
    map { "ALTER ROLE $name " . Catalog::set_clause($_) } @{ $role->{settings} },
  );
}

sub are_equal { $_[0] && $_[1] && join("\n", alter_statements($_[0])) eq join("\n", alter_statements($_[1])) }

# Memberships and privileges on parameters, by their GRANT statement.
sub grants {
  my ($session) = @_;
  return { map { $_->[0] => { revoke => $_->[1], member => $_->[2], role => $_->[3] } } $session->rows(<<~'SQL') };
    SELECT format('GRANT %s TO %s WITH ADMIN %s, INHERIT %s, SET %s', roleid::regrole, member::regrole,
        bool_or(admin_option)::text, bool_or(inherit_option)::text, bool_or(set_option)::text),
      format('REVOKE %s FROM %s CASCADE', roleid::regrole, member::regrole), pg_get_userbyid(member), pg_get_userbyid(roleid)
    FROM pg_auth_members WHERE oid >= 16384 GROUP BY roleid, member
    UNION ALL
    SELECT format('GRANT %s ON PARAMETER %I TO %I %s', privilege_type, parname, name, CASE WHEN is_grantable THEN 'WITH GRANT OPTION' END),
      format('REVOKE %s ON PARAMETER %I FROM %I CASCADE', privilege_type, parname, name), name, name
    FROM pg_parameter_acl, aclexplode(paracl), coalesce(pg_get_userbyid(nullif(grantee, 0)), 'public') AS name WHERE grantee <> 10
    SQL
}

# The statements of the grants whose roles are all built in or among the given ones.
sub grants_among {
  my ($grants, $roles) = @_;
  return grep { !grep { !$roles->{$_} && !/\A(?:pg_|public\z)/ } @{ $grants->{$_} }{qw(member role)} } sort keys %$grants;
}

# Compares the scratch server with its state before the files, and returns what has to change in the live server.
sub changes {
  my ($session, $before, $live, $is_undo) = @_;
  my ($roles, $grants) = (all($session), grants($session));
  my (@created, @altered, @protected);
  for my $name (sort keys %$roles) {
    my ($role, $present) = ($roles->{$name}, $live->{roles}{$name});
    if (!$present) { push @created, $role; next }
    next if are_equal($role, $before->{roles}{$name});
    # Many dumps are made without passwords.
    $role->{password} = $present->{password} if $role->{password} eq '' && !$before->{roles}{$name} && !$is_undo;
    $role->{expiry} ||= 'infinity' if $present->{expiry};
    push @{ is_of_lab($name) ? \@protected : \@altered }, $role unless are_equal($role, $present);
  }
  my $earlier = $is_undo ? $live->{grants} : Operation::is_adding() ? $before->{grants} : {};
  return {
    defined   => scalar(grep { !$before->{roles}{$_} } keys %$roles),
    created   => \@created,
    altered   => \@altered,
    protected => \@protected,
    dropped   => [grep { !$roles->{$_} && $live->{roles}{$_} } sort keys %{ $before->{roles} }],
    grants    => { map { $_ => $grants->{$_} } grep { !$live->{grants}{$_} } keys %$grants },
    revokes   => [map { $earlier->{$_}{revoke} } grep { !$grants->{$_} } grants_among($earlier, $roles)],
  };
}

1;
