import type { DatabaseView } from './model/database.ts';
import type { LabConnection, LabView } from './model/lab.ts';
import { appliesToSettings, type ConnectionTemplate } from './model/recipe.ts';

/**
 * Returns the database whose leader serves a port. Each database of a lab can have another leader. Null if that is not
 * clear, or the database is leaderless.
 */
function findLeaderDatabase(databases: readonly DatabaseView[], port: number): DatabaseView | null {
  const database = databases.length === 1 ? databases[0] : databases.find(({ ports }) => ports?.clients === port);
  return database === undefined || database.traits.leaderless === true ? null : database;
}

/**
 * Chooses the local port to forward from: the server's port plus 10 000, if that is a valid port. The user may run the
 * same server locally, and a port below 1024 needs root.
 */
const localPort = (port: number): number => (port + 10_000 > 65_535 ? port : port + 10_000);

/**
 * Fills in a recipe's connection templates: the commands with which a user connects to the lab from their computer.
 * There are none while no member runs.
 */
export function listLabConnections(
  connections: readonly ConnectionTemplate[],
  { name: lab, request, nodes, databases }: Pick<LabView, 'name' | 'request' | 'nodes' | 'databases'>,
): readonly LabConnection[] {
  // The members that run. An `outside` node has not joined the cluster.
  const running = nodes.filter(
    ({ state, auxiliary, outside }) => state === 'running' && auxiliary === undefined && !outside,
  );
  const node = (running.find(({ cut }) => !cut) ?? running[0])?.name;
  if (node === undefined) return [];
  return connections
    .filter((connection) => appliesToSettings(connection, request.settings))
    .map(({ title, port: portOrSetting, commands }) => {
      const port = typeof portOrSetting === 'number' ? portOrSetting : Number(request.settings[portOrSetting]);
      // Replaces `$lab`, `$node` and `$port`, with or without braces. None of these values needs shell quotes.
      const values: Readonly<Record<string, string>> = { lab, node, port: String(localPort(port)) };
      const fill = (line: string) =>
        line.replaceAll(
          /\$(?:(lab|node|port)\b|\{(lab|node|port)\})/g,
          (match, bareName?: string, bracedName?: string) => values[bareName ?? bracedName ?? ''] ?? match,
        );
      // `quorate forward` accepts the role `leader` in place of a node's name.
      const target = findLeaderDatabase(databases, port) === null ? node : 'leader';
      return {
        title,
        port,
        forward: `quorate forward ${lab} ${target} ${port}:${localPort(port)}`,
        commands: commands.map(fill),
      };
    });
}
