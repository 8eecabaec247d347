import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import type { LoadedData } from '../../shared/public/data.ts';
import { ok } from './operated-lab.ts';
import { answer, buildCli, quorate } from './quorate.ts';

/** A lab for all tests of a file, and a folder for the files that they load. @param options of the deploy */
export function dataLab(purpose: string, recipe: string, ...options: readonly string[]) {
  const name = `pg-${purpose}-${process.pid}`;
  let folder = '';
  beforeAll(async () => {
    await buildCli();
    folder = await mkdtemp(join(tmpdir(), 'pg-data-'));
    await ok('deploy', recipe, '--name', name, ...options);
  }, 600_000);
  afterAll(async () => {
    await quorate('destroy', name, '--yes');
    await rm(folder, { recursive: true, force: true });
  }, 120_000);

  const path = (file: string) => join(folder, file);
  const exec = (...command: readonly string[]) => ok('exec', '-n', name, 'node-1', '--', ...command);
  const sh = (script: string) => exec('bash', '-eo', 'pipefail', '-c', script);
  return {
    name,
    path,
    sh,
    sql: (query: string, database = 'app') => exec('env', `PGDATABASE=${database}`, 'psql', '-XAtqc', query),
    /** Connects like `quorate forward`, to the node's own address. */
    asClient: (query: string, database = 'app') => exec('psql', '-h', 'node-1', '-U', 'app', '-XAtqc', query, database),
    load: (...words: readonly string[]) => answer<LoadedData>('data', 'load', name, ...words, '--yes'),
    attempt: (...words: readonly string[]) => quorate('data', 'load', name, ...words, '--yes'),
    async write(file: string, content: string | Buffer): Promise<string> {
      await mkdir(dirname(path(file)), { recursive: true });
      await writeFile(path(file), content);
      return path(file);
    },
    /** Copies out the file or folder that a script writes to `$out` in the node. */
    async produce(file: string, script: string): Promise<string> {
      await sh(`out=/tmp/${file}; ${script}`);
      await ok('cp', name, `node-1:/tmp/${file}`, path(file));
      return path(file);
    },
    /** The schema and rows of a database, without the random key of pg_dump. */
    dump: (words: string) => sh(`pg_dump ${words} | grep -Ev '^.(un)?restrict '`),
  };
}

export const countsOf = ({ has }: LoadedData): readonly string[] => has.map(({ count, kind }) => `${count} ${kind}`);
