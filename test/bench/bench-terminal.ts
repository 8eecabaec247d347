import Docker from 'dockerode';
import { readFile } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { HeadlessScreen } from '../../electron/features/terminals/screen.ts';
import { compare, format, limit, percentile, roundsOr, spread, type Result } from './measure.ts';
import { ask, engineShell, productShell, type Shell } from './shells.ts';
import { destroyIfPresent } from './subject.ts';
import { openWatchedServer, type WatchedServer } from './watched-server.ts';

const lab = 'bench-tty';
const node = 'node-1';
const docker = new Docker();

/**
 * Two kinds of output: lines of text, and very short lines, which are the most expensive for a terminal. Both files are
 * created on the node first; `\n` becomes `\r\n`.
 */
const floods = {
  'lines of 80': { file: '/var/tmp/bench-long', make: `yes ${'0123456789abcdef'.repeat(5)} | head -c 30000000` },
  'short lines': { file: '/var/tmp/bench-short', make: 'seq 1 3000000' },
} as const;

/**
 * The throughput of Quorate's terminal over its WebSocket, compared with the engine's own tty stream of the same shell
 * on the same node. The part `terminal` adds its buffers, Ctrl-C and the echo of keys.
 */
export async function benchTerminal(parts: ReadonlySet<string>): Promise<Result[]> {
  const server = await openWatchedServer();
  try {
    await server.deploy(lab);
    const results: Result[] = [];
    const ours = await productShell(server.client, lab, node, 'bench');
    const theirs = await engineShell(docker, `${lab}-${node}`);
    for (const shell of [ours, theirs]) await ask(shell, `PS1='bench-''ready> '; stty -echo\r`, 'bench-ready> ');
    for (const { file, make } of Object.values(floods)) await ask(theirs, `${make} > ${file}; ${mark}`, 'bench-end');
    for (const [name, { file }] of Object.entries(floods)) {
      // Counts the printed bytes, because Quorate skips output that would scroll out of the history before it is shown.
      const { bytes } = await ask(theirs, `cat ${file}; ${mark}`, 'bench-end');
      const sent: number[] = [];
      const rate = (shell: Shell) => async () => {
        const { ms, bytes: received } = await ask(shell, `cat ${file}; ${mark}`, 'bench-end');
        if (shell === ours) sent.push((100 * received) / bytes);
        return bytes / 1000 / ms;
      };
      const result = await compare({
        name: `terminal throughput, ${name}`,
        unit: 'MB/s',
        rounds: roundsOr(8),
        bar: 0.8,
        sense: 'least',
        subject: rate(ours),
        reference: rate(theirs),
      });
      results.push({ ...result, where: [`${format(spread(sent).median)} % of the output was sent to the page`] });
    }
    if (parts.has('terminal')) {
      results.push(
        limit({
          name: 'socket buffer, page that keeps up',
          unit: 'kB',
          judged: 'worst',
          bar: 1000,
          samples: [(await server.peak()) / 1000],
        }),
      );
      results.push(await measureInterruptLatency(server, ours), await measureStalledBuffers(server, ours));
      for (const shell of [ours, theirs]) await ask(shell, 'stty echo\r', 'bench-ready> ');
      results.push(await measureEchoLatency(ours, theirs));
    }
    for (const shell of [ours, theirs]) await shell.close();
    return results;
  } finally {
    await destroyIfPresent(server.client, lab).finally(() => server.close());
  }
}

/** Marks the end of a command. It is printed in two parts, so that it does not match the echo of the typed command. */
const mark = `printf 'bench-%s' end\r`;

/**
 * Time from Ctrl-C during endless output until the prompt is on the screen. The client renders before it acknowledges
 * (xterm without a page).
 */
async function measureInterruptLatency(server: WatchedServer, shell: Shell): Promise<Result> {
  const screen = new HeadlessScreen({ cols: 200, rows: 50 });
  const samples: number[] = [];
  const underWay: number[] = [];
  const arrived: number[] = [];
  try {
    for (let round = 0; round < roundsOr(10); round++) {
      let flooded = 0;
      const enough = new Promise<void>((resolve) =>
        shell.listen((bytes, done) => {
          flooded += bytes.length;
          screen.write(bytes, () => {
            done();
            if (flooded > 4_000_000) resolve();
          });
        }),
      );
      shell.type(`yes ${round % 2 === 0 ? 'y' : '0123456789abcdef'.repeat(5)}\r`);
      await enough;
      const begun = performance.now();
      let lastArrival = begun;
      const { ms, bytes } = await ask(shell, '\x03', 'bench-ready> ', (piece, done) => {
        lastArrival = performance.now();
        screen.write(piece, done);
      });
      samples.push(ms);
      underWay.push(bytes / 1000);
      arrived.push(lastArrival - begun);
    }
  } finally {
    screen.close();
  }
  await server.peak();
  const describe = (of: readonly number[]) => `${format(spread(of).median)} (at most ${format(Math.max(...of))})`;
  return {
    ...limit({ name: 'Ctrl-C under a flood', unit: 'ms', judged: 'worst', bar: 500, samples }),
    where: [
      `${describe(underWay)} kB came after the key, the last of them ${describe(arrived)} ms after it; the rest is drawing`,
    ],
  };
}

/**
 * Bytes that wait in the server's WebSocket and in the kernel while the page reads nothing during two seconds of
 * endless output.
 */
async function measureStalledBuffers(server: WatchedServer, shell: Shell): Promise<Result> {
  const samples: number[] = [];
  for (let round = 0; round < roundsOr(8); round++) {
    const flowing = new Promise<void>((resolve) =>
      shell.listen((_bytes, done) => {
        done();
        resolve();
      }),
    );
    shell.type('yes 0123456789abcdef\r');
    await flowing;
    server.socket.pause();
    await delay(2000);
    samples.push(((await server.peak()) + (await queued(server.port))) / 1000);
    server.socket.resume();
    await ask(shell, '\x03', 'bench-ready> ');
  }
  return limit({ name: 'socket buffer, page that reads nothing', unit: 'kB', judged: 'worst', bar: 1000, samples });
}

/**
 * Bytes in the kernel's buffers for all connections to a port on this machine, in both directions and at both ends
 * (proc_net_tcp).
 */
async function queued(port: number): Promise<number> {
  const lines = (await readFile('/proc/net/tcp', 'utf8')).trim().split('\n').slice(1);
  const name = `:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  return lines
    .map((line) => line.trim().split(/\s+/))
    .filter(([, local = '', remote = '', state]) => state === '01' && (local.endsWith(name) || remote.endsWith(name)))
    .flatMap(([, , , , queues = '0:0']) => queues.split(':'))
    .reduce((sum, hex) => sum + Number.parseInt(hex, 16), 0);
}

/**
 * Measures key echo latency: how much its 95th percentile in Quorate's terminal exceeds that of the engine's own
 * stream.
 */
async function measureEchoLatency(ours: Shell, theirs: Shell): Promise<Result> {
  const samples = { ours: [] as number[], theirs: [] as number[] };
  for (let key = 0; key < 100; key++) {
    const turns = [
      ['ours', ours],
      ['theirs', theirs],
    ] as const;
    for (const [whose, shell] of key % 2 === 0 ? turns : turns.toReversed()) {
      const { ms } = await ask(shell, 'x', 'x');
      if (key >= 10) samples[whose].push(ms);
    }
  }
  const added = percentile(samples.ours, 0.95) - percentile(samples.theirs, 0.95);
  const describe = (of: readonly number[]) =>
    `p95 ${format(percentile(of, 0.95))} ms, median ${format(spread(of).median)} ms`;
  return {
    ...limit({
      name: 'key echo, p95 above that of the engine',
      unit: 'ms',
      judged: 'median',
      bar: 16,
      samples: [added],
    }),
    where: [
      `the product ${describe(samples.ours)}; the engine ${describe(samples.theirs)}; ${samples.ours.length} keys each`,
    ],
  };
}
