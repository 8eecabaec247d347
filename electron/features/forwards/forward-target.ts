import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { listDatabasesForRole, findWritingNode, findDatabaseIdByPort } from '../../../shared/verdict/roles.ts';
import { qualifyRoleName } from '../../../shared/model/role-words.ts';

/** The node argument of a forward that selects all nodes. */
export const allNodesArgument = 'all';

/** The local port that stands for any free one. */
export const anyFreePort = 0;

/** A port of a node, and the local port that is forwarded to it. */
export interface PortMapping {
  readonly node: string;
  readonly port: number;
  readonly localPort: number;
}

/** Parses `PORT[:LOCAL]`. @throws LabError 'input/invalid' */
export function parsePortArgument(text: string): Omit<PortMapping, 'node'> {
  const [, portText, localText = portText] = /^(\d{1,5})(?::(\d{1,5}))?$/.exec(text) ?? [];
  const [port, local] = [Number(portText), Number(localText)];
  if (port >= 1 && port <= 65_535 && local <= 65_535) return { port, localPort: local };
  throw new LabError('input/invalid', `"${text}" is not a port.`, {
    field: 'port',
    fix: 'Use PORT or PORT:LOCAL, e.g. 5432 or 5432:15432. With 5432:0, any free local port is used.',
  });
}

/**
 * Assigns a local port to each port of each node. With `isAllNodes`, node-N gets the requested local port plus N - 1,
 * so a removed node leaves a gap. Nodes with other names come after the numbered nodes.
 * @throws LabError 'input/invalid' if two mappings get the same local port, or a local port is above 65535
 */
export function mapPorts(
  nodes: readonly string[],
  ports: readonly Omit<PortMapping, 'node'>[],
  isAllNodes: boolean,
): PortMapping[] {
  // 3 for `node-3`, and 0 for a node with another kind of name.
  const getNodeNumber = (node: string) => Number(/^node-(\d+)$/.exec(node)?.[1] ?? 0);
  const isNumbered = (node: string) => getNodeNumber(node) !== 0;
  const unnumberedNodes = nodes.filter((node) => !isNumbered(node)).toSorted();
  const highestNumber = Math.max(0, ...nodes.map(getNodeNumber));
  // Positions count from 1. Unnumbered nodes follow the highest numbered node.
  const getPosition = (node: string) =>
    isNumbered(node) ? getNodeNumber(node) : highestNumber + unnumberedNodes.indexOf(node) + 1;
  const getPortOffset = (node: string) => (isAllNodes ? getPosition(node) - 1 : 0);
  const sortedNodes = nodes.toSorted((a, b) => getPortOffset(a) - getPortOffset(b));
  const mappings = ports.flatMap(({ port, localPort }) =>
    sortedNodes.map((node) => ({
      node,
      port,
      localPort: localPort === anyFreePort ? anyFreePort : localPort + getPortOffset(node),
    })),
  );
  const describe = ({ node, port }: PortMapping) => `${port} of ${node}`;
  for (const mapping of mappings) {
    const firstOnSamePort = mappings.find(({ localPort }) => localPort === mapping.localPort) ?? mapping;
    const fix = `Choose another one with ${mapping.port}:LOCAL, or any free one with ${mapping.port}:0.`;
    const createPortError = (message: string) => new LabError('input/invalid', message, { field: 'port', fix });
    if (mapping.localPort > 65_535)
      throw createPortError(
        `Port ${describe(mapping)} would get the local port ${mapping.localPort}, which is too large.`,
      );
    if (mapping.localPort !== anyFreePort && firstOnSamePort !== mapping)
      throw createPortError(
        `Ports ${describe(firstOnSamePort)} and ${describe(mapping)} would both get the local port ${mapping.localPort}.`,
      );
  }
  return mappings;
}

/**
 * Returns the id of the database whose leader a forwarded port follows. Exactly one database must match the role and
 * the port, since each database can have a different leader.
 * @param roleName the role as typed, e.g. `primary`
 * @throws LabError 'input/invalid' if no database or several match
 */
export function selectForwardedDatabase(view: LabView, roleName: string, port: number): string {
  const matches = listDatabasesForRole(view, roleName, findDatabaseIdByPort(view, port));
  const [firstMatch, secondMatch] = matches;
  const hasExactlyOneMatch = firstMatch !== undefined && secondMatch === undefined;
  if (hasExactlyOneMatch) return firstMatch.id;
  const leaderPorts = matches.flatMap(({ short, ports }) =>
    ports?.clients === undefined ? [] : `${ports.clients} (${short})`,
  );
  const qualifiedRoles = matches.map((database) => `\`${qualifyRoleName(database, roleName)}\``).join(' or ');
  const choiceHint = matches.length === 0 ? '' : `, or choose the database with ${qualifiedRoles}`;
  const portsHint = leaderPorts.length === 0 ? '' : ` Ports with a leader: ${leaderPorts.join(', ')}.`;
  throw new LabError('input/invalid', `No database of ${view.name} has a leader for port ${port}.`, {
    field: 'port',
    fix: `Name a node${choiceHint}.${portsHint}`,
  });
}

/** Returns the node that accepts writes for the database with this id, or null while none or several do. */
export function findForwardedLeader(view: LabView, id: string): string | null {
  const database = view.databases.find((one) => one.id === id);
  return database === undefined ? null : findWritingNode(view, database);
}
