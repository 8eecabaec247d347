import { writeFile } from 'node:fs/promises';
import { LabError } from '../../../shared/errors.ts';
import { findRecipe } from '../../core/requests/request.ts';
import { importKillercoda } from '../../features/walkthroughs/parsing/killercoda.ts';
import { problemLines } from '../../features/walkthroughs/parsing/problems.ts';
import { readWalkthrough } from '../../features/walkthroughs/parsing/read-walkthrough.ts';
import { note, type Cli } from '../cli.ts';

/** The options of `quorate walkthrough import`. */
export interface ImportOptions {
  readonly recipe: string;
  readonly out?: string;
}

/**
 * Runs `quorate walkthrough import`: converts a Killercoda scenario into a walkthrough, and reports what still has to
 * be corrected by hand. Never overwrites a file.
 * @throws LabError 'input/*'
 */
export async function importWalkthrough(cli: Cli, path: string, { recipe, out }: ImportOptions): Promise<void> {
  const { text, notes } = await importKillercoda(path, findRecipe(recipe, cli).info.kind);
  if (out === undefined) cli.write(text);
  else
    await writeFile(out, text, { flag: 'wx' }).catch((error: NodeJS.ErrnoException) => {
      const why = error.code === 'EEXIST' ? 'it exists already' : error.message;
      throw new LabError('input/invalid', `Cannot write ${out}: ${why}.`, { field: 'out', cause: error });
    });
  const { problems, warnings } = readWalkthrough(text, cli.recipes);
  for (const line of [...notes, ...problemLines(out ?? 'output', problems, warnings)]) note(cli, line);
  note(
    cli,
    `Its commands run on node-1 of ${recipe}, which has other programs than Killercoda. Try it with \`quorate walkthrough run\`.`,
  );
}
