# Runs the command lines of a unit, as in systemd.service(5).
# A command that fails the job is reported as { result }, with systemd's word for the failure, such as `exit-code` or `timeout`.
package Systemctl::Commands;

use v5.14;
use warnings;
use Systemctl::Clock qw(wait_until);
use Systemctl::Context;
use Systemctl::Events qw(log_about);
use Systemctl::ExitStatus qw(describe_exit name_failure);
use Systemctl::Kernel;
use Systemctl::Processes qw(reap);
use Systemctl::Syntax qw(split_words);

# Set by the supervisor, whose own output is the unit's log.
our $inherits_output = 0;

# Returns the commands of a directive as { key, prefixes, words }.
sub list {
  my ($unit, $key) = @_;
  my @commands;
  for my $line ($unit->all($key)) {
    my @parts = ([]);
    # Only a bare semicolon separates commands, so it is marked before quotes are resolved.
    for my $word (split_words($line =~ s/("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*')|(?<=\s);(?=\s)/$1 \/\/ "\0"/ger)) {
      if ($word eq "\0") { push @parts, [] } else { push @{ $parts[-1] }, $word }
    }
    for my $words (grep { @$_ } @parts) {
      $words->[0] =~ s/\A([-@:+!]*)//;
      push @commands, { key => $key, prefixes => $1, words => $words };
    }
  }
  return @commands;
}

sub expand_variables {
  my ($variables, @words) = @_;
  return map { /\A\$(\w+)\z/ ? split_words($variables->{$1} // '') : s{\$(?:\$|\{(\w+)\})}{defined $1 ? $variables->{$1} // '' : '$'}ger } @words;
}

# Starts a command, and returns its process number and whether its program could be executed.
sub spawn {
  my ($unit, $command, $output, %extra) = @_;
  my ($program, @words) = @{ $command->{words} };
  my $variables = eval {
    my $built = Systemctl::Context::build_environment($unit, %extra);
    @words = expand_variables($built, @words) if $command->{prefixes} !~ /:/;
    $built;
  } // do { log_about($unit, $@, 3); die { result => 'resources' } };
  unshift @words, $program if $command->{prefixes} !~ /@/;
  my $stays_root = $command->{prefixes} =~ /[+!]/ || $command->{key} ne 'ExecStart' && $unit->is_set('PermissionsStartOnly');
  my ($path) = $program =~ m{/} ? $program : grep { -x } map { "$_/$program" } split /:/, $Systemctl::Context::search_path;

  # The pipe closes when the program is executed, and otherwise carries the reason.
  pipe my $reader, my $writer or die "pipe: $!\n";
  my $pid = fork // die "fork: $!\n";
  if ($pid == 0) {
    eval {
      if ($output) { open $_, '>&', $output for \*STDOUT, \*STDERR }
      Systemctl::Context::enter($unit, $stays_root);
      %ENV = %$variables;
      no warnings 'exec';
      exec { $path // "/usr/bin/$program" } @words or die { step => 'EXEC', code => 203, reason => "$!" };
    };
    my $failure = ref $@ ? $@ : { step => 'EXEC', code => 203, reason => $@ };
    syswrite $writer, "Failed at step $failure->{step} spawning $program: $failure->{reason}";
    exit $failure->{code};
  }
  Systemctl::Processes::forget_exit($pid);
  close $writer;
  my $failure = do { local $/; <$reader> };
  log_about($unit, $failure, 3) if $failure;
  return ($pid, !$failure);
}

# Runs all commands of a directive, one after another. Options:
#
#   variables  more variables, such as MAINPID
#   check      a function that is called while a command runs, and may fail the job
#   accepts    a function that says whether a wait status other than 0 is a success
#   on_exit    a function that gets the wait status of each command, even of one that had to be killed
sub run {
  my ($unit, $key, %options) = @_;
  for my $command (list($unit, $key)) {
    my $status = run_one($unit, $command, %options);
    next if $status == 0 || $command->{prefixes} =~ /-/ || $options{accepts} && $options{accepts}->($status);
    my $role = $key eq 'ExecStart' && $unit->type eq 'oneshot' ? 'Main' : 'Control';
    log_about($unit, "$role process exited, " . describe_exit($status), 5) if $key ne 'ExecCondition';
    die { result => name_failure($status), exit => $status, command => "$key=@{ $command->{words} }" };
  }
}

sub run_one {
  my ($unit, $command, %options) = @_;
  # A daemon may keep its starter's output open, so a pipe would never end. /run has room even if the disk is full.
  my $output;
  if (!$inherits_output) {
    local $ENV{TMPDIR} = -w '/run' ? '/run' : '/tmp';
    open $output, '+>>', undef or die "A temporary file cannot be created: $!\n";
  }
  my ($pid) = spawn($unit, $command, $output, %{ $options{variables} // {} });
  my $timeout = $unit->timeout($command->{key} =~ /Stop/ ? 'Stop' : 'Start');
  my $has_ended = eval { wait_until($timeout, sub { defined reap($pid) or $options{check} && $options{check}->() && 0 }) };
  my $failure = $@;
  if (!$has_ended) {
    kill KILL => -$pid;
    wait_until(5, sub { defined reap($pid) });
  }
  $options{on_exit}->(reap($pid)) if $options{on_exit};
  if ($output) {
    seek $output, 0, 0;
    read $output, my $text, 65536;
    Systemctl::Events::append($unit, 6, $command->{words}[0] =~ s{.*/}{}r, split /\n/, $text);
  }
  return reap($pid) if $has_ended;
  die $failure      if $failure;
  log_about($unit, "$command->{key}= timed out. Terminating.");
  die { result => 'timeout' };
}

# Runs ExecCondition=, and returns whether the start goes on.
sub meets_condition {
  my ($unit, %options) = @_;
  return 1 if eval { run($unit, 'ExecCondition', %options); 1 };
  die $@   if !ref $@ || $@->{result} ne 'exit-code' || $@->{exit} >> 8 == 255;
  log_about($unit, "Skipped due to 'exec-condition'.", 6);
  return 0;
}

# Returns the variables of ExecStop= and ExecStopPost=, as in systemd.exec(5). It takes what is known of the service:
#
#   pid      the main process, while it runs
#   status   its wait status, once it has ended
#   results  the results of the steps so far, with undef or `success` for one that has succeeded. The first failure counts
sub build_stop_variables {
  my (%service) = @_;
  my ($failure) = grep { defined && $_ ne 'success' } @{ $service{results} // [] };
  my %variables = (SERVICE_RESULT => $failure // 'success', $service{pid} ? (MAINPID => $service{pid}) : ());
  @variables{qw(EXIT_CODE EXIT_STATUS)} = Systemctl::ExitStatus::decode($service{status}) if defined $service{status};
  return \%variables;
}

# Runs the commands of a stop, which goes on if they fail. Returns the result of their failure, or undef.
sub run_for_stop {
  my ($unit, $key, %service) = @_;
  return undef if eval { run($unit, $key, variables => build_stop_variables(%service)); 1 };
  return ref $@ ? $@->{result} : die $@;
}

1;
