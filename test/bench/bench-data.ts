import { randomBytes } from 'node:crypto';
import { mkdtemp, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { peakOf, quorate, run, timed, withLab } from './commands.ts';
import { compare, comparison, limit, roundsOr, type Result } from './measure.ts';
import { dataSubjects, type DataSubject } from './reference-data.ts';

const lab = 'bench-data';
const nodes = [1, 2, 3].map((number) => `${lab}-node-${number}`);
const first = `${lab}-node-1`;

export const dataParts = [...dataSubjects.map(({ recipe }) => `data-${recipe}`), 'data-memory'];

const inNode = async (node: string, script: string, count = 0) =>
  (await run('docker', ['exec', node, 'bash', '-ec', script, 'bash', String(count)])).stdout.trim();

/**
 * `data-RECIPE`: a load into an empty lab of three nodes against the product's own tools, and against a file with a
 * quarter of the data. `data-memory`: the memory of the command line, which contains the backend, for 2 GiB of SQL.
 */
export async function benchData(parts: ReadonlySet<string>): Promise<Result[]> {
  // Use `/var/tmp`, because `/tmp` may be a RAM-backed file system.
  const folder = await mkdtemp('/var/tmp/quorate-bench-');
  const results: Result[] = [];
  try {
    for (const subject of dataSubjects.filter(({ recipe }) => parts.has(`data-${recipe}`)))
      results.push(
        ...(await withLab(lab, [subject.recipe, ...subject.deployOptions], () => loadTimes(subject, folder))),
      );
    if (parts.has('data-memory')) results.push(...(await withLab(lab, ['postgres'], () => memoryPeaks(folder))));
  } finally {
    await rm(folder, { recursive: true });
  }
  return results;
}

async function loadTimes(subject: DataSubject, folder: string): Promise<Result[]> {
  const { recipe, count } = subject;
  const fileWith = (rows: number) => join(folder, `${recipe}-${rows}`);
  const load = (rows: number) => quorate('data', 'load', lab, fileWith(rows));
  await quorate('data', 'save', lab, fileWith(0));
  for (const rows of [count / 4, count]) {
    await inNode(first, subject.dump, rows);
    await run('docker', ['cp', `${first}:/root/dump`, fileWith(rows)]);
    await load(0);
  }
  const measure = async (rows: number, work: (rows: number) => Promise<unknown>) => {
    await run('sync', []);
    const milliseconds = await timed(() => work(rows));
    const found = await inNode(`${lab}-node-3`, subject.counted);
    if (found !== String(rows)) throw new Error(`node-3 has ${found} of ${rows} rows after the load.`);
    await quorate('wait', lab);
    await load(0);
    return milliseconds;
  };
  const byHand = async (rows: number) => {
    const targets = subject.copiesToAll ? nodes : [first];
    await Promise.all(targets.map((node) => run('docker', ['cp', fileWith(rows), `${node}:/root/dump`])));
    for (const script of subject.byHand) await Promise.all(nodes.map((node) => inNode(node, script, rows)));
  };
  const rounds = roundsOr(3);
  const whole = await compare({
    name: `data load into ${recipe}`,
    unit: 'ms',
    rounds,
    bar: 2,
    subject: () => measure(count, load),
    reference: () => measure(count, byHand),
  });
  const quarters: number[] = [];
  for (let round = 0; round < rounds; round++) quarters.push(await measure(count / 4, load));
  const growth = { name: `data load into ${recipe}, four times the data`, unit: 'ms', bar: 4 };
  return [whole, comparison(growth, [whole.subject.median], quarters)];
}

async function memoryPeaks(folder: string): Promise<Result[]> {
  const [source, saved] = [join(folder, 'large.sql'), join(folder, 'saved.sql')];
  function* sql(): Generator<string> {
    yield 'CREATE TABLE large (line text);\nCOPY large FROM stdin;\n';
    for (let miB = 0; miB < 2048; miB++) yield `${randomBytes(512).toString('hex')}\n`.repeat(1024);
    yield '\\.\n';
  }
  await writeFile(source, sql());
  const peaks = { load: await peakOf(['data', 'load', lab, source]), save: await peakOf(['data', 'save', lab, saved]) };
  if ((await stat(saved)).size < 2 ** 31) throw new Error('The saved file is smaller than the loaded one.');
  return Object.entries(peaks).map(([verb, peak]) =>
    limit({ name: `memory of data ${verb}, 2 GiB`, unit: 'MiB', judged: 'worst', bar: 200, samples: [peak] }),
  );
}
