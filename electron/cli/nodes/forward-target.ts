import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { databasesMeant, writingNode, databaseAt } from '../../../shared/verdict/roles.ts';
import { wordIn } from '../../../shared/model/role-words.ts';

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
 * The local port for each port of each node. Of several nodes, node-1 gets `local`, node-2 the next one, and so on,
 * also if a node between them was removed. Nodes with other names follow.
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
 * The id of the database whose leader a port follows. It has to be a single one, since each can get another leader.
 * @param word for the leader, e.g. `primary`
 * @throws LabError 'input/invalid' if that is not clear
 */
export function databaseFor(view: LabView, word: string, port: number): string {
  const meant = databasesMeant(view, word, databaseAt(view, port));
  const [only, another] = meant;
  if (only !== undefined && another === undefined) return only.id;
  const known = meant.flatMap(({ short, ports }) =>
    ports?.clients === undefined ? [] : `${ports.clients} (${short})`,
  );
  const choice = meant.map((one) => `\`${wordIn(one, word)}\``).join(' or ');
  throw new LabError('input/invalid', `No database of ${view.name} has a leader for port ${port}.`, {
    field: 'port',
    fix: `Name a node${meant.length === 0 ? '' : `, or choose the database with ${choice}`}.${known.length === 0 ? '' : ` Ports with a leader: ${known.join(', ')}.`}`,
  });
}

/** The node that takes the writes of the database with this id. Null while there is none, or several do. */
export function leaderIn(view: LabView, id: string): string | null {
  const database = view.databases.find((one) => one.id === id);
  return database === undefined ? null : writingNode(view, database);
}
