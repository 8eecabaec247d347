import { dirname, join, relative, resolve, sep } from 'node:path';

/**
 * The folders of `electron/`, lowest first. A file may import from its own folder and from earlier rows. `.` stands for the files
 * directly in `electron/`.
 */
const rows = [
  ['lib', 'package-root.ts'],
  ['state', 'secrets', 'files', 'rpc', 'json'],
  ['engines', 'setup'],
  ['nodes', 'images', 'terminals'],
  ['observe', 'steps', 'links'],
  ['recipes'],
  ['labs', 'requests'],
  ['logs', 'captures', 'runs'],
  ['recipe-folders'],
  ['trials'],
  ['walkthroughs', 'challenges'],
  ['products'],
  ['.'],
  ['serve', 'shell'],
  ['cli'],
  ['cli.ts', 'serve.ts', 'prepare.ts', 'job.ts'],
];
/** Products come after all generic code, so that it cannot import them. They themselves only build on this row and earlier ones. */
const productsBuildOn = 'recipes';

const electron = join(import.meta.dirname, '..', 'electron');
const rowOf = (folder) => rows.findIndex((row) => row.includes(folder));

/** The entry of `rows` for a file. Null if it is not in `electron/`. */
function folderOf(path) {
  const [first, ...rest] = relative(electron, path).split(sep);
  if (first === '..') return null;
  return rest.length > 0 || rowOf(first) >= 0 ? first : '.';
}

/** Why a file may not import another one, or null. Both paths are absolute. */
export function wrongWay(file, imported) {
  const [from, to] = [folderOf(file), folderOf(imported)];
  if (from === null || to === null || from === to) return null;
  const unlisted = [from, to].find((folder) => rowOf(folder) < 0);
  if (unlisted !== undefined) return `Add ${unlisted}/ to the table in test/import-order.js.`;
  const limit = from === 'products' ? rowOf(productsBuildOn) + 1 : rowOf(from);
  if (rowOf(to) >= limit) return `${from} must not import ${to}: see the table in test/import-order.js.`;
  const isOneProduct = to === 'products' && imported !== join(electron, 'products', 'index.ts');
  return isOneProduct ? 'Generic code only imports products/index.ts.' : null;
}

/** A lint rule for {@link wrongWay}. */
export const importOrder = {
  create(context) {
    const check = ({ source }) => {
      if (typeof source?.value !== 'string' || !source.value.startsWith('.')) return;
      const message = wrongWay(context.filename, resolve(dirname(context.filename), source.value));
      if (message !== null) context.report({ node: source, message });
    };
    return { 'ImportDeclaration, ImportExpression, ExportNamedDeclaration, ExportAllDeclaration': check };
  },
};
