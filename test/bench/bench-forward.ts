import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { limit, roundsOr, type Result } from './measure.ts';
import { plainEnvironment } from './plain-environment.ts';
import { openSubject, type Subject } from './subject.ts';

const lab = 'bench-forward';
const cli = join(import.meta.dirname, 'cli.js');
const port = 7000;
const connections = 500;

/**
 * A Perl server that sends data as fast as each client accepts it, and reads from the clients only while `/tmp/read`
 * exists.
 */
const server = String.raw`
  use IO::Socket::INET;
  $SIG{PIPE} = 'IGNORE';
  my $listener = IO::Socket::INET->new(LocalPort => ${port}, Listen => 1024, Blocking => 0) or die $!;
  my ($piece, @clients) = 'x' x 16384;
  syswrite STDOUT, "listening\n";
  while (1) {
    while (my $client = $listener->accept) { $client->blocking(0); push @clients, $client }
    my $reads = -e '/tmp/read';
    @clients = grep { sysread $_, my $ignored, 65536 if $reads; defined syswrite $_, $piece or $!{EAGAIN} } @clients;
    select undef, undef, undef, 0.01;
  }`;

/**
 * KiB of the forwarding program, of the two processes of the agent that has started it, and of the kernel's buffers for
 * its sockets.
 */
const usage = String.raw`
  pipe=$(pgrep -x quorate-pipe); waiter=$(ps -o ppid= -p $pipe); agent=$(ps -o ppid= -p $waiter)
  for pid in $pipe $waiter $agent; do awk '$1 == "Pss:" { print $2 }' /proc/$pid/smaps_rollup; done
  ss -HOtnm dport = :${port} | sed -E 's/.*skmem:\(r([0-9]+),.*,f([0-9]+),w([0-9]+),.*/\1 \2 \3/' |
    awk '{ print ($1 + $2 + $3) / 1024 }'`;

/**
 * What `quorate forward` takes from a node's memory for 500 connections with bulk data in both directions: while nobody
 * reads, and while everybody does. It is added up from its parts, because the node's total includes the server, and
 * with cgroup v1 leaves out sockets.
 */
export async function benchForward(): Promise<Result[]> {
  const subject = await openSubject();
  try {
    await subject.deploy({ recipe: 'ovn-raft', name: lab, nodes: 1, settings: { demo: false } });
    return await measure(subject);
  } finally {
    await subject.cleanUp(lab);
    await subject.close();
  }
}

async function measure({ workbench: { engine } }: Subject): Promise<Result[]> {
  const id = (await engine.list(lab)).nodes[0]?.id ?? '';
  const sh = async (line: string) => (await engine.exec(id, ['sh', '-c', line], { timeoutMs: 60_000 })).stdout;
  const serving = await engine.attach(id, ['perl', '-e', server], { tty: false });
  await new Promise(
    (resolve, reject) => (serving.onData(resolve), serving.onEnd(() => reject(new Error('no server')))),
  );
  const forward = spawn(process.execPath, [cli, 'forward', lab, 'node-1', `${port}:0`], { env: plainEnvironment });
  const clients: Socket[] = [];
  const sampled = async (name: string): Promise<Result> => {
    const samples: number[] = [];
    for (let round = 0; round < roundsOr(8); round++) {
      await sleep(1000);
      const parts = (await sh(usage)).trim().split('\n').map(Number);
      if (parts.length !== connections + 3) throw new Error(`Only ${parts.length} processes and sockets were found.`);
      samples.push(parts.reduce((sum, part) => sum + part) / 1024);
    }
    return limit({
      name: `forward, ${connections} connections ${name}`,
      unit: 'MiB',
      judged: 'worst',
      bar: 20,
      samples,
    });
  };
  try {
    const [address] = await once(forward.stdout, 'data', { signal: AbortSignal.timeout(60_000) });
    while (clients.length < connections)
      clients.push(await connectFloodingClient(Number(String(address).split(':')[1])));
    const stalled = await sampled('that are stalled');
    await sh('touch /tmp/read');
    for (const client of clients) client.resume();
    return [stalled, await sampled('with bulk transfers')];
  } finally {
    for (const client of clients) client.destroy();
    forward.kill('SIGINT');
  }
}

const piece = Buffer.alloc(65_536);

/** Connects a client that writes as fast as possible and does not read. Resolves once the server has sent data. */
async function connectFloodingClient(local: number): Promise<Socket> {
  const client = connect(local, '127.0.0.1').on('error', () => client.destroy());
  await once(client, 'readable', { signal: AbortSignal.timeout(60_000) });
  const send = (error?: Error | null) => void (error ?? client.write(piece, (next) => setImmediate(send, next)));
  send();
  return client;
}
