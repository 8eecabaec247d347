# The verbs that change what starts with the node. Each takes the options and the operands, and returns the exit code.
package Systemctl::Verbs::Install;

use v5.14;
use warnings;
use Systemctl::Files qw(rooted write_file remove_file list_folder make_folder);
use Systemctl::Jobs;
use Systemctl::Runsv;
use Systemctl::State;
use Systemctl::Units;

my $admin_folder = $Systemctl::Units::admin_folder;

# The units that a mask has disabled. runit knows nothing of masks, and would start them with the node.
my $suspended = rooted('/var/lib/systemctl/enabled-before-mask');

sub load_existing {
  my ($verb, @names) = @_;
  return map {
    my $unit = Systemctl::Units::load($_);
    $unit->{load} ne 'not-found' || $verb eq 'disable' && Systemctl::State::is_enabled($unit)
      ? $unit
      : die "Failed to $verb unit: Unit $unit->{name} does not exist\n";
  } @names;
}

sub with_companions { Systemctl::Jobs::reach(sub { grep { $_->{origin} eq 'user' && $_->suffix eq 'service' && $_->{path} } Systemctl::Units::load_named($_[0], 'Also') }, @_) }

# Returns the links that systemd creates for a user's unit.
sub list_links {
  my ($unit) = @_;
  return if $unit->{origin} ne 'user';
  my @links = (map({ "$_.wants/$unit->{name}" } $unit->words('WantedBy')), map({ "$_.requires/$unit->{name}" } $unit->words('RequiredBy')), $unit->words('Alias'));
  return map { "$admin_folder/$_" } grep { !/\.\./ && $_ ne $unit->{name} } @links;
}

sub create_link {
  my ($options, $link, $target) = @_;
  make_folder($link =~ s{/[^/]*\z}{}r);
  symlink $target, $link or die "$link cannot be created: $!\n";
  warn "Created symlink '$link' → '$target'.\n" if !$options->{quiet};
}

sub remove_link {
  my ($options, $link) = @_;
  remove_file($link);
  warn "Removed '$link'.\n" if !$options->{quiet};
}

sub run_now {
  my ($options, $verb, @units) = @_;
  return 0 if !$options->{now};
  require Systemctl::Verbs::Control;
  return Systemctl::Verbs::Control::run_jobs($options, $verb, Systemctl::Jobs->can($verb), @units);
}

sub enable {
  my ($options, @names) = @_;
  my @units = map { with_default_instance($_) } load_existing('enable', map { link_file($options, $_) } @names);
  for my $unit (with_companions(@units)) {
    my $obstacle = Systemctl::Jobs::find_obstacle($unit);
    die "Failed to enable unit: $obstacle\n" if $obstacle;
  }
  for my $unit (with_companions(@units)) {
    if (!$unit->is_installable) {
      warn "$unit->{name} has no installation config (WantedBy=, RequiredBy=, Also= or Alias= in [Install]), so it is not meant to be enabled.\n";
      next;
    }
    $unit->kind->set_enabled($unit, 1);
    create_link($options, $_, $unit->{path}) for grep { !lstat } list_links($unit);
  }
  return run_now($options, 'start', @units);
}

sub with_default_instance {
  my ($unit) = @_;
  my $instance = $unit->is_template && $unit->get('DefaultInstance') or return $unit;
  return Systemctl::Units::load($unit->{name} =~ s/@/\@$instance/r);
}

# `enable` also takes the path of a unit file outside the search path. Returns the unit's name.
sub link_file {
  my ($options, $word) = @_;
  my ($name) = $word =~ m{\A/.*?([^/]+\.\w+)\z} or return $word;
  -f $word or die "Failed to enable unit: Unit $word does not exist\n";
  create_link($options, "$admin_folder/$name", $word) if Systemctl::Units::load($name)->{load} eq 'not-found';
  Systemctl::Units::forget();
  return $name;
}

sub disable {
  my ($options, @names) = @_;
  my @units = load_existing('disable', @names);
  for my $unit (with_companions(@units)) {
    $unit->kind->set_enabled($unit, 0);
    remove_file("$suspended/$unit->{name}");
    remove_link($options, $_) for grep { -l && !Systemctl::Units::is_mask($_) } list_links($unit);
  }
  return run_now($options, 'stop', @units);
}

# Debian's packages call this with --preset-mode=enable-only when they are installed. A node enables nothing by itself.
sub preset {
  my ($options) = @_;
  die "The option --root is not supported in a node.\n" if ($options->{root} // '/') ne '/';
  die "A node has no presets. Use enable or disable.\n" if ($options->{'preset-mode'} // '') ne 'enable-only';
  return 0;
}

sub mask {
  my ($options, @names) = @_;
  my @units = map { Systemctl::Units::load($_) } @names;
  for my $unit (@units) {
    my $link = "$admin_folder/$unit->{name}";
    next if Systemctl::Units::is_mask($link);
    die "Failed to mask unit: File '$link' already exists\n" if lstat $link;
    warn "Unit $unit->{name} does not exist, proceeding anyway.\n" if $unit->{load} eq 'not-found';
    create_link($options, $link, '/dev/null');
    next if !$unit->folders || !$unit->kind->is_enabled($unit);
    write_file("$suspended/$unit->{name}", '');
    $unit->kind->set_enabled($unit, 0);
  }
  return run_now($options, 'stop', grep { $_->{load} ne 'not-found' } @units);
}

sub unmask {
  my ($options, @names) = @_;
  for my $unit (map { Systemctl::Units::load($_) } @names) {
    warn "Unit $unit->{name} does not exist, proceeding anyway.\n" if $unit->{load} eq 'not-found';
    remove_link($options, $_) for grep { Systemctl::Units::is_mask($_) } "$admin_folder/$unit->{name}";
    next if !-e "$suspended/$unit->{name}";
    $unit->kind->set_enabled($unit, 1);
    remove_file("$suspended/$unit->{name}");
  }
  return 0;
}

# Each command reads the unit files anew, so this only has runit take up new folders, and reports the user's files that cannot take effect.
sub reload_files {
  my @known = Systemctl::Units::list_known();
  Systemctl::Runsv::await_supervisor($_) for map { $_->folders } grep { $_->{origin} eq 'folder' } @known;
  my @written = grep { !-l "$admin_folder/$_" && /\.(?:service|socket|timer|path|mount|target)(?:\.d)?\z/ } list_folder($admin_folder);
  my $code    = 0;
  for my $unit (Systemctl::Units::distinct(map { Systemctl::Units::load(s/\.d\z//r) } @written)) {
    next if $unit->{load} ne 'loaded';
    require Systemctl::Directives;
    my @errors = Systemctl::Directives::list_errors($unit);
    warn "$unit->{name}: $_\n" for @errors ? @errors : @{ $unit->{warnings} };
    # A user's own unit fails when it is started. One of ours runs on without the change, which must not look like a success.
    $code = 1 if @errors && $unit->{origin} ne 'user';
  }
  return $code;
}

1;
