import type { DatabaseView } from './model/database.ts';
import type { LabConnection, LabView } from './model/lab.ts';
import { appliesToSettings, type ConnectionTemplate } from './model/recipe.ts';

/**
 * Returns the database whose leader serves a port: the lab's only database, or else the one with this client port. Null
 * if there is none, or if it is leaderless.
 */
function findLeaderDatabase(databases: readonly DatabaseView[], port: number): DatabaseView | null {
  const database = databases.length === 1 ? databases[0] : databases.find(({ ports }) => ports?.clients === port);
  return database === undefined || database.traits.leaderless === true ? null : database;
}

/**
 * Chooses the local port to forward from: the server's port plus 10 000, if that is a valid port. The offset avoids a
 * conflict with the same server on the user's computer, and the ports below 1024, which need root.
 */
const chooseLocalPort = (port: number): number => (port + 10_000 > 65_535 ? port : port + 10_000);

/**
 * Fills in a recipe's connection templates: the commands with which a user connects to the lab from their computer.
 * There are none while no member runs.
 */
export function listLabConnections(
  templates: readonly ConnectionTemplate[],
  { name: lab, request, nodes, databases }: Pick<LabView, 'name' | 'request' | 'nodes' | 'databases'>,
): readonly LabConnection[] {
  const runningMembers = nodes.filter(
    ({ state, auxiliary, outside: hasNotJoined }) => state === 'running' && auxiliary === undefined && !hasNotJoined,
  );
  const node = (runningMembers.find(({ cut }) => !cut) ?? runningMembers[0])?.name;
  if (node === undefined) return [];
  return templates
    .filter((template) => appliesToSettings(template, request.settings))
    .map(({ title, port: portOrSetting, commands }) => {
      const port = typeof portOrSetting === 'number' ? portOrSetting : Number(request.settings[portOrSetting]);
      // Replaces `$lab`, `$node` and `$port`, with or without braces. None of these values needs shell quotes.
      const placeholderValues: Readonly<Record<string, string>> = { lab, node, port: String(chooseLocalPort(port)) };
      const fillTemplate = (line: string) =>
        line.replaceAll(
          /\$(?:(lab|node|port)\b|\{(lab|node|port)\})/g,
          (match, bareName?: string, bracedName?: string) => placeholderValues[bareName ?? bracedName ?? ''] ?? match,
        );
      // `quorate forward` accepts the role `leader` in place of a node's name.
      const forwardTarget = findLeaderDatabase(databases, port) === null ? node : 'leader';
      return {
        title,
        port,
        forward: `quorate forward ${lab} ${forwardTarget} ${port}:${chooseLocalPort(port)}`,
        commands: commands.map(fillTemplate),
      };
    });
}
