import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { expect, it } from 'vitest';
import { packageRoot } from '../../electron/lib/package-root.ts';
import { findImportViolation } from '../lint/import-order.js';

const inElectron = (path: string) => join(packageRoot, 'electron', path);

it.each([
  ['core/runs/runs.ts', 'engines/engine.ts', null],
  ['products/postgres/postgres.ts', 'core/recipes/recipe.ts', null],
  ['backend/workbench.ts', 'products/index.ts', null],
  ['engines/incus/networks.ts', 'lib/package-root.ts', null],
  ['engines/incus/networks.ts', 'engines/images/images.ts', 'engines must not import engines/images'],
  ['engines/incus/networks.ts', 'core/labs/labs.ts', 'engines must not import core/labs'],
  ['core/labs/labs.ts', 'core/requests/request.ts', 'core/labs must not import core/requests'],
  ['core/runs/runs.ts', 'features/terminals/terminals.ts', 'core/runs must not import features/terminals'],
  ['features/trials/drill/drill.ts', 'products/index.ts', 'features/trials must not import products'],
  ['products/lxd/lxd.ts', 'core/labs/labs.ts', 'products must not import core/labs'],
  ['cli/main.ts', 'products/lxd/lxd.ts', 'only imports products/index.ts'],
  ['unheard/of.ts', 'lib/tar.ts', 'Add unheard to'],
  ['core/unheard/of.ts', 'lib/tar.ts', 'Add core/unheard to'],
  ['loose.ts', 'lib/tar.ts', 'Add loose.ts to'],
])('the lint rule decides whether %s may import %s', (file, imported, refusal) => {
  expect(findImportViolation(inElectron(file), inElectron(imported))).toEqual(
    refusal && expect.stringContaining(refusal),
  );
});

/** The files that each source file imports, also for types only. */
function readImports(): Map<string, string[]> {
  const files = ['shared', 'electron', 'renderer', 'resources']
    .flatMap((top) =>
      readdirSync(join(packageRoot, top), { recursive: true, encoding: 'utf8' }).map((path) =>
        join(packageRoot, top, path),
      ),
    )
    .filter((path) => /(?<!\.test)\.(ts|mjs|svelte)$/.test(path));
  const importsOf = (file: string) =>
    [...readFileSync(file, 'utf8').matchAll(/(?:from |import\(?\s*)'(\.[^']+)'/g)].map(([, path = '']) =>
      join(dirname(file), path),
    );
  return new Map(files.map((file) => [file, importsOf(file)]));
}

it('no source files import each other in a cycle', () => {
  const imports = readImports();
  const cycles: string[] = [];
  const done = new Set<string>();
  const visit = (file: string, way: readonly string[]) => {
    if (way.includes(file)) {
      cycles.push([...way.slice(way.indexOf(file)), file].map((path) => relative(packageRoot, path)).join(' > '));
    } else if (!done.has(file)) {
      // A component may contain itself, e.g. for a tree.
      for (const next of imports.get(file) ?? []) if (next !== file) visit(next, [...way, file]);
      done.add(file);
    }
  };
  for (const file of imports.keys()) visit(file, []);

  expect(imports.get(inElectron('backend/all-recipes.ts'))).toContain(inElectron('products/index.ts'));
  expect(cycles).toEqual([]);
});
