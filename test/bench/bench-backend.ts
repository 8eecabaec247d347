import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { comparison, limit, roundsOr, type Result } from './measure.ts';
import { plainEnvironment } from './plain-environment.ts';

const dist = join(import.meta.dirname, '..', 'dist');
/** The duration of one sample. It must be long, because the kernel counts CPU time in ticks of 10 ms. */
const sampleDurationMs = 2500;

/**
 * Returns a process's CPU time so far in milliseconds, and its resident memory in MiB (`/proc/PID/stat`,
 * `/proc/PID/status`, proc(5)).
 */
export function usage(pid: number): { cpu: number; memory: number } {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? [];
  const memory = /^VmRSS:\s+(\d+) kB/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1];
  return { cpu: (Number(stat[11]) + Number(stat[12])) * 10, memory: Number(memory) / 1024 };
}

/** Starts a backend with its web server. Resolves with the URL that it prints. */
export async function startBenchServer(
  environment: NodeJS.ProcessEnv = {},
  folder = dist,
): Promise<{ child: ChildProcess; url: string }> {
  const child = spawn(process.execPath, [join(folder, 'serve.js'), '--port', '0'], {
    stdio: ['ignore', 'pipe', 'ignore'],
    env: { ...plainEnvironment, QUORATE_MAKE_IMAGES: 'no', ...environment },
  });
  if (child.stdout === null) throw new Error('no stdout');
  const [line] = (await once(createInterface({ input: child.stdout }), 'line')) as [string];
  const url = /http:\S+/.exec(line)?.[0];
  if (url === undefined) throw new Error(`the server said: ${line}`);
  return { child, url };
}

/**
 * Measures the idle backend: its CPU use in percent of one core, and its memory compared with an empty Node process.
 */
export async function benchIdle(): Promise<Result[]> {
  const { child } = await startBenchServer();
  const bare = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1e6)'], {
    stdio: 'ignore',
    env: plainEnvironment,
  });
  try {
    // Wait until the garbage of the start-up has been collected.
    await delay(5000);
    const samples: { readonly cpu: number; readonly memory: number; readonly bare: number }[] = [];
    while (samples.length < roundsOr(8)) {
      const before = usage(child.pid ?? 0);
      await delay(sampleDurationMs);
      const after = usage(child.pid ?? 0);
      const cpu = (100 * (after.cpu - before.cpu)) / sampleDurationMs;
      samples.push({ cpu, memory: after.memory, bare: usage(bare.pid ?? 0).memory });
    }
    const all = (key: 'cpu' | 'memory' | 'bare') => samples.map((sample) => sample[key]);
    return [
      limit({ name: 'backend idle, CPU', unit: '% of a core', judged: 'median', bar: 1, samples: all('cpu') }),
      comparison({ name: 'backend idle, memory', unit: 'MiB', bar: 1.5 }, all('memory'), all('bare')),
    ];
  } finally {
    for (const process of [child, bare]) {
      const exited = once(process, 'exit');
      process.kill();
      await exited;
    }
  }
}
