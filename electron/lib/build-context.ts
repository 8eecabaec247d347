import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { LabError } from '../../shared/errors.ts';
import { packTar, type TarFile } from './tar.ts';

/**
 * The Docker build context of one of Quorate's images, from `resources/images/<name>/`, with its files sorted by path.
 */
export interface BuildContext {
  readonly files: readonly TarFile[];
  /**
   * The name of the parent image, e.g. `ovn`, or `base:bookworm` for a Debian release. It is `base:trixie` if the
   * Dockerfile names no image of Quorate.
   */
  readonly parent: string;
}

/**
 * The line of a Dockerfile that names its parent, e.g. `ARG PARENT`, `ARG PARENT=quorate/base:bookworm` or
 * `FROM quorate/ovn`.
 */
const parentLine = /^(ARG[ \t]+PARENT|FROM)(?:[ \t=]+quorate\/([a-z0-9-]+)(?::(\S+))?)?[ \t]*$/im;

/**
 * Matches an include line of a Dockerfile. `# with ../lxd/common` adds the folder `common` of the image `lxd` to the
 * context. The folder can also belong to a shipped recipe.
 */
const includeLine = /^# with \.\.\/((?:\.\.\/recipes\/)?[a-z0-9-]+)\/([a-z0-9-]+)$/gm;

/**
 * Reads a build context, without `src/` (it is bundled into `dist/`), README.md and hidden files. Files that
 * begin with `#!` are executable, since a checkout may have lost their mode.
 * @throws LabError 'input/unknown' if there is no such folder or no Dockerfile in it
 */
export function readBuildContext(folder: string, name: string): BuildContext {
  const readOrRefuse = (root: string, subfolder: string, message: string) => {
    try {
      return readFiles(root, subfolder);
    } catch (cause) {
      throw new LabError('input/unknown', message, { cause });
    }
  };
  const files = readOrRefuse(folder, '', `There is no image "${name}".`);
  const dockerfile = files.find(({ path }) => path === 'Dockerfile');
  if (dockerfile === undefined) throw new LabError('input/unknown', `The image "${name}" has no Dockerfile.`);
  const text = Buffer.from(dockerfile.content).toString();
  const [, , parent = 'base', debianRelease = 'trixie'] = parentLine.exec(text) ?? [];
  const includedFiles = [...text.matchAll(includeLine)].flatMap(([line, otherImage = '', subfolder = '']) =>
    readOrRefuse(
      join(folder, '..', otherImage),
      subfolder,
      `The Dockerfile of "${name}" has the line "${line}", but there is no such folder.`,
    ),
  );
  return {
    files: sortByPath([...files, ...includedFiles]),
    parent: parent === 'base' ? `base:${debianRelease}` : parent,
  };
}

/** Returns the first 8 hexadecimal digits of the SHA-256 of the context and the parent's tag. */
export function hashBuildContext(context: BuildContext, parentTag: string): string {
  const hash = createHash('sha256').update(`${parentTag}\n`);
  for (const { path, content, mode } of context.files) {
    hash.update(`${path}\0${mode.toString(8)}\0${content.length}\0`).update(content);
  }
  return hash.digest('hex').slice(0, 8);
}

/** Packs the context as a tar, with `parentTag` as the parent in its Dockerfile. */
export function packBuildContext(context: BuildContext, parentTag: string): Promise<Buffer> {
  return packTar(
    context.files.map((file) => {
      if (file.path !== 'Dockerfile') return file;
      const text = Buffer.from(file.content).toString();
      const withParent = text.replace(parentLine, (_line, instruction: string) =>
        instruction.toUpperCase() === 'FROM' ? `FROM ${parentTag}` : `ARG PARENT=${parentTag}`,
      );
      return { ...file, content: Buffer.from(withParent) };
    }),
  );
}

/**
 * Reads the files below `root/subfolder` recursively, with paths relative to `root`. Each deploy waits for this, and
 * with so many small files, the asynchronous calls of Node take several times as long.
 */
function readFiles(root: string, subfolder = ''): readonly TarFile[] {
  const isRoot = subfolder === '';
  const entries = readdirSync(join(root, subfolder), { withFileTypes: true });
  const visible = entries.filter((entry) => !entry.name.startsWith('.'));
  const contextEntries = isRoot ? visible.filter(({ name }) => name !== 'src' && name !== 'README.md') : visible;
  return contextEntries.flatMap((entry): readonly TarFile[] => {
    const path = isRoot ? entry.name : `${subfolder}/${entry.name}`;
    if (entry.isDirectory()) return readFiles(root, path);
    if (!entry.isFile()) return [];
    const content = readFileSync(join(root, path));
    return [{ path, content, mode: content.subarray(0, 2).toString() === '#!' ? 0o755 : 0o644 }];
  });
}

function sortByPath(files: readonly TarFile[]): readonly TarFile[] {
  return files.toSorted((a, b) => (a.path < b.path ? -1 : 1));
}
