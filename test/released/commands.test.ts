import type { Command } from 'commander';
import { expect, it } from 'vitest';
import { createNoopProgram } from '../fakes/cli/command-line.ts';
import { readAllReleaseRecordings } from './recordings.ts';

interface Verb {
  readonly verb: string;
  /** E.g. `<lab>`, `[node]`. */
  readonly arguments: readonly string[];
  readonly options: readonly {
    readonly flags: string;
    readonly required?: true;
    readonly choices?: string[];
    readonly default?: unknown;
  }[];
}

/** Parses a command line, and returns the command that took it. @throws CommanderError */
async function parse(words: readonly string[]): Promise<Command | undefined> {
  let taken: Command | undefined;
  const program = createNoopProgram().hook('preAction', (_, command) => void (taken = command));
  await program.parseAsync(words, { from: 'user' });
  return taken;
}

it.each(readAllReleaseRecordings<Verb>('verbs'))('accepts $verb of $release, with all options', async (released) => {
  const verb = released.verb.split(' ');
  const requiredOptions = released.options.flatMap(({ flags, required }) =>
    required ? [flags.replace(/ <.*/, ''), '1'] : [],
  );
  // `completion` is the only command that looks at its argument here.
  const given = (names: readonly string[]) => names.map(() => 'bash');
  const required = [...given(released.arguments.filter((name) => name.startsWith('<'))), ...requiredOptions];
  const full = await parse([...verb, ...requiredOptions, ...given(released.arguments)]);
  expect(full?.args).toHaveLength(released.arguments.length);
  const plain = await parse([...verb, ...required]);
  for (const { flags, choices = ['1'], default: usual } of released.options) {
    const names = flags.match(/(?<=^| )-[\w-]+/g) ?? [];
    const option = plain?.options.find(({ long }) => long === names.at(-1));
    const key = option?.attributeName() ?? flags;
    // Seconds can be written with their unit.
    const same = flags.endsWith('<seconds>') ? [usual, `${String(usual)}s`] : [usual];
    if (usual !== undefined) expect(same, flags).toContainEqual(plain?.opts()[key]);
    for (const name of names)
      for (const value of flags.includes('<') ? choices : [option?.negate !== true]) {
        const words = [name, ...(typeof value === 'string' ? [value] : [])];
        // `exec` leaves what follows its node to the command, and an optional value would take an argument.
        const command = await parse([
          ...verb,
          ...(flags.includes('[') ? [...required, ...words] : [...words, ...required]),
        ]);
        expect([command?.opts()[key]].flat(), name).toEqual([value]);
      }
  }
});
