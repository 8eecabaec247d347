import pLimit from 'p-limit';
import * as v from 'valibot';
import { LabError } from '../../../shared/errors.ts';
import { nodeTimers } from '../../lib/node-timers.ts';
import {
  bySeries,
  clientTimeouts,
  type ClientNode,
  type Connection,
  type TestClient,
} from '../../core/recipes/test-client.ts';
import { askDaemon, type Question } from './observe/ask-daemon.ts';

/** A series is a project with this prefix, and each write is an empty profile in it, named by its number. */
const prefix = 'quorate-canary-';

/** In ms. The daemon tries a transaction for 10 s, and then once more. */
const daemonGivesUp = 25_000;

/** In ms, for the requests that a drill does not measure. They take several transactions. */
const choreLimit = 10_000;

/** @param limit in ms, both for the wait until it is sent and for the response */
type Ask = (question: Omit<Question, 'timeout'>, limit: number) => Promise<unknown>;

/**
 * Uses the REST API as `lxc` does on a member: through the unix socket of its own daemon. That daemon sends each
 * transaction to the dqlite leader. Creating a profile is one transaction, and no other member is notified of it, so
 * a write needs nothing but the database. Changing the keys of one profile would not do: `PATCH` reads and writes in
 * two transactions, so overlapping writes would replace each other.
 * @param socket path of the daemon's unix socket
 */
export function apiClient(from: ClientNode, socket: string): TestClient {
  const { node, sockets, timeoutFactor = 1 } = from;
  const ask = oneAtATime((question) =>
    askDaemon(sockets, socket, { ...question, timeout: daemonGivesUp * timeoutFactor }),
  );
  return {
    remotes: [{ address: `unix:${socket}`, node }],
    connect: (_remote, events) => {
      // The daemon answers this without its database.
      askDaemon(sockets, socket, { path: '/', timeout: clientTimeouts.greeting }).then(
        () => events.serves('forwarder'),
        events.ended,
      );
      return connectionOf((question, limit) => ask(question, limit * timeoutFactor));
    },
  };
}

/**
 * The daemon has one connection to its database, and works on a request even after its client has left. A new request
 * every 200 ms would pile up there during an election, and delay the recovery that is measured. So a request waits for
 * the one before, and is not sent if that takes too long.
 */
function oneAtATime(send: (question: Parameters<Ask>[0]) => Promise<unknown>): Ask {
  const inTurn = pLimit(1);
  return (question, limit) =>
    new Promise((resolve, reject) => {
      let isLate = false;
      const giveUp = () => {
        isLate = true;
        reject(new LabError('source/silent', `The daemon did not respond within ${limit / 1000} s.`));
      };
      const stopWaiting = nodeTimers.after(limit, giveUp);
      void inTurn(async () => {
        if (isLate) return;
        stopWaiting();
        await send(question).then(resolve, reject).finally(nodeTimers.after(limit, giveUp));
      });
    });
}

function connectionOf(ask: Ask): Connection {
  const { request } = clientTimeouts;
  const profiles = (series: string, name = '') => `/1.0/profiles${name}?project=${encodeURIComponent(prefix + series)}`;
  const project = (series: string) => `/1.0/projects/${encodeURIComponent(prefix + series)}`;
  /** Undefined if the response has this HTTP status. */
  const unless = (status: 404 | 409, question: Parameters<Ask>[0], limit = choreLimit) =>
    ask(question, limit).catch((error: unknown) => {
      if (!(error instanceof LabError)) throw error;
      if (error.detail === String(status)) return undefined;
      // A leader that loses its role during a commit causes such an error, and the next one can still commit it.
      throw error.detail?.startsWith('5') ? new LabError('source/silent', error.message, { cause: error }) : error;
    });
  /** Listing the profiles themselves takes the daemon several queries for each. */
  const list = async () => bySeries(recordsIn(await unless(404, { path: '/1.0/projects?recursion=1' })));
  return {
    mark: async (series) => {
      const body = { name: prefix + series, description: 'Writes of a drill', config: { 'features.profiles': 'true' } };
      await unless(409, { path: '/1.0/projects', body }).catch(async (error: unknown) => {
        // Incus 6.0 responds with the status 500 if the project exists.
        const hasResponded = error instanceof LabError && error.cause instanceof LabError;
        if (!hasResponded || (await unless(404, { path: project(series) })) === undefined) throw error;
      });
    },
    write: async (series, n) =>
      (await unless(404, { path: profiles(series), body: { name: `${n}` } }, request)) !== undefined,
    read: async (series, n) => (await unless(404, { path: profiles(series, `/${n}`) }, request)) !== undefined,
    list,
    cleanUp: async (all) => {
      for (const [series, numbers] of await list()) {
        if (!all.includes(series)) continue;
        // Only an empty project can be deleted.
        for (const n of numbers) await unless(404, { method: 'DELETE', path: profiles(series, `/${n}`) });
        await unless(404, { method: 'DELETE', path: project(series) });
      }
    },
    // Each request has a socket of its own.
    close: () => {},
  };
}

const projects = v.array(v.object({ name: v.string(), used_by: v.nullable(v.array(v.string())) }));

/** The marks and writes in a list of projects. `used_by` has URLs such as `/1.0/profiles/7?project=NAME`. */
function recordsIn(metadata: unknown): readonly (readonly [string, string])[] {
  if (!v.is(projects, metadata))
    throw new LabError('source/unreadable', 'The response of the daemon has an unknown format.');
  return metadata.flatMap(({ name, used_by: urls }) => {
    const numbers = (urls ?? []).flatMap((url) => /^\/1\.0\/profiles\/(\d+)\?/.exec(url)?.[1] ?? []);
    return name.startsWith(prefix) ? ['mark', ...numbers].map((n) => [name.slice(prefix.length), n] as const) : [];
  });
}
