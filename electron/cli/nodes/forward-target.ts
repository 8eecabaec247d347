import { leaderWord, ledDatabase } from '../../../shared/connections.ts';
import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { tallyOf } from '../../../shared/verdict/quorum.ts';

/** Reads `PORT[:LOCAL]`. A local port 0 means any free one. @throws LabError 'input/invalid' */
export function readPorts(text: string): { readonly port: number; readonly local: number } {
  const [, first, second = first] = /^(\d{1,5})(?::(\d{1,5}))?$/.exec(text) ?? [];
  const [port, local] = [Number(first), Number(second)];
  if (port >= 1 && port <= 65_535 && local <= 65_535) return { port, local };
  throw new LabError('input/invalid', `"${text}" is not a port.`, {
    field: 'port',
    fix: 'Use PORT or PORT:LOCAL, e.g. 5432 or 5432:15432. With 5432:0, any free local port is used.',
  });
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
