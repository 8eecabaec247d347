import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packageRoot } from '../../electron/lib/package-root.ts';
import { buildManualPage } from '../../renderer/shell/manual/build-page.ts';
import { findManualLinkTarget, type ManualTarget } from '../../renderer/shell/manual/find-link-target.ts';
import { isMovedPage, type BuiltManualPage } from '../../renderer/shell/manual/tree.ts';
import { readAllReleaseRecordings } from '../released/recordings.ts';

const read = (path: string) => readFileSync(join(packageRoot, path), 'utf8');
const builtPages = new Map<string, BuiltManualPage>();

/** Stands in for the app's function, which only works in its bundle. */
function findPage(path: string): BuiltManualPage | undefined {
  if (!existsSync(join(packageRoot, path))) return undefined;
  const page = builtPages.get(path) ?? buildManualPage(read(path));
  builtPages.set(path, page);
  return isMovedPage(page) ? undefined : page;
}

const exists = (target: ManualTarget | null): boolean =>
  target !== null &&
  findPage(target.path)?.sections.some(({ anchor }) => target.anchor === '' || anchor === target.anchor) === true;

const released = readAllReleaseRecordings<{ path: string; anchors: string[] }>('headings');

test('every released page and heading leads to one of today', { timeout: 120_000 }, () => {
  const links = released.flatMap(({ path, anchors }) => ['', ...anchors].map((anchor) => ({ path, anchor })));
  expect(links.length).toBeGreaterThan(500);
  expect(links.filter((link) => !exists(findManualLinkTarget(link, findPage)))).toEqual([]);
});

test('every page since release 0.4 is still a file, for readers of the repository', () => {
  const recent = readAllReleaseRecordings<{ path: string }>('headings', 'ea21df4a');
  expect(recent.filter(({ path }) => !existsSync(join(packageRoot, path)))).toEqual([]);
});

test.each([
  ['docs/labs.md#snapshots', 'docs/labs.md#snapshots'],
  ['docs/labs.md#break-a-disk', 'docs/faults.md#break-a-disk'],
  ['docs/zones.md#survive-the-loss-of-a-zone', 'docs/faults.md#survive-the-loss-of-a-zone'],
  ['docs/zones.md#export-and-apply', 'docs/faults.md#zones'],
  ['docs/labs.md#never-existed', null],
  ['docs/never-existed.md#', null],
])('%s leads to %s', (link, expected) => {
  const [path = '', anchor = ''] = link.split('#');
  const target = findManualLinkTarget({ path, anchor }, findPage);
  expect(target && `${target.path}#${target.anchor}`).toBe(expected);
});

test('the source, its messages, the recipes and the walkthroughs name pages and headings of today', () => {
  const files = ['electron', 'renderer', 'resources', 'shared', 'examples']
    .flatMap((folder) =>
      readdirSync(join(packageRoot, folder), { recursive: true, encoding: 'utf8' }).map((file) => join(folder, file)),
    )
    .filter(
      (file) => /(?<!\.test)\.(ts|mjs|svelte|md|yaml|json|pl)$/.test(file) && !/node_modules|\bdist\b/.test(file),
    );
  // The heading follows a `#`, or is the second argument of `openManual`.
  const links = files.flatMap((file) =>
    [...read(file).matchAll(/(?<!\w\/)\b(docs\/[\w/-]+\.md)(?:(?:#|', ')([\w-]+))?/g)].map(
      ([, path = '', anchor = '']) => ({ file, path, anchor }),
    ),
  );
  expect(links.length).toBeGreaterThan(20);
  expect(links.filter((link) => !exists(link))).toEqual([]);
});
