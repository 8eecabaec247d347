import { randomBytes } from 'node:crypto';
import { appendFile, mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { compare, comparison, limit, roundsOr, type Result } from './measure.ts';
import { peakOf, run } from './commands.ts';

const lab = 'bench-copy';
const container = `${lab}-node-1`;
const logPath = '/var/log/postgresql/postgresql-17-main.log';

const inNode = async (line: string) => (await run('docker', ['exec', container, 'sh', '-c', line])).stdout;

const quorate = (...words: string[]) => peakOf(words);

/**
 * Benchmarks copying 1 GiB into and out of a node (part `cp`), and the memory needed to read a log of 200 MiB (part
 * `logs`). Both use one `postgres` node with its default memory limit.
 */
export async function benchCopy(parts: ReadonlySet<string>): Promise<Result[]> {
  // Use `/var/tmp`, because `/tmp` may be a RAM-backed file system.
  const folder = await mkdtemp('/var/tmp/quorate-bench-');
  try {
    await quorate('deploy', 'postgres', '--name', lab, '--nodes', '1');
    return [
      ...(parts.has('cp') ? await copies(folder) : []),
      ...(parts.has('logs') ? [...(await logs()), await evidence()] : []),
    ];
  } finally {
    await rm(folder, { recursive: true });
    await quorate('destroy', lab, '--yes');
  }
}

async function copies(folder: string): Promise<Result[]> {
  const [source, back] = [join(folder, 'source'), join(folder, 'back')];
  for (let part = 0; part < 64; part++) await appendFile(source, randomBytes(2 ** 24));
  const peaks: number[] = [];
  const contest = (name: string, ours: [string, string], theirs: [string, string], clear: () => Promise<unknown>) => {
    const timed = async (work: () => Promise<unknown>) => {
      await clear();
      // Flush first, or the disk would still be busy with the previous round's writes.
      await run('sync', []);
      const begun = performance.now();
      await work();
      return performance.now() - begun;
    };
    const subject = () => timed(async () => peaks.push(await quorate('cp', lab, ...ours)));
    const reference = () => timed(() => run('docker', ['cp', ...theirs]));
    return compare({ name, unit: 'ms', rounds: roundsOr(5), bar: 1.5, subject, reference });
  };
  const [remote, ofDocker] = ['node-1:/root/large', `${container}:/root/large`];
  const times = [
    await contest('cp of 1 GiB into a node', [source, remote], [source, ofDocker], () => inNode('rm -f /root/large')),
    await contest('cp of 1 GiB out of a node', [remote, back], [ofDocker, back], () => rm(back, { force: true })),
  ];
  const inside = [await peakInNode(source, remote), await peakInNode(remote, back)];
  await run('cmp', [source, back]);
  return [
    ...times,
    limit({ name: 'memory of cp on this computer', unit: 'MiB', judged: 'worst', bar: 150, samples: peaks }),
    limit({ name: 'memory of cp in the node', unit: 'MiB', judged: 'worst', bar: 20, samples: inside }),
  ];
}

/**
 * Returns the peak resident memory of `quorate-copy` in the node, in MiB. Polling for the process takes time, so this
 * runs a separate, untimed copy.
 */
async function peakInNode(from: string, to: string): Promise<number> {
  const watch = `for try in $(seq 1500); do pid=$(pgrep -ox quorate-copy) && break; sleep 0.02; done
while grep -s VmHWM /proc/$pid/status; do sleep 0.05; done`;
  const [seen] = await Promise.all([inNode(watch), quorate('cp', lab, from, to)]);
  const last = /(\d+) kB\n$/.exec(seen)?.[1];
  if (last === undefined) throw new Error('The program of the copy was not seen in the node.');
  return Number(last) / 1024;
}

async function logs(): Promise<Result[]> {
  const line = `$(date -u '+%F %T.000') UTC [1] LOG:  statement: ${'0'.repeat(200)}`;
  await inNode(`yes "${line}" | head -c 200M | runuser -u postgres -- tee -a ${logPath} >/dev/null`);
  const results: Result[] = [];
  for (const [state, verbs] of [
    ['running', []],
    ['paused', ['pause']],
    ['killed', ['resume', 'kill']],
  ] as const) {
    for (const verb of verbs) await quorate(verb, lab, 'node-1');
    const samples: number[] = [];
    for (let round = 0; round < roundsOr(3); round++) samples.push(await quorate('logs', lab, 'node-1'));
    results.push(limit({ name: `memory of logs, ${state} node`, unit: 'MiB', judged: 'worst', bar: 200, samples }));
  }
  return results;
}

/** Compares the memory of `inspect` for a node in trouble with a log of 200 MiB, and with one of 1 MiB. */
async function evidence(): Promise<Result> {
  await quorate('start', lab, 'node-1');
  await inNode('systemctl stop postgresql');
  // Random letters make each line a kind of its own.
  const lines = `tr -dc g-z </dev/urandom | fold -w 200 | sed "s/^/$(date -u '+%F %T.000') UTC [1] ERROR:  /"`;
  const measure = async (size: string) => {
    await inNode(`${lines} | head -c ${size} | runuser -u postgres -- tee ${logPath} >/dev/null`);
    const samples: number[] = [];
    for (let round = 0; round < roundsOr(3); round++) samples.push(await quorate('inspect', lab));
    return samples;
  };
  const contest = { name: 'memory of inspect with a log of 200 MiB', unit: 'MiB', bar: 1.1 };
  return comparison(contest, await measure('200M'), await measure('1M'));
}
