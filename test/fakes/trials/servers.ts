import { FakeChannels } from './channels.ts';
import type { Json, TextStream } from '../../../shared/ovsdb/session.ts';
import { connectOvsdb } from '../../../electron/products/ovn/client/connection.ts';
import type { TestClient } from '../../../electron/core/recipes/test-client.ts';

/** A row on a fake server, reduced to its `external_ids`. */
export interface StoredRow {
  readonly [id: string]: string;
}

interface Operation {
  readonly op: string;
  readonly where?: readonly (readonly [string, string, readonly ['map', readonly (readonly [string, string])[]]])[];
  readonly row?: { readonly external_ids: readonly ['map', readonly (readonly [string, string])[]] };
}

/**
 * In-memory OVSDB servers of one database, for tests of trials. A transaction on one server is replicated at once to
 * the others, except to or from those that are `alone`.
 */
export class TestServers {
  readonly channels = new FakeChannels();
  readonly #servers: ReadonlyMap<string, TestServer>;

  constructor(names: readonly string[], leader: string | null, model = 'clustered') {
    this.#servers = new Map(names.map((name) => [name, new TestServer(this, name, model)]));
    for (const server of this.all) server.leads = model === 'standalone' || server.name === leader;
  }

  get all(): readonly TestServer[] {
    return [...this.#servers.values()];
  }

  get(name: string): TestServer {
    const server = this.#servers.get(name);
    if (server === undefined) throw new Error(`no server ${name}`);
    return server;
  }

  /**
   * Creates a canary client that knows the addresses of all servers.
   * @param holder returns the server that holds the virtual IP address. If given, the client knows only that address
   * @param from the node that the client runs on
   */
  client(holder?: () => string, from?: string): TestClient {
    return {
      addresses:
        holder === undefined
          ? this.all.map(({ name }) => ({ address: name, node: name }))
          : [{ address: 'tcp:10.0.0.100:6641', node: null }],
      connect: ({ address }, events) => connectOvsdb(address, this.get(holder?.() ?? address).connect(from), events),
    };
  }

  /** Makes this server the leader. With null, there is no leader. */
  setLeader(name: string | null): void {
    for (const server of this.all) server.become(server.name === name);
  }
}

class TestServer {
  rows: StoredRow[] = [];
  leads = false;
  /** If true, the server accepts requests but does not respond. */
  silent = false;
  #deferredResponses: (() => void)[] | null = null;
  /** If true, the server has died: it has closed its connections and refuses new ones. */
  #gone = false;
  /** If true, the server refuses writes, like a backup. */
  readOnly = false;
  /** If true, the server does not replicate to or from other servers. */
  alone = false;
  #isCutOff = false;
  #clients = new Set<{ send(message: Json): void; end(reason: string): void }>();

  constructor(
    private readonly servers: TestServers,
    readonly name: string,
    private readonly model: string,
  ) {}

  die(): void {
    this.#gone = true;
    this.leads = false;
    for (const client of [...this.#clients]) client.end('Connection reset by peer');
  }

  /**
   * Defers the responses to transactions until {@link release}, like a member of a cluster without a leader. Other
   * requests are not affected.
   */
  hold(): void {
    this.#deferredResponses = [];
  }

  release(): void {
    const held = this.#deferredResponses ?? [];
    this.#deferredResponses = null;
    for (const respond of held) respond();
  }

  become(leads: boolean): void {
    if (this.leads === leads || this.#gone) return;
    this.leads = leads;
    const updates = { Database: { row: { modify: { leader: leads } } } };
    if (this.silent) return;
    for (const client of this.#clients)
      client.send({ method: 'update2', params: [['quorate', '_Server'], updates], id: null });
  }

  /**
   * Drops all connections without notifying the clients, like a server behind a partition. A client only finds out when
   * it sends something.
   */
  forgetClients(): void {
    this.#clients.clear();
  }

  /** Partitions the server: it stops replicating, and only clients on its own node reach it. */
  cutOff(): void {
    this.alone = true;
    this.#isCutOff = true;
  }

  /** Opens a JSON-RPC connection to this server. @param from the node that the client runs on */
  connect(from?: string): TextStream {
    let onText: (text: string) => void = () => {};
    const onClose: ((reason: string) => void)[] = [];
    let ended = false;
    const client = {
      send: (message: Json) => queueMicrotask(() => ended || onText(JSON.stringify(message))),
      end: (reason: string) => {
        if (ended) return;
        ended = true;
        this.#clients.delete(client);
        for (const listener of onClose) listener(reason);
      },
    };
    if (this.#gone) queueMicrotask(() => client.end('Connection refused'));
    else this.#clients.add(client);
    return {
      write: (text) => {
        const { id, method, params } = JSON.parse(text) as { id: number; method: string; params: Json[] };
        const respond = () => client.send({ id, result: this.#handleRequest(method, params), error: null });
        if (this.silent || this.#gone || (this.#isCutOff && from !== this.name)) return;
        if (!this.#clients.has(client)) return queueMicrotask(() => client.end('Connection reset by peer'));
        if (this.#deferredResponses !== null && method === 'transact') this.#deferredResponses.push(respond);
        else respond();
      },
      onText: (listener) => (onText = listener),
      onClose: (listener) => onClose.push(listener),
      close: () => client.end('closed'),
    };
  }

  #handleRequest(method: string, params: readonly Json[]): Json {
    if (method === 'monitor_cond')
      return {
        Database: {
          row: { initial: { name: 'OVN_Northbound', model: this.model, leader: this.leads, connected: true } },
        },
      };
    if (method !== 'transact') return {};
    const before = this.rows;
    const results: Json[] = [];
    for (const operation of params.slice(1)) {
      const result = this.#run(operation as unknown as Operation);
      results.push(result);
      if ((result as { error?: string }).error === undefined) continue;
      this.rows = before;
      return results;
    }
    if (!this.alone) for (const other of this.servers.all) if (!other.alone) other.rows = [...this.rows];
    return results;
  }

  #run({ op, where = [], row }: Operation): Json {
    const requiredEntries = where.flatMap(([, , [, entries]]) => entries);
    const matches = (stored: StoredRow) => requiredEntries.every(([key, value]) => stored[key] === value);
    if (op === 'wait') return this.rows.some(matches) ? {} : { error: 'timed out', details: 'until condition not met' };
    if (op === 'select')
      return { rows: this.rows.filter(matches).map((stored) => ({ external_ids: ['map', Object.entries(stored)] })) };
    if (this.readOnly)
      return { error: 'not allowed', details: `${op} operation not allowed when database server is in read only mode` };
    if (op === 'insert') this.rows = [...this.rows, Object.fromEntries(row?.external_ids[1] ?? [])];
    else this.rows = this.rows.filter((stored) => !matches(stored));
    return { count: 1 };
  }
}
