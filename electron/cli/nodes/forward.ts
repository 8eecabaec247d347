import { once } from 'node:events';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { leaderWord } from '../../../shared/connections.ts';
import { fromWireError, LabError } from '../../../shared/errors.ts';
import { needEngine, note, type Cli } from '../cli.ts';
import { firstValue } from '../first-value.ts';
import { runningNodeOf } from '../../nodes/running-node.ts';
import { databaseFor, leaderIn, readPorts } from './forward-target.ts';
import { pipeToPort } from './port-pipe.ts';
import { SparePipes } from './spare-pipes.ts';

/** Milliseconds for which a new connection waits for a leader. MicroOVN's elections take 16 s. */
const leaderLimit = 30_000;

/** Where connections go. */
interface Target {
  /** The node at the start. Null if none leads. */
  readonly first: string | null;
  /** The node for a new connection. @throws LabError */
  node(): Promise<string>;
  close(): void;
}

/**
 * Makes a port of a node, or of the leader, reachable on 127.0.0.1 until Ctrl-C. It prints that address once it listens.
 * @throws LabError 'input/*' | 'node/not-running' before it listens; 'engine/not-found' when the lab is destroyed
 */
export async function forward(cli: Cli, lab: string, node: string, ports: string): Promise<void> {
  const { port, local } = readPorts(ports);
  await needEngine(cli);
  /** With the node of each, once it has one. */
  const clients = new Map<Socket, string | null>();
  const pipes = new SparePipes(cli.engine, lab, port);
  const onLeader = (leader: string) => {
    void pipes.prepare(leader);
    note(cli, `${leader} leads.`);
    for (const [client, to] of clients) if (to !== null && to !== leader) client.destroy();
  };
  const target = node === leaderWord ? await leaderOf(cli, lab, port, onLeader) : await fixedNode(cli, lab, node);
  const serve = async (client: Socket) => {
    clients.set(client, null);
    client.on('error', () => client.destroy()).once('close', () => clients.delete(client));
    try {
      const to = await target.node();
      if (client.destroyed) return;
      clients.set(client, to);
      await pipeToPort(await pipes.take(to), { node: to, port }, client);
    } catch (error) {
      client.destroy();
      if (!(error instanceof LabError)) throw error;
      if (!cli.signal.aborted) note(cli, `A connection was closed: ${error.message}`);
    }
  };
  const server = createServer(
    { allowHalfOpen: true, pauseOnConnect: true, noDelay: true },
    (client) => void serve(client),
  );
  try {
    if (target.first !== null) await pipes.prepare(target.first);
    const address = `127.0.0.1:${await listen(server, port, local)}`;
    cli.write(`${cli.json ? JSON.stringify({ lab, node, port, address }) : address}\n`);
    note(cli, `${address} leads to port ${port} of ${node === leaderWord ? 'the leader' : node}, until Ctrl-C.`);
    await untilEnd(cli, lab);
  } finally {
    server.close();
    target.close();
    pipes.close();
    for (const client of clients.keys()) client.destroy();
  }
}

async function fixedNode(cli: Cli, lab: string, node: string): Promise<Target> {
  await runningNodeOf(cli.engine, lab, node);
  return { first: node, node: () => Promise.resolve(node), close: () => {} };
}

async function leaderOf(cli: Cli, lab: string, port: number, onLeader: (node: string) => void): Promise<Target> {
  const inspected = await cli.client.call('lab.inspect', { lab, usage: false }, cli.signal);
  const database = databaseFor(inspected, port);
  let known: string | null = null;
  const close = cli.client.subscribe('lab', { lab, boundPortsOnly: true }, (view) => {
    const leader = leaderIn(view, database);
    if (leader !== null && leader !== known) onLeader((known = leader));
  });
  const node = async () => {
    const view = await firstValue(
      cli,
      'lab',
      { lab, boundPortsOnly: true },
      { what: 'a leader', timeout: leaderLimit, fits: (one) => leaderIn(one, database) !== null },
    );
    return leaderIn(view, database) ?? '';
  };
  return { first: leaderIn(inspected, database), node, close };
}

/** @returns the local port @throws LabError 'input/taken' */
async function listen(server: Server, port: number, local: number): Promise<number> {
  try {
    await once(server.listen(local, '127.0.0.1'), 'listening');
    return (server.address() as AddressInfo).port;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const why = code === 'EADDRINUSE' ? 'is in use' : code === 'EACCES' ? 'needs root' : `cannot be used (${message})`;
    throw new LabError('input/taken', `Port ${local} of this computer ${why}.`, {
      field: 'port',
      fix: `Choose another one with ${port}:LOCAL, or any free one with ${port}:0.`,
    });
  }
}

/** Resolves at Ctrl-C. It follows the list of labs, which starts no observers. */
async function untilEnd({ client, signal }: Cli, lab: string): Promise<void> {
  let undo = () => {};
  try {
    await new Promise<void>((resolve, reject) => {
      if (signal.aborted) return resolve();
      signal.addEventListener('abort', () => resolve(), { once: true });
      const onLabs = (labs: readonly { readonly name: string }[]) => {
        if (!labs.some(({ name }) => name === lab)) reject(new LabError('engine/not-found', `${lab} was destroyed.`));
      };
      undo = client.subscribe('labs', {}, onLabs, (error) =>
        error === null ? resolve() : reject(fromWireError(error)),
      );
    });
  } finally {
    undo();
  }
}
