import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { chromium } from '@playwright/test';
import { parseOvsdbFile } from '../../electron/products/ovn/data/read-database.ts';
import type { PacketTrace } from '../../shared/network/trace.ts';
import { chromiumPath } from '../runner/chromium.ts';
import { startBenchServer } from './bench-backend.ts';
import { gesturesOf } from './bench-network.ts';
import { cloudFile } from './cloud.ts';
import { untilIdle } from './idle-machine.ts';
import { compare, comparison, limit, roundsOr, type Result } from './measure.ts';
import { openPage } from './open-page.ts';
import { plainEnvironment } from './plain-environment.ts';

const lab = 'bench-cloud';
const packet = [lab, 'p0-web-0', 'p0-db-0', '--tcp', '5432'];

/** Runs a program and returns its standard output. @throws if it exits with a non-zero status */
const run = async (program: string, ...words: readonly string[]) =>
  (await promisify(execFile)(program, words, { env: plainEnvironment, maxBuffer: 2 ** 28, timeout: 600_000 })).stdout;
const quorate = (...words: readonly string[]) => run(process.execPath, join(import.meta.dirname, 'cli.js'), ...words);
const inNode = (script: string) => run('docker', 'exec', `${lab}-node-1`, 'sh', '-ec', script);

async function timed(work: () => Promise<unknown>): Promise<number> {
  await untilIdle();
  const begun = performance.now();
  await work();
  return performance.now() - begun;
}

/**
 * Benchmarks the command line with a cloud-sized OVN Northbound database. With 600 ports, it checks that commands
 * succeed in a lab with default settings. With 6,000, it compares their times with OVN's own commands.
 */
export async function benchCloud(chosen: ReadonlySet<string>): Promise<Result[]> {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-cloud-'));
  const file = join(folder, 'cloud.db');
  const deploy = async (ports: number, ...options: readonly string[]) => {
    await quorate('deploy', 'ovn-raft', '--name', lab, '--replace', '--yes', ...options);
    await quorate('data', 'save', lab, file);
    await writeFile(file, cloudFile(parseOvsdbFile(await readFile(file)).schema, ports));
  };
  const large = () => deploy(6000, '--memory', '4096', '--set', 'electionTimer=16000');
  try {
    return [
      ...(chosen.has('cloud-600') ? [await deploy(600).then(() => countFailingCommands(file))] : []),
      ...(chosen.has('cloud-6000')
        ? [await measureLoad(large, file), ...(await measureTrace()), ...(await measureNetworkView())]
        : []),
    ];
  } finally {
    await rm(folder, { recursive: true });
    await quorate('destroy', lab, '--yes');
  }
}

async function countFailingCommands(file: string): Promise<Result> {
  const workload = (node: string, kind: string) =>
    ['do', lab, 'add-workload', node, '--set', `switch=p0-${kind}`, '--set', `name=p0-${kind}-0`] as const;
  const commands = [
    ['data', 'load', lab, file, '--yes'],
    ['graph', lab],
    ['trace', ...packet, '--rules'],
    workload('node-1', 'web'),
    workload('node-2', 'db'),
    ['trace', ...packet, '--send'],
    ['data', 'save', lab, file],
  ];
  const where: string[] = [];
  for (const words of commands) await quorate(...words).catch((error: Error) => where.push(error.message));
  const name = `of ${commands.length} commands with 600 ports and default settings`;
  return limit({ name, unit: 'fail', judged: 'worst', bar: 0, samples: [where.length], where });
}

/** Measures loading the database into a new lab, until the Southbound database contains the network. */
function measureLoad(deploy: () => Promise<void>, file: string): Promise<Result> {
  const byHand = async () => {
    await run('docker', 'cp', file, `${lab}-node-1:/tmp/cloud.db`);
    await inNode(`ovsdb-tool convert /tmp/cloud.db /usr/share/ovn/ovn-nb.ovsschema
      ovsdb-client --force restore "$(ovn-remote | head -1)" OVN_Northbound </tmp/cloud.db
      ovn-nbctl --wait=sb sync`);
  };
  return compare({
    name: 'load of 6,000 ports',
    unit: 'ms',
    rounds: roundsOr(3),
    bar: 1.5,
    subject: () => deploy().then(() => timed(() => quorate('data', 'load', lab, file, '--yes'))),
    reference: () => deploy().then(() => timed(byHand)),
  });
}

/**
 * Measures a trace. It covers the request and the reply, so it is compared with two runs of ovn-trace, and also with
 * the first run alone.
 */
async function measureTrace(): Promise<Result[]> {
  const commands = { there: '', back: '' };
  const [traces, firstRuns]: [number[], number[]] = [[], []];
  const trace = async () => {
    const { simulation } = JSON.parse(await quorate('trace', ...packet, '--rules', '--json')) as PacketTrace;
    commands.there = simulation?.command ?? 'false';
    commands.back = /^\$ (.*)/m.exec(simulation?.output ?? '')?.[1] ?? 'false';
  };
  const noted = (list: number[], ms: number) => (list.push(ms), ms);
  const contest = { unit: 'ms', rounds: roundsOr(3), bar: 1.5 };
  const both = await compare({
    ...contest,
    name: 'trace with 6,000 ports, against ovn-trace there and back',
    subject: async () => noted(traces, await timed(trace)),
    reference: async () =>
      noted(firstRuns, await timed(() => inNode(commands.there))) + (await timed(() => inNode(commands.back))),
  });
  return [both, comparison({ ...contest, name: 'the same, against one way' }, traces.slice(1), firstRuns.slice(1))];
}

async function measureNetworkView(): Promise<Result[]> {
  const browser = await chromium.launch({ executablePath: chromiumPath });
  const server = await startBenchServer();
  try {
    const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
    await openPage(page, `${server.url}&/lab/${lab}`);
    await page.getByRole('button', { name: 'Network', exact: true }).click({ timeout: 120_000 });
    await page.locator('g.switch').first().waitFor({ timeout: 120_000 });
    await untilIdle();
    const samples = [await page.locator('rect.row').count()];
    return [
      limit({ name: 'drawn one by one when 6,000 open', unit: 'ports', judged: 'worst', bar: 0, samples }),
      ...(await gesturesOf(browser, page, 'a cloud of 6,000 ports')),
    ];
  } finally {
    await browser.close();
    server.child.kill();
  }
}
