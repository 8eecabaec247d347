import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { recordingPath } from './recordings.ts';

const program = join(import.meta.dirname, '..', '..', 'resources', 'recipes', 'patroni', 'data', 'pg-data-undo.pl');
const folder = recordingPath('68284824', 'state/earlier-data');
const file = join(folder, readdirSync(folder)[0] ?? 'missing');

/** Prints what loading the file removes from a server with this id, which has `shop`, `owner` and `app`. */
const listRemovals = `
  my ($program, $path, $cluster) = @ARGV;
  require $program;
  sub Session::new { bless {}, 'Session' }
  sub Session::value { $cluster }
  sub Session::column { () }
  sub Operation::is_adding { 0 }
  sub Operation::open_file { open my $file, $_[0], $_[1] or die $!; $file }
  sub Roles::is_of_lab { 0 }
  my $input = { path => $path, is_undo => readline(Operation::open_file('<', $path)) eq Undo::mark() };
  my $live = { databases => { shop => { oid => 1 }, app => { oid => 2 } }, roles => { owner => {}, app => {} } };
  my $removals = Undo::removals({ inputs => [$input], databases => [], live => $live });
  print "@{ $removals->{databases} };@{ $removals->{roles} }";`;

it('undoes a load of PostgreSQL by 68284824 with the database and the role that it has created', ({ skip }) => {
  skip(process.platform !== 'linux', 'the programs of nodes need Linux');
  const [, cluster = ''] = /Created in (\d+)/.exec(readFileSync(file, 'utf8')) ?? [];
  const removalsIn = (id: string) =>
    execFileSync('perl', ['-e', listRemovals, program, file, id], { encoding: 'utf8' });
  expect([removalsIn(cluster), removalsIn('1')]).toEqual(['shop;owner', ';']);
});

it('knows the first line of a file that 7ede9b109 has saved, so that its load grants no privileges', ({ skip }) => {
  skip(process.platform !== 'linux', 'the programs of nodes need Linux');
  const printMark = 'require $ARGV[0]; sub Operation::client { "app" } print Save::mark()';
  const mark = execFileSync('perl', ['-e', printMark, join(dirname(program), 'pg-data-save.pl')], { encoding: 'utf8' });
  expect(/.*\n/.exec(readFileSync(recordingPath('7ede9b109', 'saved/postgres.sql'), 'utf8'))?.[0]).toBe(mark);
});
