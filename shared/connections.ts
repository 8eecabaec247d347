import type { DatabaseView } from './model/database.ts';
import type { LabConnection, LabView } from './model/lab.ts';
import { isFor, type Connection } from './model/recipe.ts';

/**
 * The database whose leader serves a port. Each database of a lab can have another leader. Null if that is not clear,
 * or it has none.
 */
function ledDatabase(databases: readonly DatabaseView[], port: number): DatabaseView | null {
  const found = databases.length === 1 ? databases[0] : databases.find(({ ports }) => ports?.clients === port);
  return found === undefined || found.traits.leaderless === true ? null : found;
}

/** Not the same port, since the user may run that server, too. Nor one below 1024, which needs root. */
const localPort = (port: number): number => (port + 10_000 > 65_535 ? port : port + 10_000);

/** The ways to connect to a lab as it is now. There are none while no member runs. */
export function connectionsOf(
  connections: readonly Connection[],
  { name: lab, request, nodes, databases }: Pick<LabView, 'name' | 'request' | 'nodes' | 'databases'>,
): readonly LabConnection[] {
  const running = nodes.filter(
    ({ state, auxiliary, outside }) => state === 'running' && auxiliary === undefined && !outside,
  );
  const node = (running.find(({ cut }) => !cut) ?? running[0])?.name;
  if (node === undefined) return [];
  return connections
    .filter((connection) => isFor(connection, request.settings))
    .map(({ title, port: given, commands }) => {
      const port = typeof given === 'number' ? given : Number(request.settings[given]);
      // None of these values needs quotes.
      const values: Readonly<Record<string, string>> = { lab, node, port: String(localPort(port)) };
      const fill = (line: string) =>
        line.replaceAll(
          /\$(?:(lab|node|port)\b|\{(lab|node|port)\})/g,
          (all, plain?: string, braced?: string) => values[plain ?? braced ?? ''] ?? all,
        );
      const target = ledDatabase(databases, port) === null ? node : 'leader';
      return {
        title,
        port,
        forward: `quorate forward ${lab} ${target} ${port}:${localPort(port)}`,
        commands: commands.map(fill),
      };
    });
}
