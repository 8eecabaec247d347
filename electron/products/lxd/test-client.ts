import pLimit from 'p-limit';
import * as v from 'valibot';
import { LabError } from '../../../shared/errors.ts';
import { nodeTimers } from '../../lib/node-timers.ts';
import {
  groupBySeries,
  clientTimeoutsMs,
  type ClientNode,
  type TestConnection,
  type TestClient,
} from '../../core/recipes/test-client.ts';
import { requestDaemon, type DaemonRequest } from './observe/daemon-request.ts';

/**
 * A series (the numbered writes of one test client) is an LXD project whose name has this prefix. Each write is an
 * empty profile in that project, named by its number.
 */
const projectPrefix = 'quorate-canary-';

/** The time after which the daemon has given up on a request: it tries a transaction for 10 s, and then once more. */
const daemonTimeoutMs = 25_000;

/** The timeout for setup and cleanup requests, which a drill does not measure. They take several transactions. */
const housekeepingTimeoutMs = 10_000;

/** Sends a request to the daemon. @param timeoutMs applies separately to the wait in the queue and to the response */
type SendRequest = (request: Omit<DaemonRequest, 'timeoutMs'>, timeoutMs: number) => Promise<unknown>;

/**
 * Creates the client that drills use to write to and read from an LXD or Incus cluster. It uses the REST API as `lxc`
 * does on a member: through the unix socket of the local daemon, which sends each transaction to the dqlite leader.
 * A write creates a profile. That is one transaction, and no other member is notified of it, so a write depends only on
 * the database. Changing the keys of one profile would not work: `PATCH` reads and writes in two transactions, so
 * overlapping writes would overwrite each other.
 * @param socket the path of the daemon's unix socket
 */
export function createLxdTestClient(clientNode: ClientNode, socket: string): TestClient {
  const { node, sockets, timeoutFactor = 1 } = clientNode;
  const sendRequest = serialiseRequests((request) =>
    requestDaemon(sockets, socket, { ...request, timeoutMs: daemonTimeoutMs * timeoutFactor }),
  );
  return {
    addresses: [{ address: `unix:${socket}`, node }],
    connect: (_remote, events) => {
      // The daemon responds to `/` without using its database. Every member is a `forwarder`: it passes writes on to
      // the leader, without saying which member that is.
      requestDaemon(sockets, socket, { path: '/', timeoutMs: clientTimeoutsMs.greeting }).then(
        () => events.onRole('forwarder'),
        events.onEnded,
      );
      return createConnection((request, timeoutMs) => sendRequest(request, timeoutMs * timeoutFactor));
    },
  };
}

/**
 * Serialises requests: each waits for the previous one, and is not sent if that takes too long. The daemon has one
 * connection to its database, and continues a request even after its client has disconnected. A new request every 200
 * ms would pile up there during an election, and delay the recovery that is being measured.
 */
function serialiseRequests(send: (request: Parameters<SendRequest>[0]) => Promise<unknown>): SendRequest {
  // A request has `timeoutMs` to get its turn, and as long again for the response. A timeout rejects the caller's
  // promise, but a request that was sent holds up the queue until `send` has settled.
  const enqueue = pLimit(1);
  return (request, timeoutMs) =>
    new Promise((resolve, reject) => {
      let hasTimedOut = false;
      const timeOut = () => {
        hasTimedOut = true;
        reject(new LabError('source/silent', `The daemon did not respond within ${timeoutMs / 1000} s.`));
      };
      const cancelQueueTimeout = nodeTimers.after(timeoutMs, timeOut);
      void enqueue(async () => {
        if (hasTimedOut) return;
        cancelQueueTimeout();
        const delivery = send(request).then(resolve, reject);
        const cancelResponseTimeout = nodeTimers.after(timeoutMs, timeOut);
        await delivery.finally(cancelResponseTimeout);
      });
    });
}

/** Creates the operations of the test client. An error from `sendRequest` has the HTTP status as its `detail`. */
function createConnection(sendRequest: SendRequest): TestConnection {
  const notFound = 404;
  const alreadyExists = 409;
  const { request: requestTimeoutMs } = clientTimeoutsMs;
  const profilesPath = (series: string, name = '') =>
    `/1.0/profiles${name}?project=${encodeURIComponent(projectPrefix + series)}`;
  const projectPath = (series: string) => `/1.0/projects/${encodeURIComponent(projectPrefix + series)}`;
  /** Sends a request, and returns undefined instead of failing if the response has this HTTP status. */
  const sendIgnoringStatus = (
    status: typeof notFound | typeof alreadyExists,
    request: Parameters<SendRequest>[0],
    timeoutMs = housekeepingTimeoutMs,
  ) =>
    sendRequest(request, timeoutMs).catch((error: unknown) => {
      if (!(error instanceof LabError)) throw error;
      if (error.detail === String(status)) return undefined;
      throw error.detail?.startsWith('5') ? wrapServerError(error) : error;
    });
  /**
   * Lists the writes through the projects, because listing the profiles themselves takes the daemon several queries per
   * profile.
   */
  const listWrites = async () =>
    groupBySeries(parseWriteNumbers(await sendIgnoringStatus(notFound, { path: '/1.0/projects?recursion=1' })));
  return {
    // Registers the series by creating its project.
    registerSeries: async (series) => {
      const body = {
        name: projectPrefix + series,
        description: 'Writes of a drill',
        config: { 'features.profiles': 'true' },
      };
      await sendIgnoringStatus(alreadyExists, { path: '/1.0/projects', body }).catch(async (error: unknown) => {
        // Incus 6.0 responds with the status 500 instead of 409 if the project exists, so check whether it does.
        if (!isWrappedServerError(error)) throw error;
        const existingProject = await sendIgnoringStatus(notFound, { path: projectPath(series) });
        if (existingProject === undefined) throw error;
      });
    },
    // Returns false if the project of the series does not exist.
    write: async (series, writeNumber) => {
      const request = { path: profilesPath(series), body: { name: `${writeNumber}` } };
      return (await sendIgnoringStatus(notFound, request, requestTimeoutMs)) !== undefined;
    },
    hasWrite: async (series, writeNumber) => {
      const request = { path: profilesPath(series, `/${writeNumber}`) };
      return (await sendIgnoringStatus(notFound, request, requestTimeoutMs)) !== undefined;
    },
    readAllRows: listWrites,
    cleanUp: async (seriesToDelete) => {
      for (const [series, numbers] of await listWrites()) {
        if (!seriesToDelete.includes(series)) continue;
        // Only an empty project can be deleted.
        for (const writeNumber of numbers)
          await sendIgnoringStatus(notFound, { method: 'DELETE', path: profilesPath(series, `/${writeNumber}`) });
        await sendIgnoringStatus(notFound, { method: 'DELETE', path: projectPath(series) });
      }
    },
    // There is nothing to close, because each request opens its own socket.
    close: () => {},
  };
}

/**
 * Wraps the error of a 5xx response as `source/silent`, the code of a request without a response, because its outcome
 * is just as unknown: a leader that loses its role during a commit causes one, and the next leader can still commit.
 */
const wrapServerError = (error: LabError): LabError => new LabError('source/silent', error.message, { cause: error });

/** Recognises an error from {@link wrapServerError} by the error that it wraps. */
const isWrappedServerError = (error: unknown): boolean => error instanceof LabError && error.cause instanceof LabError;

const projectsSchema = v.array(v.object({ name: v.string(), used_by: v.nullable(v.array(v.string())) }));

/**
 * Converts a list of projects to the pairs of series and write number that `groupBySeries` takes. A project's `used_by`
 * has the URLs of its profiles, such as `/1.0/profiles/7?project=NAME` for write 7. Each series also gets a pair with
 * `mark` instead of a number, so that it is listed even if it has no writes.
 */
function parseWriteNumbers(projects: unknown): readonly (readonly [string, string])[] {
  if (!v.is(projectsSchema, projects))
    throw new LabError('source/unreadable', 'The response of the daemon has an unknown format.');
  return projects.flatMap(({ name, used_by: urls }) => {
    const numbers = (urls ?? []).flatMap((url) => /^\/1\.0\/profiles\/(\d+)\?/.exec(url)?.[1] ?? []);
    return name.startsWith(projectPrefix)
      ? ['mark', ...numbers].map((record) => [name.slice(projectPrefix.length), record] as const)
      : [];
  });
}
