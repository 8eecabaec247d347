import type { DatabaseInfo, DatabaseView } from './model/database.ts';
import type { LabConnection, LabView } from './model/lab.ts';
import { appliesToSettings, type ConnectionTemplate } from './model/recipe.ts';
import type { LabRequest } from './model/request.ts';

/**
 * Returns the database whose leader serves a port: the lab's only database, or else the one with this client port. Null
 * if there is none, or if it is leaderless.
 */
export function findLeaderDatabase(databases: readonly DatabaseInfo[], port: number): DatabaseInfo | null {
  const database = databases.length === 1 ? databases[0] : databases.find(({ ports }) => ports?.clients === port);
  return database === undefined || database.traits.leaderless === true ? null : database;
}

/**
 * Chooses the local port to forward from: the server's port plus 10 000, if that is a valid port. The offset avoids a
 * conflict with the same server on the user's computer, and the ports below 1024, which need root.
 */
export const chooseLocalPort = (port: number): number => (port + 10_000 > 65_535 ? port : port + 10_000);

/**
 * Returns the connection templates that apply to a lab, each with the number of its port. The observed port and
 * protocol of a template's database take precedence over the lab's settings.
 */
export const listConnectionPorts = (
  templates: readonly ConnectionTemplate[],
  { settings }: Pick<LabRequest, 'settings'>,
  databases: readonly DatabaseView[] = [],
): readonly (ConnectionTemplate & { readonly port: number })[] =>
  templates.flatMap((template) => {
    const database = databases.find(({ id }) => id === template.database);
    const address = database && findClientAddress(database);
    const applies =
      address === undefined || template.protocol === undefined
        ? appliesToSettings(template, settings)
        : address.startsWith(`${template.protocol}:`);
    const deployedPort = typeof template.port === 'number' ? template.port : Number(settings[template.port]);
    return applies ? { ...template, port: database?.ports?.clients ?? deployedPort } : [];
  });

/** Returns the `clientAddress` of a database's leader, or of any server while there is no leader. */
export function findClientAddress({ replicas }: Pick<DatabaseView, 'replicas'>): string | undefined {
  const addressed = replicas.filter(({ clientAddress }) => clientAddress !== undefined);
  return (addressed.find(({ answers, leads }) => answers && leads === true) ?? addressed[0])?.clientAddress;
}

/**
 * Fills in a recipe's connection templates: the commands with which a user connects to the lab from their computer.
 * There are none while no member runs.
 * @param getLocalPort returns the local port that is forwarded to a server's port
 */
export function listLabConnections(
  templates: readonly ConnectionTemplate[],
  { name: lab, request, nodes, databases }: Pick<LabView, 'name' | 'request' | 'nodes' | 'databases'>,
  getLocalPort = chooseLocalPort,
): readonly LabConnection[] {
  const runningMembers = nodes.filter(
    ({ state, auxiliary, outside: hasNotJoined }) => state === 'running' && auxiliary === undefined && !hasNotJoined,
  );
  const node = (runningMembers.find(({ cut }) => !cut) ?? runningMembers[0])?.name;
  if (node === undefined) return [];
  return listConnectionPorts(templates, request, databases).map(({ title, port, commands }) => {
    // Replaces `$lab`, `$node` and `$port`, with or without braces. None of these values needs shell quotes.
    const placeholderValues: Readonly<Record<string, string>> = { lab, node, port: String(getLocalPort(port)) };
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
      forward: `quorate forward ${lab} ${forwardTarget} ${port}:${getLocalPort(port)}`,
      commands: commands.map(fillTemplate),
    };
  });
}
