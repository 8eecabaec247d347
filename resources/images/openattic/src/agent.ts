import { createServer, type IncomingMessage } from 'node:http';
import { createServer as createSocket } from 'node:net';
import { chmodSync, rmSync } from 'node:fs';
import { hostname } from 'node:os';
import { agentPort } from './agent-client.ts';
import { readInventory, withDatabase, type SharedDatabaseSession } from './catalogue.ts';
import { readDatabaseLogin } from './database-ini.ts';
import { isSetUp } from './disks.ts';
import { readOwnMirrors } from './mirrors.ts';
import {
  createStorageObject,
  storageObjectKinds,
  getObjectHost,
  getNewObjectHost,
  parseCreateObjectRequest,
  removeStorageObject,
  type StorageObjectKind,
} from './objects.ts';
import { OpenAtticError } from './refusal.ts';
import { forwardToOwner, forwardedByHeader } from './relay.ts';
import { readFullHostName } from './this-host.ts';

/**
 * This program is the management agent of a host: Quorate's re-creation of openATTIC's REST API. All hosts share one
 * database with the inventory of hosts, disks, pools and volumes. Any host can list these, but only the host that owns
 * a pool or volume changes it.
 * The agent serves the API on `agentPort`, and its status on a Unix socket.
 */

/** Captures the kind of object and an optional name, e.g. in `/openattic/api/volumes/data-1`. */
const apiPathPattern = /^\/openattic\/api\/(hosts|disks|pools|volumes)(?:\/([\w-]+))?$/;
/** The socket on which Quorate reads this host's status. */
const statusSocket = '/run/openattic.sock';
const maxBodyChars = 65_536;

interface AgentResponse {
  readonly status: number;
  readonly body: unknown;
}

/** Authenticates a request by its API token, and then lists, creates or deletes objects. */
async function handleRequest(request: IncomingMessage): Promise<AgentResponse> {
  const [, kind = '', name] = apiPathPattern.exec(request.url ?? '') ?? [];
  const body = await readBody(request);
  if (kind === '') throw new OpenAtticError(404, 'There is no such resource.');
  const token = /^Token ([0-9a-f]{40})$/.exec(request.headers.authorization ?? '')?.[1];
  if (token === undefined) throw new OpenAtticError(401, 'Authorization with a token is required.');
  return withDatabase(readDatabaseLogin(), async (session) => {
    await checkToken(session, token);
    if (request.method === 'GET' && name === undefined) {
      const inventory = await readInventory(session);
      return { status: 200, body: inventory[kind as keyof typeof inventory] };
    }
    if (!storageObjectKinds.includes(kind as StorageObjectKind))
      throw new OpenAtticError(405, `${kind} can only be listed.`);
    return createOrDeleteObject(session, request, { kind: kind as StorageObjectKind, name, body, token });
  });
}

interface ChangeRequest {
  readonly kind: StorageObjectKind;
  readonly name: string | undefined;
  readonly body: string;
  readonly token: string;
}

/**
 * Creates or deletes a pool or volume. The database says which host owns it. The owner makes the change itself, and any
 * other host forwards the request to the owner.
 */
async function createOrDeleteObject(
  session: SharedDatabaseSession,
  request: IncomingMessage,
  { kind, name, body, token }: ChangeRequest,
): Promise<AgentResponse> {
  const { method = '' } = request;
  const isCreate = method === 'POST' && name === undefined;
  const isDelete = method === 'DELETE' && name !== undefined;
  // From here on, a null `createRequest` means that the object `name` is to be deleted.
  const createRequest = isCreate ? parseCreateObjectRequest(kind, parseBody(body)) : null;
  if (!isCreate && !isDelete) throw new OpenAtticError(405, 'Use GET, POST or DELETE.');
  const owner =
    createRequest === null
      ? await getObjectHost(session, kind, name ?? '')
      : await getNewObjectHost(session, createRequest);
  const thisHost = readFullHostName();
  if (owner !== thisHost) {
    // A request is forwarded at most once, so that it cannot loop.
    const forwardingHost = request.headers[forwardedByHeader];
    if (forwardingHost !== undefined)
      throw new OpenAtticError(
        409,
        `${thisHost} does not own this object, although ${String(forwardingHost)} says so.`,
      );
    const { rows } = await session.query<{ address: string }>(
      'SELECT host(address) AS address FROM host WHERE name = $1',
      [owner],
    );
    return forwardToOwner({
      method,
      path: request.url ?? '',
      body,
      token,
      ownerName: owner,
      ownerAddress: rows[0]?.address ?? '',
      ownerPort: agentPort,
      thisHostName: thisHost,
    });
  }
  if (createRequest === null) await removeStorageObject(session, kind, name ?? '');
  else await createStorageObject(session, kind, createRequest);
  // `by` lists the hosts that have handled the request.
  return { status: isCreate ? 201 : 200, body: { done: `${method} ${request.url}`, by: [thisHost] } };
}

async function checkToken(session: SharedDatabaseSession, token: string): Promise<void> {
  const { rows } = await session.query('SELECT owner FROM token WHERE token = $1', [token]);
  if (rows.length === 0) throw new OpenAtticError(401, 'This token is not valid.');
}

function parseBody(body: string): unknown {
  try {
    return JSON.parse(body);
  } catch {
    throw new OpenAtticError(400, 'The body is not valid JSON.');
  }
}

async function readBody(request: IncomingMessage): Promise<string> {
  let text = '';
  for await (const piece of request.setEncoding('utf8')) {
    text += piece;
    if (text.length > maxBodyChars) throw new OpenAtticError(413, 'The body is too long.');
  }
  return text;
}

function toErrorResponse(error: unknown): AgentResponse {
  if (error instanceof OpenAtticError)
    return { status: error.status, body: { error: error.message, hint: error.hint } };
  return { status: 500, body: { error: error instanceof Error ? error.message : String(error), hint: null } };
}

/**
 * Returns the host's name, its DRBD mirrors, and either the shared inventory or the reason why the database cannot be
 * reached.
 */
async function readHostStatus(): Promise<unknown> {
  return { name: hostname(), isSetUp: isSetUp(), mirrors: readOwnMirrors(), ...(await readDatabaseStatus()) };
}

async function readDatabaseStatus(): Promise<object> {
  try {
    const login = readDatabaseLogin();
    const inventory = await withDatabase(login, readInventory);
    return { database: login.host, inventory, error: null };
  } catch (error) {
    const { body } = toErrorResponse(error);
    return { database: null, inventory: null, ...(body as object) };
  }
}

createServer((request, response) => {
  handleRequest(request)
    .catch(toErrorResponse)
    .then(
      ({ status, body }) => {
        response.writeHead(status, { 'content-type': 'application/json' }).end(`${JSON.stringify(body)}\n`);
      },
      () => response.destroy(),
    );
}).listen(agentPort);

rmSync(statusSocket, { force: true });
createSocket((socket) => {
  socket.on('error', () => undefined);
  socket.once('data', () => void readHostStatus().then((hostStatus) => socket.end(JSON.stringify(hostStatus))));
}).listen(statusSocket, () => chmodSync(statusSocket, 0o600));
