import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join, posix, relative, sep } from 'node:path';
import { walkSources } from './stamp.mjs';

// Decides which files can change the result of a test on real labs. A file counts unless a rule here excludes it.

/** What no test on a real lab reads. */
const unreadPaths = /^(docs\/|test\/(fixtures\/recordings|bench|pictures|lint)\/|[^/]+\.md$)|\.tsbuildinfo$/;
const testFilePattern = /\.(test|spec)\.ts$/;
/** Matches the source of a test or helper that shows the user interface, or packs it. */
const rendererUsePattern = /playwright|'serve'|'npm'/;

/** The folders with the knowledge of each product, and the products that it is built on. */
const products = {
  ovn: { folders: /^(electron\/products\/ovn|resources\/images\/(ovn[^/]*|microovn|pacemaker|haproxy))\//, uses: [] },
  lxd: { folders: /^(electron\/products\/lxd|resources\/images\/(lxd|incus)(-next)?)\//, uses: [] },
  'incus-ovn': { folders: /^(electron\/products|resources\/images)\/(incus-ovn|uplink-host)\//, uses: ['ovn', 'lxd'] },
  postgres: { folders: /^(electron\/products|resources\/images)\/postgres\//, uses: [] },
  openattic: { folders: /^(electron\/products|resources\/images)\/openattic\//, uses: ['postgres'] },
  patroni: { folders: /^resources\/recipes\/patroni\//, uses: ['postgres'] },
  etcd: { folders: /^resources\/recipes\/etcd\//, uses: [] },
  valkey: { folders: /^resources\/recipes\/valkey\//, uses: [] },
};

/** Lists the folders of the products that a test file does not use. Only a file that is made for one recipe has any. */
function listForeignFolders(testFile) {
  const recipe = /^test\/endurance\/(?:cases|challenges|procedures)-(.+)\.test\.ts$/.exec(testFile)?.[1];
  const product = recipe?.replace(/^(ovn-.*|microovn)$/, 'ovn').replace(/^incus$/, 'lxd');
  if (product === undefined || !Object.hasOwn(products, product)) return [];
  const used = [product, ...products[product].uses];
  return Object.entries(products).flatMap(([name, { folders }]) => (used.includes(name) ? [] : folders));
}

/**
 * Reads the project's files, without Git, which a bare machine lacks.
 * @returns {Map<string, Buffer>} the contents by path
 */
function readSources(root) {
  return new Map(
    [...walkSources(root)]
      .map(({ path }) => relative(root, path).replaceAll(sep, '/'))
      .filter((path) => !unreadPaths.test(path))
      .map((path) => [path, readFileSync(join(root, path))]),
  );
}

const importPattern = /(?:from|import) '([\w./-]+\.(?:ts|mjs))'/g;
/** Also matches a module that a test names in order to run it. */
const mentionPattern = /'([\w./-]+\.(?:ts|mjs))'/g;

/** Maps each module of the tests to the files in `test/` that `pattern` finds in it. */
function mapReferences(sources, pattern) {
  const modules = [...sources.keys()].filter((path) => /^test\/.*\.(ts|mjs)$/.test(path) || testFilePattern.test(path));
  const listReferences = (path) =>
    [...String(sources.get(path)).matchAll(pattern)]
      .flatMap(([, name]) => [name, posix.join(posix.dirname(path), name)])
      .filter((other) => other.startsWith('test/') && sources.has(other));
  return new Map(modules.map((path) => [path, listReferences(path)]));
}

/** Returns these modules, and all that they refer to. */
function collectReferenced(references, paths) {
  const found = new Set(paths);
  for (const path of found) for (const other of references.get(path) ?? []) found.add(other);
  return found;
}

/**
 * Hashes the inputs of each test file: all sources except other tests, the helpers that only those use, the user
 * interface unless the test shows it, and the products that it does not deploy.
 * @param {string} root
 * @param {readonly string[]} testFiles e.g. `test/engine/contract.test.ts`
 * @returns {Record<string, string>} the hash by test file
 */
export function hashTestInputs(root, testFiles) {
  const sources = readSources(root);
  const digests = [...sources].map(([path, bytes]) => [path, createHash('sha256').update(bytes).digest('hex')]);
  const references = mapReferences(sources, mentionPattern);
  const imported = new Set([...mapReferences(sources, importPattern).values()].flat());
  // Any test may load what no module imports, such as the configuration of its runner.
  const entryPoints = [...references.keys()].filter((path) => !imported.has(path) && !testFilePattern.test(path));
  const sharedModules = collectReferenced(references, entryPoints);
  const hashInputs = (testFile) => {
    const ownModules = collectReferenced(references, [testFile]);
    const usesRenderer = [...ownModules].some((path) => rendererUsePattern.test(String(sources.get(path))));
    const foreignFolders = listForeignFolders(testFile);
    const isInput = (path) => {
      if (references.has(path)) return ownModules.has(path) || sharedModules.has(path);
      return (usesRenderer || !path.startsWith('renderer/')) && !foreignFolders.some((folder) => folder.test(path));
    };
    return createHash('sha256')
      .update(JSON.stringify(digests.filter(([path]) => isInput(path))))
      .digest('hex');
  };
  return Object.fromEntries(testFiles.map((file) => [file, hashInputs(file)]));
}
