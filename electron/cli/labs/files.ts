import { LabError } from '../../../shared/errors.ts';
import type { LabDocument } from '../../../shared/model/recipe.ts';
import { needEngine, print, type Cli } from '../cli.ts';
import { namedNode } from '../nodes/find-node.ts';

export interface FilesOptions {
  /** Only the files of this node. */
  readonly node?: string;
}

/**
 * Prints the files that a lab was deployed with. A single one is printed unchanged, so that it can be
 * redirected. Several are printed as one YAML stream, each after a comment with its name.
 * @throws LabError 'input/*' if the lab has no files, or not the requested ones
 */
export async function files(cli: Cli, lab: string, name: string | undefined, options: FilesOptions): Promise<void> {
  await needEngine(cli);
  const node = await namedNode(cli, lab, options.node);
  const { documents: all } = await cli.client.call('lab.documents', { lab });
  const chosen = all
    .filter((one) => name === undefined || one.name === name)
    .filter((one) => node === undefined || one.node === node);
  if (chosen.length === 0) throw none(lab, all, name, node);
  const single = name !== undefined || node !== undefined;
  print(cli, 'files', chosen, () => (single ? chosen.map(({ text }) => text.trimEnd()) : stream(chosen)));
}

function stream(documents: readonly LabDocument[]): readonly string[] {
  return documents.flatMap(({ name, note, text }) => [
    '---',
    `# ${name}${note === '' ? '' : `: ${note}`}`,
    text.trimEnd(),
  ]);
}

function none(lab: string, all: readonly LabDocument[], name?: string, node?: string): LabError {
  if (all.length === 0) return new LabError('input/invalid', `${lab} was deployed without files.`, { field: 'lab' });
  const nodes = [...new Set(all.flatMap((one) => one.node ?? []))];
  const asked = name === undefined ? `${lab} has no files for a node "${node}".` : `${lab} has no file "${name}".`;
  const fix =
    name === undefined ? `Nodes with files: ${nodes.join(', ')}.` : `Files: ${all.map((one) => one.name).join(', ')}.`;
  return new LabError('input/unknown', asked, { field: name === undefined ? 'node' : 'file', fix });
}
