import { writeFile } from 'node:fs/promises';
import { LabError } from '../../../shared/errors.ts';
import { findRecipe } from '../../core/requests/request.ts';
import { importKillercoda } from '../../features/walkthroughs/parsing/killercoda.ts';
import { formatValidationProblems } from '../../features/walkthroughs/parsing/problems.ts';
import { readWalkthrough } from '../../features/walkthroughs/parsing/read-walkthrough.ts';
import { printNote, type CliContext } from '../cli.ts';

/** The options of `quorate walkthrough import`. */
export interface WalkthroughImportOptions {
  readonly recipe: string;
  readonly out?: string;
}

/**
 * Runs `quorate walkthrough import`: converts a Killercoda scenario into a walkthrough, and reports what still has to
 * be corrected by hand. Never overwrites a file.
 * @throws LabError 'input/*'
 */
export async function importWalkthrough(
  cli: CliContext,
  path: string,
  { recipe, out }: WalkthroughImportOptions,
): Promise<void> {
  const { text, notes } = await importKillercoda(path, findRecipe(recipe, cli).info.kind);
  if (out === undefined) cli.write(text);
  else
    await writeFile(out, text, { flag: 'wx' }).catch((error: NodeJS.ErrnoException) => {
      const why = error.code === 'EEXIST' ? 'it exists already' : error.message;
      throw new LabError('input/invalid', `Cannot write ${out}: ${why}.`, { field: 'out', cause: error });
    });
  const { problems, warnings } = readWalkthrough(text, cli.recipes);
  for (const line of [...notes, ...formatValidationProblems(out ?? 'output', problems, warnings)]) printNote(cli, line);
  printNote(
    cli,
    `Its commands run on node-1 of ${recipe}, which has other programs than Killercoda. Try it with \`quorate walkthrough run\`.`,
  );
}
