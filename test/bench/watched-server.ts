import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { WebSocket } from 'ws';
import { createWebSocketTransport } from '../../electron/lib/rpc/websocket-transport.ts';
import { RpcClient } from '../../shared/rpc/rpc-client.ts';
import { ended } from './subject.ts';

/** Quorate's web server in its own process, with a client in this one. */
export interface WatchedServer {
  readonly client: RpcClient;
  /** The client's socket. Pause it to simulate a page that reads nothing. */
  readonly socket: WebSocket;
  readonly port: number;
  /** The highest number of bytes that waited in the server's WebSocket since the last call. */
  peak(): Promise<number>;
  /** Deploys a lab with one OVN node. */
  deploy(lab: string): Promise<void>;
  close(): Promise<void>;
}

/** Starts `bench-server.js`. Resolves when an engine responds to it. */
export async function openWatchedServer(): Promise<WatchedServer> {
  const child = fork(join(import.meta.dirname, 'bench-server.js'), { stdio: 'inherit' });
  const exited = once(child, 'exit');
  const [{ url }] = (await once(child, 'message')) as [{ url: string }];
  const { origin, hash } = new URL(url);
  const socket = new WebSocket(
    `${origin.replace('http', 'ws')}/rpc`,
    ['quorate', `token.${hash.slice('#token='.length)}`],
    { origin, perMessageDeflate: false },
  );
  await once(socket, 'open');
  const client = new RpcClient(createWebSocketTransport(socket));
  await client.call('engine.look', {});
  return {
    client,
    socket,
    port: Number(new URL(origin).port),
    peak: async () => {
      const answer = once(child, 'message') as Promise<[{ peak: number }]>;
      child.send('peak');
      return (await answer)[0].peak;
    },
    deploy: async (lab) => {
      const { runId } = await client.call('lab.deploy', { recipe: 'ovn-raft', name: lab, nodes: 1 });
      await ended(client, runId);
    },
    close: async () => {
      client.close();
      child.disconnect();
      await exited;
    },
  };
}
