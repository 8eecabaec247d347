import * as v from 'valibot';
import { LabError } from '../../../shared/errors.ts';
import {
  bySeries,
  clientTimeouts,
  type ClientNode,
  type Connection,
  type TestClient,
} from '../../recipes/test-client.ts';
import { askDaemon, type Question } from './observe/ask-daemon.ts';

/** A series is a project with this prefix, and each write is an empty profile in it, named by its number. */
const prefix = 'quorate-canary-';

type Ask = (question: Omit<Question, 'timeout'>) => Promise<unknown>;

/**
 * Uses the REST API as `lxc` does on a member: through the unix socket of its own daemon. That daemon sends each
 * transaction to the dqlite leader. Creating a profile is one transaction, and no other member is notified of it, so
 * a write needs nothing but the database. Changing the keys of one profile would not do: `PATCH` reads and writes in
 * two transactions, so overlapping writes would replace each other.
 * @param socket path of the daemon's unix socket
 */
export function apiClient({ node, sockets }: ClientNode, socket: string): TestClient {
  return {
    remotes: [{ address: `unix:${socket}`, node }],
    connect: (_remote, events) => {
      // The daemon answers this without its database.
      askDaemon(sockets, socket, { path: '/', timeout: clientTimeouts.greeting }).then(
        () => events.serves('forwarder'),
        events.ended,
      );
      return connectionOf((question) => askDaemon(sockets, socket, { ...question, timeout: clientTimeouts.request }));
    },
  };
}

function connectionOf(ask: Ask): Connection {
  const profiles = (series: string, name = '') => `/1.0/profiles${name}?project=${encodeURIComponent(prefix + series)}`;
  /** Undefined if the response has this HTTP status. */
  const unless = (status: 404 | 409, question: Parameters<Ask>[0]) =>
    ask(question).catch((error: unknown) => {
      if (!(error instanceof LabError)) throw error;
      if (error.detail === String(status)) return undefined;
      // A leader that loses its role during a commit causes such an error, and the next one can still commit it.
      throw error.detail?.startsWith('5') ? new LabError('source/silent', error.message, { cause: error }) : error;
    });
  const names = async (path: string) => namesIn((await unless(404, { path })) ?? []);
  const numbers = async (series: string) => (await names(profiles(series))).filter((name) => name !== 'default');
  return {
    mark: async (series) => {
      const body = { name: prefix + series, description: 'Writes of a drill', config: { 'features.profiles': 'true' } };
      await unless(409, { path: '/1.0/projects', body });
    },
    write: async (series, n) => (await unless(404, { path: profiles(series), body: { name: `${n}` } })) !== undefined,
    read: async (series, n) => (await unless(404, { path: profiles(series, `/${n}`) })) !== undefined,
    list: async () => {
      const records: [string, string][] = [];
      for (const project of await names('/1.0/projects')) {
        if (!project.startsWith(prefix)) continue;
        const series = project.slice(prefix.length);
        for (const name of await names(profiles(series))) records.push([series, name]);
      }
      return bySeries(records);
    },
    cleanUp: async (all) => {
      for (const series of all) {
        // Only an empty project can be deleted.
        for (const n of await numbers(series)) await unless(404, { method: 'DELETE', path: profiles(series, `/${n}`) });
        await unless(404, { method: 'DELETE', path: `/1.0/projects/${encodeURIComponent(prefix + series)}` });
      }
    },
    // Each request has a socket of its own.
    close: () => {},
  };
}

/** The names in a list of URLs, e.g. `7` of `/1.0/profiles/7?project=a`. They stay encoded. */
function namesIn(metadata: unknown): readonly string[] {
  if (!v.is(v.array(v.string()), metadata))
    throw new LabError('source/unreadable', 'The response of the daemon has an unknown format.');
  return metadata.map((url) => url.replace(/\?.*/, '').replace(/.*\//, ''));
}
