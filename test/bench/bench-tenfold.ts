import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../electron/lib/package-root.ts';
import { getResultsFilePath } from '../../electron/lib/state/result-lines.ts';
import { peakOf, withLab } from './commands.ts';
import { comparison, roundsOr, type Result } from './measure.ts';

const lab = 'bench-tenfold';

type Samples = Readonly<Record<'ms' | 'MiB', number[]>>;

/**
 * Measures a command's time and memory with ten times as many labs, nodes or results. Neither may grow more than
 * tenfold.
 */
export async function benchTenfold(): Promise<Result[]> {
  return [
    ...(await tenfold('list of 30 labs', 3, listLabs)),
    ...(await tenfold('inspect of 30 nodes', 3, inspectNodes)),
    ...(await tenfold('report of 1,000 results', 100, reportResults)),
  ];
}

async function tenfold(name: string, usual: number, measure: (size: number) => Promise<Samples>): Promise<Result[]> {
  const [small, large] = [await measure(usual), await measure(10 * usual)];
  return (['ms', 'MiB'] as const).map((unit) =>
    comparison({ name: `${name}, ${unit}`, unit, bar: 10 }, large[unit], small[unit]),
  );
}

async function listLabs(count: number): Promise<Samples> {
  if (count === 0) return sample(['list']);
  return withLab(`${lab}-${count}`, ['ovn-raft', '--nodes', '1'], () => listLabs(count - 1));
}

const inspectNodes = (count: number) =>
  withLab(lab, ['ovn-raft', '--nodes', String(count)], () => sample(['inspect', lab]));

async function reportResults(count: number): Promise<Samples> {
  const [, recorded = ''] = (
    await readFile(join(packageRoot, 'test/fixtures/released/19e4a0b2/state/drills.jsonl'), 'utf8')
  ).split('\n');
  const line = (at: number) =>
    `${JSON.stringify({ ...JSON.parse(recorded), at, id: at.toString(16).padStart(8, '0') })}\n`;
  const state = await mkdtemp(join(tmpdir(), 'quorate-bench-'));
  try {
    await mkdir(join(state, 'quorate'));
    await writeFile(
      getResultsFilePath(join(state, 'quorate')),
      Array.from({ length: count }, (_, at) => line(at)),
    );
    return await sample(['report'], { XDG_STATE_HOME: state });
  } finally {
    await rm(state, { recursive: true });
  }
}

async function sample(words: readonly string[], variables?: NodeJS.ProcessEnv): Promise<Samples> {
  const samples: Samples = { ms: [], MiB: [] };
  // The first run fills the caches.
  await peakOf(words, variables);
  while (samples.ms.length < roundsOr(5)) {
    const begun = performance.now();
    samples.MiB.push(await peakOf(words, variables));
    samples.ms.push(performance.now() - begun);
  }
  return samples;
}
