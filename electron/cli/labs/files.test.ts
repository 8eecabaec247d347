import { describe, expect, it } from 'vitest';
import type { LabDocument } from '../../../shared/model/recipe.ts';
import type { CliContext } from '../cli.ts';
import { runFilesCommand, type FilesOptions } from './files.ts';

const document = (name: string, node: string | null, note = ''): LabDocument => ({
  name,
  node,
  note,
  text: `of: ${name}\n`,
});
const all = [document('join.yaml', null, 'Placeholders: $NODE.'), document('join-node-2.yaml', 'node-2')];

async function run(name?: string, options: FilesOptions = {}, { there = all, json = false } = {}) {
  const printed = { out: '', asked: [] as unknown[] };
  const cli = {
    json,
    write: (text: string) => (printed.out += text),
    client: {
      call: (call: string, input: unknown) => {
        if (call === 'engine.look') return Promise.resolve({ state: 'ready' });
        printed.asked.push([call, input]);
        return Promise.resolve({ documents: there });
      },
    },
  } as unknown as CliContext;
  const error: unknown = await runFilesCommand(cli, 'a', name, options).then(
    () => null,
    (thrown: unknown) => thrown,
  );
  return { ...printed, error };
}

describe('quorate files', () => {
  it('prints all files as one YAML stream, each after a comment with its name and note', async () => {
    const { out, asked } = await run();
    expect(out).toBe(
      '---\n# join.yaml: Placeholders: $NODE.\nof: join.yaml\n---\n# join-node-2.yaml\nof: join-node-2.yaml\n',
    );
    expect(asked).toEqual([['lab.documents', { lab: 'a' }]]);
  });

  it('prints a single file unchanged, so that it can be redirected', async () => {
    expect((await run('join.yaml')).out).toBe('of: join.yaml\n');
    expect((await run(undefined, { node: 'node-2' })).out).toBe('of: join-node-2.yaml\n');
  });

  it('prints whole documents as JSON', async () => {
    expect(JSON.parse((await run('join.yaml', {}, { json: true })).out)).toEqual([all[0]]);
  });

  it('names the existing files if the requested one does not exist', async () => {
    expect((await run('boot.yaml')).error).toMatchObject({
      code: 'input/unknown',
      field: 'file',
      fix: 'Files: join.yaml, join-node-2.yaml.',
    });
    expect((await run(undefined, { node: 'node-9' })).error).toMatchObject({
      code: 'input/unknown',
      field: 'node',
      fix: 'Nodes with files: node-2.',
    });
    expect((await run(undefined, {}, { there: [] })).error).toMatchObject({ code: 'input/invalid', field: 'lab' });
  });
});
