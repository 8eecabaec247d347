import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { commandGuides } from '../../electron/cli/program/guides.ts';
import { hasProgram, thisHost } from '../../electron/lib/host.ts';
import { adaptCommand } from '../../shared/shell/printed-commands.ts';
import { translateCommandLine } from '../../shared/shell/translate-line.ts';
import { formatShellLine } from '../../shared/text/shell-line.ts';
import { quorateRecipes } from '../fakes/quorate-recipes.ts';
import { readRecording, recordingsFolder } from '../troubles/recording.ts';
import { powerShell, recordCalls, type ShellSetup } from './shell-runner.ts';

// `sh` says what a POSIX command line means. Its translation must call the same programs with the same arguments.

const hasPowerShell = powerShell.includes('/') || (await hasProgram(thisHost(), powerShell));
const skipReason = 'PowerShell 7 is not installed, and QUORATE_PWSH is not set';

const translate = (line: string) => translateCommandLine(line, 'powershell');

const listConnectionCommands = (): string[] =>
  [...quorateRecipes.values()]
    .flatMap(({ info }) => info.connections ?? [])
    .flatMap(({ commands }) => commands)
    .map((line) => line.replaceAll('$lab', 'demo').replaceAll('$node', 'node-1').replaceAll('$port', '15432'));

const listRecordedRepairs = (): string[] =>
  readdirSync(recordingsFolder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .flatMap(({ name: recipe }) =>
      readdirSync(join(recordingsFolder, recipe))
        .filter((file) => file !== '_base.yaml')
        .flatMap((file) => readRecording(recipe, file.replace(/\.yaml$/, ''))),
    )
    .flatMap((moment) =>
      moment.kind === 'before repair' && moment.command.startsWith('quorate ') ? moment.command : [],
    );

const listHelpExamples = (): string[] =>
  Object.values(commandGuides).flatMap(({ examples = {} }) => Object.keys(examples).map((line) => `quorate ${line}`));

/** Arguments that PowerShell reads as numbers, options, arrays, variables or comments unless they are quoted. */
const trickyArguments = [
  ...'-- - 1.10 0x10 1kb 10d 1e3 007 +1 -1 .5 a,b @a a@b $a $(a) `a -d: -a.b --a=b:c #a a#b (a) {a} a;b ~ * ? [a]'.split(
    ' ',
  ),
  ..."it's ‘a’ “a” –a Üş 50% C:\\a\\ \\\\a\\b".split(' '),
  'a && b | c > d',
  'C:\\Test Üser\\a.db',
];

const generatedArguments = fc.sample(
  fc.string({ unit: fc.constantFrom(...'a1 -.:,=@$`\'"\\%&|;(){}#*~’'), minLength: 1, maxLength: 6 }),
  { seed: 20270103, numRuns: 400 },
);

/** Puts many arguments into few commands, since starting a program takes longest. */
function packArguments(args: readonly string[]): string[] {
  const passable = args.filter((argument) => translate(formatShellLine(['quorate', argument])) !== null);
  return Array.from({ length: Math.ceil(passable.length / 10) }, (_, index) =>
    formatShellLine(['quorate', ...passable.slice(index * 10, index * 10 + 10)]),
  );
}

test('PowerShell can express every command for connecting, and all the tricky arguments', () => {
  const lines = [...listConnectionCommands(), ...trickyArguments.map((one) => formatShellLine(['quorate', one]))];
  expect(lines.filter((line) => translate(line) === null)).toEqual([]);
});

describe.for<Exclude<ShellSetup, 'sh'>>([
  { passing: 'Legacy', launcher: 'program' },
  { passing: 'Legacy', launcher: 'npm' },
  { passing: 'Standard', launcher: 'npm' },
])('PowerShell with $passing arguments and the launcher $launcher', { timeout: 180_000 }, (setup) => {
  test('passes the same arguments as sh', async ({ skip }) => {
    skip(!hasPowerShell, skipReason);
    const connectionCommands = listConnectionCommands();
    // Unlike on Windows, PowerShell expands patterns here when a script passes its arguments on.
    const isTestable = (argument: string) => setup.launcher === 'program' || !/[*~]/.test(argument);
    const lines = [
      ...new Set([
        ...connectionCommands,
        ...listRecordedRepairs(),
        ...listHelpExamples(),
        ...packArguments([...trickyArguments, ...generatedArguments].filter(isTestable)),
        'quorate a && quorate b && quorate c',
        'quorate a && quorate fail && quorate c',
        'export PGPASSWORD=a && quorate a',
        "export PGPASSWORD='a $b'",
        'quorate sees the variable',
        'unset A PGPASSWORD',
        'quorate sees no variable',
      ]),
      // A pipe goes through cmd.exe, which only Windows has.
    ].filter((line) => translate(line)?.startsWith('cmd /c') === false);
    expect(lines.length).toBeGreaterThan(200);
    const clients = connectionCommands.map((line) => /^[a-z-]+(?= )/.exec(line)?.[0] ?? 'psql');
    const programs = ['quorate', 'curl.exe', ...clients];
    const withLines = (calls: readonly unknown[]) => lines.map((line, index) => ({ line, calls: calls[index] }));
    const expectedCalls = await recordCalls('sh', programs, lines);
    const translatedLines = lines.map((line) => translate(line) ?? '');
    expect(withLines(await recordCalls(setup, programs, translatedLines))).toEqual(withLines(expectedCalls));
  });

  test('pipes a command with double quotes into the node', async ({ skip }) => {
    skip(!hasPowerShell, skipReason);
    const scripts = [`psql -c "ALTER SYSTEM SET a = '*'" && psql 'b="$c"'`, 'psql "$(cat <<END\n"a"\nEND\n)"'];
    const lines = scripts.map((script) =>
      formatShellLine(['quorate', 'exec', 'a', 'node-1', '--', 'sh', '-c', script]),
    );
    const pipedLines = lines.map((line) => adaptCommand(line, 'powershell').command);
    expect(await recordCalls(setup, ['quorate', 'psql'], pipedLines)).toEqual(
      await recordCalls('sh', ['psql'], scripts),
    );
  });
});
