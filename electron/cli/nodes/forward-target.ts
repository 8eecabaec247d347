import { leaderWord, ledDatabase } from '../../../shared/connections.ts';
import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { tallyOf } from '../../../shared/verdict/quorum.ts';

/** In `quorate forward`, in place of the name of a node. */
export const allWord = 'all';

/** A port of a node, and the one of this computer that leads to it. A local port 0 means any free one. */
export interface Mapping {
  readonly node: string;
  readonly port: number;
  readonly local: number;
}

/** Reads `PORT[:LOCAL]`. A local port 0 means any free one. @throws LabError 'input/invalid' */
export function readPorts(text: string): Omit<Mapping, 'node'> {
  const [, first, second = first] = /^(\d{1,5})(?::(\d{1,5}))?$/.exec(text) ?? [];
  const [port, local] = [Number(first), Number(second)];
  if (port >= 1 && port <= 65_535 && local <= 65_535) return { port, local };
  throw new LabError('input/invalid', `"${text}" is not a port.`, {
    field: 'port',
    fix: 'Use PORT or PORT:LOCAL, e.g. 5432 or 5432:15432. With 5432:0, any free local port is used.',
  });
}

/**
 * The local port for each port of each node. Of several nodes, node-1 gets `local`, node-2 the next one, and so on, also if a node
 * between them was removed. Nodes with other names follow.
 * @throws LabError 'input/invalid' if two get the same one, or one is too large
 */
export function mapPorts(nodes: readonly string[], ports: readonly Omit<Mapping, 'node'>[], isAll: boolean): Mapping[] {
  const numberOf = (node: string) => Number(/^node-(\d+)$/.exec(node)?.[1] ?? 0);
  const others = nodes.filter((node) => numberOf(node) === 0).toSorted();
  const highest = Math.max(0, ...nodes.map(numberOf));
  const offsetOf = (node: string) => (isAll ? (numberOf(node) || highest + others.indexOf(node) + 1) - 1 : 0);
  const sorted = nodes.toSorted((a, b) => offsetOf(a) - offsetOf(b));
  const all = ports.flatMap(({ port, local }) =>
    sorted.map((node) => ({ node, port, local: local === 0 ? 0 : local + offsetOf(node) })),
  );
  const named = ({ node, port }: Mapping) => `${port} of ${node}`;
  for (const one of all) {
    const first = all.find(({ local }) => local === one.local) ?? one;
    const fix = `Choose another one with ${one.port}:LOCAL, or any free one with ${one.port}:0.`;
    const refuse = (message: string) => new LabError('input/invalid', message, { field: 'port', fix });
    if (one.local > 65_535)
      throw refuse(`Port ${named(one)} would get the local port ${one.local}, which is too large.`);
    if (one.local !== 0 && first !== one)
      throw refuse(`Ports ${named(first)} and ${named(one)} would both get the local port ${one.local}.`);
  }
  return all;
}

/**
 * The id of the database whose leader serves a port.
 * @throws LabError 'input/invalid' if that is not clear
 */
export function databaseFor({ name, databases }: LabView, port: number): string {
  const found = ledDatabase(databases, port);
  if (found !== null) return found.id;
  const known = databases.flatMap(({ short, ports, traits }) =>
    ports?.clients === undefined || traits.leaderless === true ? [] : `${ports.clients} (${short})`,
  );
  throw new LabError('input/invalid', `No database of ${name} has a leader for port ${port}.`, {
    field: 'port',
    fix: `Name a node instead of \`${leaderWord}\`.${known.length === 0 ? '' : ` Ports with a leader: ${known.join(', ')}.`}`,
  });
}

/** The one running node that takes the writes. Null during an election, without a quorum, and while several do. */
export function leaderIn({ databases, nodes }: LabView, id: string): string | null {
  const database = databases.find((one) => one.id === id);
  if (database === undefined) return null;
  const { state, leader } = tallyOf(database);
  return state === 'quorum' && nodes.some((node) => node.name === leader && node.state === 'running') ? leader : null;
}
