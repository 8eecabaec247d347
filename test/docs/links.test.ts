import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { buildManualPage, listManualElements } from '../../renderer/shell/manual/build-page.ts';
import { isMovedPage, resolveManualLink, type ManualPiece } from '../../renderer/shell/manual/tree.ts';

/** What the Markdown files and the comments point to must exist. */
const root = join(import.meta.dirname, '..', '..');
const read = (path: string) => readFileSync(join(root, path), 'utf8');

/** Files, and folders with a slash at their end. */
function pathsIn(folder: string): readonly string[] {
  return readdirSync(join(root, folder), { withFileTypes: true })
    .filter(({ name }) => !/^(node_modules|dist|release|output|\.git)$/.test(name))
    .flatMap((entry) => {
      const path = `${folder}${entry.name}`;
      return entry.isDirectory() ? [`${path}/`, ...pathsIn(`${path}/`)] : [path];
    });
}

const paths = pathsIn('');
const allPaths = paths.map((path) => `/${path}`).join('\n');
// Walkthroughs link to parts of the screen, and `quorate walkthrough validate` checks those.
const pages = new Map(
  paths
    .filter(
      (path) => path.endsWith('.md') && !/^resources\/walkthroughs\/|^test\/fixtures\/.*(?<!README\.md)$/.test(path),
    )
    // The hash of a released recipe includes its README, whose links cannot be adapted.
    .filter((path) => !/^test\/fixtures\/released\/\w+\//.test(path))
    .map((path) => [path, listManualElements(JSON.parse(buildManualPage(read(path)).contentJson) as ManualPiece[])]),
);
const links = [...pages].flatMap(([from, tags]) =>
  tags.flatMap(({ url, picture }) => {
    const target = resolveManualLink(url ?? picture?.url ?? 'about:blank', from);
    return target === null ? [] : [{ from, ...target }];
  }),
);

/** Whether a path of the project ends like this one. `*` and `NAME` stand for any name. */
function exists(path: string): boolean {
  const end = path.replace(/^(\.\.?\/)+/, '').replaceAll('.', '\\.');
  return new RegExp(`/${end.replace(/\*|NAME/g, '[^/\n]*')}/?$`, 'm').test(allPaths);
}

test('every link and picture leads to a file, and to a heading in it', () => {
  const broken = links.filter(({ path, anchor }) =>
    anchor === ''
      ? !paths.includes(path) && !paths.includes(`${path}/`)
      : pages.get(path)?.some((tag) => tag.anchor === anchor) !== true,
  );
  expect(links.length).toBeGreaterThan(100);
  expect(broken).toEqual([]);
});

test('the README or CONTRIBUTING lists every page of docs/, and every picture is on a page', () => {
  const indexFor = (path: string) => (path.startsWith('docs/contributing/') ? 'CONTRIBUTING.md' : 'README.md');
  const isMoved = (path: string) => path.endsWith('.md') && isMovedPage(buildManualPage(read(path)));
  const isLinked = (path: string) =>
    links.some((link) => link.path === path && (link.from === indexFor(path) || path.endsWith('.png')));
  expect(paths.filter((path) => /^docs\/.*[^/]$/.test(path) && !isLinked(path) && !isMoved(path))).toEqual([]);
});

test('every source path in a Markdown file exists', () => {
  const source = /^[\w*][\w*./-]*\.(ts|mjs|svelte|pl)$|^(electron|renderer|shared|resources|test|docs)\/[\w*./-]*$/;
  // Other pages also name folders in nodes and of the user.
  const folder = /^(?!dist\/|release\/)[\w./-]+\/$/;
  const named = [...pages].flatMap(([from, tags]) =>
    tags.flatMap(({ tag, children: [path] }) =>
      tag === 'code' &&
      typeof path === 'string' &&
      (source.test(path) || (/^CONTRIBUTING|^docs\/contributing/.test(from) && folder.test(path)))
        ? [{ from, path }]
        : [],
    ),
  );
  expect(named.length).toBeGreaterThan(100);
  expect(named.filter(({ path }) => !path.startsWith('test/output/') && !exists(path))).toEqual([]);
});

test('every source file that a comment names exists', () => {
  const named = paths
    .filter((path) => /\.(ts|mjs|svelte|pl|sh)$|^resources\/(vm|incus-vm)\/\w+$/.test(path))
    .flatMap((from) =>
      (read(from).match(/^\s*(\/\/|\/?\*|#|<!--) ?.*/gm) ?? [])
        .flatMap(
          (comment) =>
            comment.match(/(?<=[\s`(])((\.\.\/)*\w[\w*./-]*\.(ts|mjs|svelte|pl)|docs\/[\w/-]+\.md)\b/g) ?? [],
        )
        .map((path) => ({ from, path })),
    );
  expect(named.length).toBeGreaterThan(100);
  expect(named.filter(({ path }) => !exists(path))).toEqual([]);
});
