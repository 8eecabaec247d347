import { LabError } from '../../../shared/errors.ts';
import type { LabDocument } from '../../../shared/model/recipe.ts';
import { requireEngine, printResult, type CliContext } from '../cli.ts';
import { resolveNodeArgument } from '../nodes/find-node.ts';

/** The options of `quorate files`. */
export interface FilesOptions {
  /** Prints only the files of this node. */
  readonly node?: string;
}

/**
 * Runs `quorate files`: prints the files (`LabDocument`s) that a lab was deployed with. Files selected by name or node
 * are printed without headers, so that they can be redirected. Otherwise all files are printed as one YAML stream, each
 * after a comment with its name.
 * @throws LabError 'input/*' if the lab has no files, or not the requested ones
 */
export async function runFilesCommand(
  cli: CliContext,
  lab: string,
  name: string | undefined,
  options: FilesOptions,
): Promise<void> {
  await requireEngine(cli);
  const node = await resolveNodeArgument(cli, lab, options.node);
  const { documents } = await cli.client.call('lab.documents', { lab });
  const selected = documents
    .filter((document) => name === undefined || document.name === name)
    .filter((document) => node === undefined || document.node === node);
  if (selected.length === 0) throw createNoMatchError(lab, documents, name, node);
  const isFiltered = name !== undefined || node !== undefined;
  printResult(cli, 'files', selected, () =>
    isFiltered ? selected.map(({ text }) => text.trimEnd()) : formatYamlStream(selected),
  );
}

function formatYamlStream(documents: readonly LabDocument[]): readonly string[] {
  return documents.flatMap(({ name, note, text }) => [
    '---',
    `# ${name}${note === '' ? '' : `: ${note}`}`,
    text.trimEnd(),
  ]);
}

function createNoMatchError(lab: string, documents: readonly LabDocument[], name?: string, node?: string): LabError {
  if (documents.length === 0)
    return new LabError('input/invalid', `${lab} was deployed without files.`, { field: 'lab' });
  const nodes = [...new Set(documents.flatMap((document) => document.node ?? []))];
  const message = name === undefined ? `${lab} has no files for a node "${node}".` : `${lab} has no file "${name}".`;
  const fix =
    name === undefined
      ? `Nodes with files: ${nodes.join(', ')}.`
      : `Files: ${documents.map((document) => document.name).join(', ')}.`;
  return new LabError('input/unknown', message, { field: name === undefined ? 'node' : 'file', fix });
}
