# The verbs that change a unit's files. Each takes the options and the operands, and returns the exit code.
package Systemctl::Verbs::Edit;

use v5.14;
use warnings;
use Systemctl::Directives;
use Systemctl::Files qw(read_file write_file remove_file);
use Systemctl::Units;

# Writes a drop-in, or with --full a whole unit file, and says at once if it cannot take effect.
sub edit {
  my ($options, @names) = @_;
  die "Only one unit can be edited at a time.\n" if @names > 1;
  my $unit = Systemctl::Units::load($names[0]);
  my $name = $unit->{name};
  die "Cannot edit $name: unit is masked.\n" if $unit->{load} eq 'masked';
  die "No files found for $name.\nRun 'systemctl edit --force --full $name' to create a new unit.\n" if !$unit->{path} && !$options->{force};
  die "Cannot replace $name, which the node's image defines. See: systemctl cat $name\n" if $options->{full} && $unit->{origin} ne 'user';
  my $drop_in = ($options->{'drop-in'} // 'override') =~ s/(?:\.conf)?\z/.conf/r;
  die "Invalid drop-in file name '$drop_in'.\n" if $drop_in =~ m{\A\.|/};
  my $path   = "$Systemctl::Units::admin_folder/$name" . ($options->{full} ? '' : ".d/$drop_in");
  my $before = read_file($path) // ($options->{full} && $unit->{path} ? read_file($unit->{path}) : undef) // '';
  my $after  = $options->{stdin} ? do { local $/; <STDIN> // '' } : edit_draft($unit, $before, !$options->{full});
  if ($after eq $before || $after !~ /\S/) {
    warn "$path: after editing, the new contents are empty or unchanged, not writing the file.\n";
    return 0;
  }
  write_file($path, $after);
  Systemctl::Units::forget();
  my $edited = Systemctl::Units::load($name);
  my @errors = Systemctl::Directives::list_errors($edited);
  warn "$_\n" for @errors ? @errors : ("Successfully installed edited file '$path'.", @{ $edited->{warnings} });
  warn "$name cannot start until you correct this. To discard your changes, run: systemctl revert $name\n" if @errors && $unit->{path} && $unit->{path} ne $path;
  return @errors ? 1 : 0;
}

my $keep_mark    = '### Anything between here and the comment below will become the contents of the drop-in file';
my $discard_mark = '### Edits below this comment will be discarded';

# Lets the user edit a text. As in systemd, the unit's own file is shown below a drop-in.
sub edit_draft {
  my ($unit, $text, $is_drop_in) = @_;
  my $draft = "$Systemctl::Units::admin_folder/.#$unit->{name}";
  return run_editor($draft, $text) if !$is_drop_in || !$unit->{path};
  my @limits = $unit->folders ? ('### runit starts this unit, so a drop-in can change only [Unit], [Install], ExecReload= and', '### the timeouts. For anything else, edit ' . $unit->script . ' instead.', '') : ();
  my @shown  = ("### $unit->{path}", map { "# $_" } split /\n/, read_file($unit->{path}) // '');
  my $edited = run_editor($draft, join "\n", $keep_mark, '', $text, $discard_mark, '', @limits, @shown, '');
  return $edited =~ s/^\Q$discard_mark\E.*//msr =~ s/^\Q$keep_mark\E\n+//mr =~ s/\n+\z/\n/r;
}

# Removes the drop-ins and masks of units, and the copies that hide a unit of the image or of a package.
sub revert {
  my ($options, @names) = @_;
  require Systemctl::Verbs::Install;
  for my $unit (map { Systemctl::Units::load($_) } @names) {
    die "Failed to revert unit: Unit $unit->{name} does not exist\n" if $unit->{load} eq 'not-found';
    Systemctl::Verbs::Install::unmask($options, $unit->{name});
    my $own_file  = "$Systemctl::Units::admin_folder/$unit->{name}";
    my $is_a_copy = $unit->{origin} eq 'user' && -f $own_file && !-l $own_file && Systemctl::Units::is_packaged($unit->{name});
    # The drop-ins of a template belong to its other instances too.
    my @drop_ins = grep { index($_, "$own_file.d/") == 0 } @{ $unit->{drop_ins} };
    for my $path (@drop_ins, $unit->{replacement} // (), $is_a_copy ? $own_file : ()) {
      remove_file($path);
      warn "Removed '$path'.\n" if !$options->{quiet};
    }
    rmdir "$own_file.d";
  }
  return 0;
}

sub run_editor {
  my ($draft, $text) = @_;
  -t STDIN or die "Cannot edit units if not on a tty.\n";
  my ($editor) = grep { length } @ENV{qw(SYSTEMD_EDITOR EDITOR VISUAL)}, 'editor';
  write_file($draft, $text);
  my $status = system split(' ', $editor), $draft;
  my $edited = read_file($draft);
  remove_file($draft);
  return $status == 0 && defined $edited ? $edited : die "The editor $editor has failed, so nothing was changed.\n";
}

1;
