import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { formatShellAssignments } from '../terminals/shell-hooks.ts';
import { substituteVariables, makeVariablesExpandable } from './variables.ts';

const bash = (script: string, value: string) =>
  execFileSync('bash', ['-ec', `${formatShellAssignments(new Map([['v', value]]))}${script}`], { encoding: 'utf8' });

const places = [
  'printf "%s\\n" "<$v>"',
  "printf '%s\\n' '<${v}>'",
  'cat <<END\n<$v>\nEND',
  "cat <<'END'\n<$v>\nEND",
  ": \"it's\" # it's\ncat <<END >/dev/null\nit's\nEND\nprintf '%s\\n' '<$v>'",
];
const values = ['eyJ+/a==', 'two words', 'Error: no\necho RAN', `'; echo RAN; "$(echo RAN)" \`echo RAN\``];

it.each(places)('puts any value into %j as text, and runs none of it', (command) => {
  for (const value of values)
    expect(bash(substituteVariables(command, new Map([['v', value]])), value)).toBe(`<${value}>\n`);
});

it('fills in only plain words outside of quotes, and no value that would end its here-document', () => {
  const filled = (command: string, value: string) => substituteVariables(command, new Map([['v', value]]));
  expect(filled('join $v $other \\$v', 'eyJ=')).toBe('join eyJ= $other \\$v');
  expect(filled('join $v', 'Error: no\nreboot')).toBe('join $v');
  expect(filled("cat <<'END'\n$v\nEND", 'END\nreboot')).toBe("cat <<'END'\n$v\nEND");
});

it('shows a command so that it works as shown', () => {
  expect(bash(makeVariablesExpandable("echo $v '$v $1'", ['v']), 'a')).toBe('a a $1\n');
});
