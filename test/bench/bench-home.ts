import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { chromium, type Browser, type Page } from '@playwright/test';
import Docker from 'dockerode';
import { chromiumPath } from '../runner/chromium.ts';
import { startBenchServer, usage } from './bench-backend.ts';
import { comparison, format, limit, roundsOr, type Result } from './measure.ts';
import { usageOver } from './node-usage.ts';
import { openPage } from './open-page.ts';
import { otherCliPath } from './other-version.ts';
import { openSubject, type Subject } from './subject.ts';

const docker = new Docker();
const usualRecipes = ['ovn-raft', 'etcd', 'postgres', 'microovn', 'lxd', 'patroni'];
/** By recipe, the program without which a node takes no part in the quorum. */
const voterPrograms: Readonly<Record<string, string>> = {
  'ovn-raft': 'ovsdb-server',
  microovn: 'ovsdb-server',
  etcd: 'etcd',
  patroni: 'etcd',
  lxd: 'lxd',
};
/**
 * `settle` lets the first reads end, and the pace fall after a change. A sample covers three rounds of polls of `round`
 * each, so that it has the rarer ones in proportion.
 */
const timesMs = { settle: 20_000, round: 9000, sample: 27_000 };

const consumers = ['page', 'backend', 'engine', 'nodes'] as const;
/** Processor time in percent of a core. */
type Load = Readonly<Record<(typeof consumers)[number], number>>;

interface BenchLab {
  readonly name: string;
  readonly recipe: string;
  readonly nodeIds: readonly string[];
}

/**
 * Measures the processor time that an open Home adds to idle labs, against the version in `QUORATE_BENCH_OTHER` if that
 * is set, and how soon Home shows a lost quorum and a killed node. `QUORATE_BENCH_LABS` is the number of labs, or their
 * recipes with commas between them. The engine must have no other labs, since Home would watch them too.
 */
export async function benchHome(): Promise<Result[]> {
  const recipes = readRecipes(process.env['QUORATE_BENCH_LABS'] ?? '6');
  const getName = (index: number) => `bench-home-${index + 1}`;
  const subject = await openSubject();
  const browser = await chromium.launch({ executablePath: chromiumPath });
  try {
    const otherLabs = new Set((await subject.workbench.engine.networks.list()).map(({ lab }) => lab));
    if (otherLabs.size > 0) throw new Error(`Home would also watch ${[...otherLabs].join(', ')}.`);
    const labs: BenchLab[] = [];
    for (const [index, recipe] of recipes.entries()) {
      const name = getName(index);
      await subject.deploy({ recipe, name });
      labs.push({ name, recipe, nodeIds: (await subject.workbench.engine.list(name)).nodes.map(({ id }) => id) });
    }
    const measure = (backendPid: number) => measureLoad(browser, backendPid, labs);
    const idle = await withServer(undefined, ({ pid }) => measure(pid));
    const withHome = <T>(folder: string | undefined, use: (page: Page, load: Load) => Promise<T>) =>
      withServer(folder, async ({ pid, url }) => {
        const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
        await openPage(page, url);
        for (const { name } of labs) await findRow(page, name).waitFor();
        return use(page, await measure(pid)).finally(() => page.close());
      });
    const other = otherCliPath && (await withHome(dirname(otherCliPath), (_page, load) => Promise.resolve(load)));
    return await withHome(undefined, async (page, load) => [
      compareLoads(idle, load, other || undefined),
      ...(await measureDelays(subject, page, labs)),
    ]);
  } finally {
    await browser.close();
    await Promise.all(recipes.map((_, index) => subject.cleanUp(getName(index)))).finally(() => subject.close());
  }
}

function readRecipes(text: string): readonly string[] {
  if (!/^\d+$/.test(text)) return text.split(',');
  if (Number(text) < 1 || Number(text) > usualRecipes.length)
    throw new Error(`QUORATE_BENCH_LABS must be from 1 to ${usualRecipes.length}, which is as many as Home watches.`);
  return usualRecipes.slice(0, Number(text));
}

const findRow = (page: Page, lab: string) =>
  page.getByRole('listitem').filter({ has: page.getByRole('link', { name: lab, exact: true }) });

/** @param folder the `dist` of another version, or undefined for this one */
async function withServer<T>(
  folder: string | undefined,
  use: (server: { readonly pid: number; readonly url: string }) => Promise<T>,
): Promise<T> {
  const { child, url } = await startBenchServer({}, folder);
  const exited = once(child, 'exit');
  return use({ pid: child.pid ?? 0, url }).finally(() => {
    child.kill();
    return exited;
  });
}

async function measureLoad(browser: Browser, backendPid: number, labs: readonly BenchLab[]): Promise<Load> {
  const nodeIds = labs.flatMap((lab) => lab.nodeIds);
  const session = await browser.newBrowserCDPSession();
  const readMs = async () => {
    const { processInfo } = await session.send('SystemInfo.getProcessInfo');
    const page = processInfo.reduce((sum, { cpuTime }) => sum + 1000 * cpuTime, 0);
    return { at: performance.now(), page, backend: usage(backendPid).cpu, engine: readEngineMs(nodeIds) };
  };
  await delay(timesMs.settle);
  const before = await readMs();
  const { allNodes } = await usageOver(docker, nodeIds, roundsOr(4) * timesMs.sample);
  const after = await readMs();
  await session.detach();
  const toPercent = (key: keyof typeof before) => (100 * (after[key] - before[key])) / (after.at - before.at);
  return { page: toPercent('page'), backend: toPercent('backend'), engine: toPercent('engine'), nodes: allNodes };
}

/** The processor time of Docker's daemons and of these nodes' shims, with that of their ended children, e.g. `runc`. */
function readEngineMs(nodeIds: readonly string[]): number {
  const readMs = (pid: string) => {
    const [program = '', ...words] = readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0');
    const isShim = program.includes('containerd-shim') && words.some((word) => nodeIds.includes(word));
    if (!isShim && !/(^|\/)(dockerd|containerd)$/.test(program)) return 0;
    // utime, stime, cutime and cstime, in ticks of 10 ms (proc_pid_stat(5)).
    const ticks = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)?.split(' ').slice(11, 15) ?? [];
    return ticks.reduce((sum, count) => sum + 10 * Number(count), 0);
  };
  let sumMs = 0;
  for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name)))
    try {
      sumMs += readMs(pid);
    } catch (error) {
      const hasEnded = ['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '');
      if (!hasEnded) throw error;
    }
  return sumMs;
}

/** Without another version, the limit is a quarter of what version 0.6.0 added to six labs on two cores. */
function compareLoads(idle: Load, ours: Load, other: Load | undefined): Result {
  const sumAdded = (load: Load) => {
    const sum = consumers.reduce((total, key) => total + load[key] - idle[key], 0);
    // Home saves nothing, so other work on the engine has spoilt a sample.
    return sum > 0 ? sum : Number.NaN;
  };
  const describe = (title: string, load: Load) =>
    `${title}: ${consumers.map((key) => `${key} ${format(load[key])}`).join(', ')} % of a core`;
  const where = [describe('without Home', idle), describe('with Home', ours)];
  const contest = { name: 'what Home adds', unit: '% of a core' };
  if (other === undefined) return limit({ ...contest, judged: 'median', bar: 9, samples: [sumAdded(ours)], where });
  return {
    ...comparison({ ...contest, bar: 0.25 }, [sumAdded(ours)], [sumAdded(other)]),
    where: [...where, describe('with Home of the other version', other)],
  };
}

/** The quorum is lost because two servers hang, of which the engine reports nothing, so only a poll can find it. */
async function measureDelays({ workbench }: Subject, page: Page, labs: readonly BenchLab[]): Promise<Result[]> {
  const lab = labs.find(({ recipe }) => recipe in voterPrograms);
  if (lab === undefined) return [];
  const row = findRow(page, lab.name);
  const signalVoters = (signal: string) =>
    Promise.all(
      lab.nodeIds.slice(0, 2).map(async (id) => {
        const command = ['pkill', signal, '-x', voterPrograms[lab.recipe] ?? ''];
        const { exitCode } = await workbench.engine.exec(id, command, { timeoutMs: 10_000 });
        if (exitCode !== 0) throw new Error(`${command.join(' ')} exited with ${exitCode}.`);
      }),
    );
  const waitUntilCalm = async (extraMs: number) => {
    await row.getByText('Can lose any').waitFor({ timeout: 120_000 });
    await delay(timesMs.settle + extraMs);
  };
  const measureUntil = async (isShown: () => Promise<boolean>) => {
    const startedAt = performance.now();
    while (!(await isShown())) {
      if (performance.now() - startedAt > 60_000) throw new Error(`Home still shows: ${await row.innerText()}`);
      await delay(50);
    }
    return performance.now() - startedAt;
  };
  const rounds = roundsOr(4);
  const lostQuorumMs: number[] = [];
  for (let round = 0; round < rounds; round++) {
    // Each fault comes at another point between two rounds of polls.
    if (round > 0) await waitUntilCalm((round * timesMs.round) / rounds);
    await signalVoters('-STOP');
    const isRed = async () => (await row.and(page.locator('.danger')).count()) > 0;
    lostQuorumMs.push(await measureUntil(isRed).finally(() => signalVoters('-CONT')));
  }
  await waitUntilCalm(0);
  await docker.getContainer(lab.nodeIds[2] ?? '').kill();
  const killedMs = await measureUntil(async () => (await row.innerText()).includes('node-3'));
  const delayContest = { unit: 'ms', judged: 'worst' } as const;
  return [
    limit({ ...delayContest, name: 'lost quorum to Home', bar: 15_000, samples: lostQuorumMs }),
    limit({ ...delayContest, name: 'killed node to Home', bar: 2000, samples: [killedMs] }),
  ];
}
