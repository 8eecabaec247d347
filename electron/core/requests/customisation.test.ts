import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { recipes } from '../../products/index.ts';
import { diffLabAgainstFile } from './lab-changes.ts';
import { checkLabFile, readLabFile } from './lab-file.ts';
import { findRecipe, readRequest } from './request.ts';
import { exportLabFile, formatLabFile } from './write-lab-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'quorate-customisation-'));
afterAll(() => rmSync(folder, { recursive: true }));
writeFileSync(join(folder, 'schema.sql'), '');
mkdirSync(join(folder, 'migrations'));

const context = { recipes, takenNames: [] };
const listErrors = (text: string, base: string | null = folder) =>
  checkLabFile(readLabFile(text, base ?? undefined), context).map(({ at, message }) => `${at?.line}: ${message}`);

it('resolves paths from the folder of the file, and keeps the values of parameters as they are written', () => {
  const text = 'recipe: x\npackages: [jq, a.deb]\nlayer: ./image\ndata: schema.sql\nconfig: {a.b: 010, c: on, d: 1.50}';
  expect(readLabFile(text, folder).input).toEqual({
    recipe: 'x',
    packages: ['jq', join(folder, 'a.deb')],
    layer: join(folder, 'image'),
    data: [join(folder, 'schema.sql')],
    config: { 'a.b': '010', c: 'on', d: '1.50' },
  });
});

it.each([
  ['recipe: postgres\ndata:\n- schema.sql\n- missing.sql', /^4: Cannot read .*missing.sql: there is no such file/],
  ['recipe: lxd\ndata: schema.sql', /^2: lxd cannot load data/],
  ['recipe: ovn-raft\ndata: [schema.sql, schema.sql]', /^2: ovn-raft loads one file/],
  ['recipe: postgres\nsettings: {form: false}\ndata: migrations', /^3: A lab that you form step by step/],
  ['recipe: postgres\ndata: [//server/share/a.sql]', /^2: .* is not an absolute path on this computer/],
])('refuses the data of %j', (text, message) => {
  expect(listErrors(text)).toEqual([expect.stringMatching(message)]);
});

it('refuses a value with the quotes of a configuration file', () => {
  expect(listErrors(`recipe: postgres\nconfig: {search_path: "'a, b'"}`)).toEqual([expect.stringMatching(/in quotes/)]);
});

it.each([
  ['a line feed', '32MB\nfsync = off'],
  ['a carriage return', '32MB\rfsync = off'],
  ['a null character', '32MB\0'],
  ['4001 characters', 'x'.repeat(4001)],
])('refuses a value with %s, from a file and from any other request', (_title, value) => {
  const message = 'The value of work_mem is not one line of at most 4000 characters.';
  expect(listErrors(`recipe: postgres\nconfig: {work_mem: ${JSON.stringify(value)}}`)).toEqual([`2: ${message}`]);
  expect(() => readRequest({ recipe: 'postgres', config: { work_mem: value } }, context)).toThrow(message);
});

it('refuses a relative path in a file whose own path is unknown', () => {
  expect(listErrors('recipe: postgres\ndata: [schema.sql]', null)).toEqual([
    expect.stringMatching(/not an absolute path/),
  ]);
});

const { info } = findRecipe('postgres', context);
const deployed = {
  ...readRequest({ recipe: 'postgres', name: 'a', nodes: 1, data: [join(folder, 'schema.sql')] }, context),
  config: { work_mem: '32MB', requirepass: 'old' },
};
const lab = { request: deployed, members: ['node-1'], actions: [] };

it('exports the parameters and the data', () => {
  const { config, data } = readLabFile(formatLabFile(exportLabFile(lab, info)), '/').input ?? {};
  expect({ config, data }).toEqual({ config: deployed.config, data: deployed.data });
});

it('needs a new lab for other parameters or files, and shows no secret', () => {
  const diff = (changes: object) => diffLabAgainstFile(lab, { ...deployed, ...changes }, info).needsReplace;
  expect(diff({ data: ['/other/checkout/schema.sql'] })).toEqual([]);
  expect(diff({ data: undefined })).toEqual([]);
  expect(diff({ data: ['/rows.sql'], config: { requirepass: 'new' } })).toEqual([
    { key: 'data', lab: 'schema.sql', file: 'rows.sql' },
    { key: 'config.work_mem', lab: '32MB', file: null },
    { key: 'config.requirepass', lab: '••••••', file: '••••••' },
  ]);
});

it('compares a layer by its content', () => {
  const withLayer = (layer: string, digit: string) => ({ ...deployed, layer, layerVersion: digit.repeat(64) });
  const diff = (desired: typeof deployed) =>
    diffLabAgainstFile({ ...lab, request: withLayer('/a/image', '1') }, desired, info).needsReplace;
  expect(diff(withLayer('/b/image', '1'))).toEqual([]);
  expect(diff(withLayer('/a/image', '2'))).toEqual([
    { key: 'layer', lab: '111111111111 (image)', file: '222222222222 (image)' },
  ]);
  expect(diff(deployed)).toEqual([{ key: 'layer', lab: '111111111111 (image)', file: null }]);
});
