import { spawnSync } from 'node:child_process';
import { cli, quorate, timed } from './commands.ts';
import { compare, comparison, roundsOr, type Result } from './measure.ts';
import { compareWithOtherVersion } from './other-version.ts';
import { plainEnvironment } from './plain-environment.ts';
import { openSubject, type Subject } from './subject.ts';
import { checksOf, execInAll, inspectChecks, lookByHand, ownChecks } from './reference-look.ts';

const lab = 'bench-cli';

const commands = [
  { words: ['--version'], bar: 3 },
  { words: ['exec', lab, 'node-1', 'true'], bar: 6 },
  { words: ['list'], bar: 7 },
  { words: ['inspect', lab], bar: 7 },
] as const;

/** Time from the start of a command to its end, with one lab of `ovn-raft`, compared with `node -e 0`. */
export async function benchCli(): Promise<Result[]> {
  await withBackend((subject) => subject.deploy({ recipe: 'ovn-raft', name: lab }));
  try {
    const withChecks = await compare({
      name: "quorate inspect, against OVN's own commands",
      unit: 'ms',
      rounds: roundsOr(10),
      bar: 1.5,
      subject: () => timed(() => quorate('inspect', lab)),
      reference: () => timed(() => lookByHand([[lab, checksOf(ownChecks['ovn-raft'])]])),
    });
    const results = [
      ...commands.map(({ words, bar }) => measure(words, bar)),
      withChecks,
      ...(await againstAllChecks()),
    ];
    for (const { words } of commands) results.push(...(await compareWithOtherVersion(words, roundsOr(10))));
    return results;
  } finally {
    await withBackend((subject) => subject.cleanUp(lab));
  }
}

/**
 * Measures how much of the time budget of `inspect` its checks need without Quorate: the start of an empty Node
 * process, followed by OVN's commands.
 */
async function againstAllChecks(): Promise<Result[]> {
  const bare = () => Promise.resolve(runTime(['-e', '0']));
  const checks = async () => (await bare()) + (await timed(() => execInAll(lab, checksOf(inspectChecks))));
  const inspect = () => timed(() => quorate('inspect', lab));
  const each = { unit: 'ms', rounds: roundsOr(10) };
  return [
    await compare({ ...each, name: 'the checks of inspect without Quorate', bar: 7, subject: checks, reference: bare }),
    await compare({ ...each, name: 'quorate inspect, against these', bar: 1.5, subject: inspect, reference: checks }),
  ];
}

/** Closes the backend afterwards, so that it does not observe the lab while commands are measured. */
async function withBackend(work: (subject: Subject) => Promise<unknown>): Promise<void> {
  const subject = await openSubject();
  await work(subject).finally(() => subject.close());
}

function measure(words: readonly string[], bar: number): Result {
  const turns = [
    ['-e', '0'],
    [cli, ...words],
  ].map((line) => ({ line, samples: [] as number[] }));
  for (let round = 0; round <= roundsOr(10); round++)
    for (const { line, samples } of round % 2 === 0 ? turns : turns.toReversed()) samples.push(runTime(line));
  // The first round fills the caches.
  const [bare = [], ours = []] = turns.map(({ samples }) => samples.slice(1));
  return comparison({ name: `quorate ${words[0]}`, unit: 'ms', bar }, ours, bare);
}

/** Runs Node with these arguments and returns the elapsed milliseconds. @throws if Node exits with a non-zero status */
function runTime(line: readonly string[]): number {
  const begun = performance.now();
  const { status, stderr } = spawnSync(process.execPath, line, { env: plainEnvironment, timeout: 60_000 });
  if (status !== 0) throw new Error(`node ${line.join(' ')} ended with ${status}: ${String(stderr)}`);
  return performance.now() - begun;
}
