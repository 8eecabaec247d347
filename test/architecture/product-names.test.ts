import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { expect, it } from 'vitest';
import { packageRoot } from '../../electron/lib/package-root.ts';
import { recipes } from '../../electron/products/index.ts';

/** Where code may name a product outside of `electron/products/`: paths that begin like this. */
const exceptions: Readonly<Record<string, readonly string[]>> = {
  "OVN's network view and its contract, with `quorate trace` and `quorate graph`": [
    'shared/network/',
    'shared/public/graph.ts',
    'renderer/lab/network/',
    'renderer/lab/canvas/logical/',
    'electron/cli/labs/network.ts',
    'electron/core/public-json/tables.generated.ts',
  ],
  'the OVSDB protocol, which the OVN recipes and our microovn share': ['shared/ovsdb/'],
  'examples in the help': ['electron/cli/program/'],
  'the table of contents of the shipped walkthroughs': ['electron/features/walkthroughs/storage/course.ts'],
  'what users bring: files of other programs, and words that they search for': [
    'electron/lib/files/foreign-files.ts',
    'renderer/shell/synonyms.ts',
    'renderer/shell/manual/former-headings.ts',
    'renderer/shell/manual/former-pages.ts',
  ],
};

const infos = [...recipes.values()].map(({ info }) => info);
const databases = infos.flatMap((info) => info.databases);
/** Incus is also an engine, and `cluster` is an everyday word. */
const isAmbiguous = (name: string) => ['incus', 'cluster'].includes(name);
const parts = 'ovn ovs ovsdb northbound southbound northd pacemaker pcs haproxy postgresql psql lxc'.split(' ');
const names = [...infos.map(({ kind }) => kind), ...databases.map(({ protocol }) => protocol), ...parts];
const ids = databases.map(({ id }) => id);
const any = (all: readonly string[]) => all.filter((name) => !isAmbiguous(name)).join('|');
const named = new RegExp(`(?<![a-z])(?:${any(names)})(?![a-z])|['"](?:${any(ids)})['"]`, 'i');

/** The lines that name a product outside of comments, each with its number. The lint rule for imports judges those. */
function namesIn(source: string): readonly string[] {
  const stringOrComment =
    /'(?:\\.|[^'\\\n])*'|`(?:\\.|[^`\\\n])*`|(?<=^|[\s({])(\/\*[^]*?\*\/|\/\/.*)|(<!--[^]*?-->)/gm;
  return source
    .replace(stringOrComment, (text, script?: string, markup?: string) =>
      (script ?? markup) === undefined ? text : text.replace(/[^\n]/g, ''),
    )
    .split('\n')
    .map((line, index) => `${index + 1}: ${line.replace(/from '.*';/, '').trim()}`)
    .filter((line) => named.test(line.replace(/([a-z])([A-Z])/g, '$1 $2')) || named.test(line));
}

const files = ['shared', 'electron', 'renderer']
  .flatMap((top) =>
    readdirSync(join(packageRoot, top), { recursive: true, encoding: 'utf8' }).map(
      (path) => `${top}/${path.replaceAll(sep, '/')}`,
    ),
  )
  .filter((path) => /(?<!\.test)\.(ts|svelte)$/.test(path) && !/^electron\/(products|setup)\//.test(path));
const found = files.flatMap((path) =>
  namesIn(readFileSync(join(packageRoot, path), 'utf8')).map((line) => `${path}:${line}`),
);
const allowed = Object.values(exceptions).flat();

it.each([
  ["if (protocol === 'dqlite') return;", true],
  ["const hasLogical = id === 'nb';", true],
  ['const hasPostgres = true;', true],
  ["open('https://example.org/ovn');", true],
  ['<b>PostgreSQL</b>', true],
  ['/** As in\n * PostgreSQL. */ const moves = 1; // not for LXD', false],
  ['<!-- As in OVN -->', false],
])('tells whether %j names a product', (source, isNamed) => {
  expect(namesIn(source).length > 0).toBe(isNamed);
});

it('no code outside of products/ names a product, a protocol or a database', () => {
  expect(found.filter((line) => !allowed.some((path) => line.startsWith(path)))).toEqual([]);
});

it('every exception is still needed', () => {
  expect(allowed.filter((path) => !found.some((line) => line.startsWith(path)))).toEqual([]);
});
