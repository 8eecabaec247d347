import { agentPort, callAgent } from './agent-client.ts';
import { readInventory, withDatabase, type Inventory } from './catalogue.ts';
import { readDatabaseLogin } from './database-ini.ts';
import { installHost } from './install.ts';
import { removeHost } from './objects.ts';
import { OpenAtticError } from './refusal.ts';
import { readFullHostName, readOpenAtticVersion } from './this-host.ts';

const usage = `oaconfig: Quorate's re-creation of openATTIC's command

  oaconfig install                          set up this host, or join the database in database.ini
  oaconfig status                           this host and its database
  oaconfig hosts|disks|pools|volumes        objects of all hosts
  oaconfig pools create NAME MEGS HOST      HOST carries it out
  oaconfig volumes create NAME MEGS POOL    the host of POOL carries it out
  oaconfig pools|volumes delete NAME
  oaconfig hosts delete NAME                forget a host that is gone, with its objects
  oaconfig token                            the token for http://HOST:8080/openattic/api/`;

const print = (line: string): void => void process.stdout.write(`${line}\n`);

/** Prints a table whose columns are as wide as their longest value. */
function printTable(rows: readonly (readonly string[])[]): void {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  for (const row of rows)
    print(
      row
        .map((cell, column) => cell.padEnd(widths[column] ?? 0))
        .join('  ')
        .trimEnd(),
    );
}

/** The table columns for each kind of object: the heading, and the field that the column shows. */
const columnsByKind: { readonly [K in keyof Inventory]: readonly (readonly [string, string])[] } = {
  hosts: [
    ['HOST', 'name'],
    ['ADDRESS', 'address'],
    ['VERSION', 'version'],
  ],
  disks: [
    ['DISK', 'name'],
    ['HOST', 'host'],
    ['MB', 'megs'],
    ['TYPE', 'type'],
  ],
  pools: [
    ['POOL', 'name'],
    ['HOST', 'host'],
    ['MB', 'megs'],
    ['TYPE', 'type'],
  ],
  volumes: [
    ['VOLUME', 'name'],
    ['HOST', 'host'],
    ['POOL', 'pool'],
    ['MB', 'megs'],
    ['TYPE', 'type'],
  ],
};

const isInventoryKind = (word: string): word is keyof Inventory => Object.hasOwn(columnsByKind, word);

async function printObjects(kind: keyof Inventory): Promise<void> {
  const inventory = await withDatabase(readDatabaseLogin(), readInventory);
  const rows = inventory[kind] as unknown as readonly Record<string, unknown>[];
  printTable([
    columnsByKind[kind].map(([title]) => title),
    ...rows.map((row) => columnsByKind[kind].map(([, key]) => String(row[key]))),
  ]);
}

const readToken = (): Promise<string> =>
  withDatabase(readDatabaseLogin(), async (session) => {
    const { rows } = await session.query<{ token: string }>('SELECT token FROM token LIMIT 1');
    return rows[0]?.token ?? '';
  });

/** Sends a request to this host's agent, and prints which hosts it passed through. */
async function requestChange(method: string, path: string, body: unknown): Promise<void> {
  const { body: outcome } = await callAgent({
    host: '127.0.0.1',
    port: agentPort,
    method,
    path: `/openattic/api/${path}`,
    body: body === undefined ? '' : JSON.stringify(body),
    token: await readToken(),
  }).catch(({ message }: Error) => {
    throw new OpenAtticError(503, `This host cannot take the request, because ${message}`);
  });
  if (!('by' in outcome)) throw new OpenAtticError(409, outcome.error, outcome.hint ?? null);
  const [firstHost = '', ...laterHosts] = outcome.by;
  print(
    laterHosts.length === 0
      ? `Done by ${firstHost}`
      : `Done by ${laterHosts.join(', ')}, to which ${firstHost} passed on ${method} /openattic/api/${path}`,
  );
}

/** Runs one of the command lines in `usage`. Any other line fails with the usage as its message. */
async function runCommandLine([subcommand = '', action, ...operands]: readonly string[]): Promise<void> {
  if (subcommand === 'install' && action === undefined) return installHost(print);
  if (subcommand === 'token') return print(await readToken());
  if (subcommand === 'status') {
    const login = readDatabaseLogin();
    print(`${readFullHostName()}, version ${readOpenAtticVersion()}, database on ${login.host}`);
    const inventory = await withDatabase(login, readInventory);
    // E.g. `2 hosts` or `1 pool`: the kinds are plurals.
    const counts = Object.entries(inventory).map(([kind, objects]: readonly [string, readonly unknown[]]) =>
      objects.length === 1 ? `1 ${kind.slice(0, -1)}` : `${objects.length} ${kind}`,
    );
    return print(counts.join(', '));
  }
  if (isInventoryKind(subcommand) && action === undefined) return printObjects(subcommand);
  const [name = '', megs, parentName] = operands;
  if (subcommand === 'hosts' && action === 'delete' && operands.length === 1)
    return withDatabase(readDatabaseLogin(), (session) => removeHost(session, name)).then(() =>
      print(`Removed ${name}`),
    );
  if (subcommand === 'pools' || subcommand === 'volumes') {
    // A pool belongs to a host, and a volume to a pool.
    const parentKey = subcommand === 'pools' ? 'host' : 'pool';
    if (action === 'create' && operands.length === 3)
      return requestChange('POST', subcommand, { name, megs: Number(megs), [parentKey]: parentName });
    if (action === 'delete' && operands.length === 1)
      return requestChange('DELETE', `${subcommand}/${encodeURIComponent(name)}`, undefined);
  }
  throw new OpenAtticError(400, usage);
}

runCommandLine(process.argv.slice(2)).catch((error: unknown) => {
  const lines = error instanceof OpenAtticError ? [error.message, error.hint ?? ''] : [String(error)];
  process.stderr.write(`${lines.filter((line) => line !== '').join('\n')}\n`);
  process.exitCode = 2;
});
