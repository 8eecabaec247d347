import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import type { LoadedData } from '../../shared/public/data.ts';
import { quorateOk } from './operated-lab.ts';
import { quorateJson, buildCli, quorate } from './quorate.ts';

/**
 * Deploys one PostgreSQL lab for all `quorate data load` tests of a file, and creates a folder for the files that they
 * load. Both are removed afterwards.
 * @param options additional arguments of `quorate deploy`
 */
export function setUpPostgresDataLab(purpose: string, recipe: string, ...options: readonly string[]) {
  const name = `pg-${purpose}-${process.pid}`;
  let folder = '';
  beforeAll(async () => {
    await buildCli();
    folder = await mkdtemp(join(tmpdir(), 'pg-data-'));
    await quorateOk('deploy', recipe, '--name', name, ...options);
  }, 600_000);
  afterAll(async () => {
    await quorate('destroy', name, '--yes');
    await rm(folder, { recursive: true, force: true });
  }, 120_000);

  const path = (file: string) => join(folder, file);
  const exec = (...command: readonly string[]) => quorateOk('exec', '-n', name, 'node-1', '--', ...command);
  const sh = (script: string) => exec('bash', '-eo', 'pipefail', '-c', script);
  return {
    name,
    path,
    sh,
    sql: (query: string, database = 'app') => exec('env', `PGDATABASE=${database}`, 'psql', '-XAtqc', query),
    /** Runs a query as a client behind `quorate forward` would: as user `app`, on the node's own address. */
    asClient: (query: string, database = 'app') => exec('psql', '-h', 'node-1', '-U', 'app', '-XAtqc', query, database),
    load: (...args: readonly string[]) => quorateJson<LoadedData>('data', 'load', name, ...args, '--yes'),
    attempt: (...args: readonly string[]) => quorate('data', 'load', name, ...args, '--yes'),
    async write(file: string, content: string | Buffer): Promise<string> {
      await mkdir(dirname(path(file)), { recursive: true });
      await writeFile(path(file), content);
      return path(file);
    },
    /** Runs a script in the node, and copies the file or folder that it writes to `$out` to the local folder. */
    async produce(file: string, script: string): Promise<string> {
      await sh(`out=/tmp/${file}; ${script}`);
      await quorateOk('cp', name, `node-1:/tmp/${file}`, path(file));
      return path(file);
    },
    /** Returns the schema and rows of a database, without pg_dump's random `restrict` key. */
    dump: (args: string) => sh(`pg_dump ${args} | grep -Ev '^.(un)?restrict '`),
  };
}

/** Formats the object counts that a data load reports, each as `COUNT KIND`. */
export const formatLoadedCounts = ({ has }: LoadedData): readonly string[] =>
  has.map(({ count, kind }) => `${count} ${kind}`);
