import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { chromium, type Browser, type Page } from '@playwright/test';
import { waitForAll } from '../../electron/lib/wait-for-all.ts';
import { chromiumPath } from '../runner/chromium.ts';
import { startBenchServer } from './bench-backend.ts';
import { frames, mean } from './frames.ts';
import { untilIdle } from './idle-machine.ts';
import { compare, comparison, format, line, roundsOr, spread, type Result } from './measure.ts';
import { otherCliPath } from './other-version.ts';
import { openPage } from './open-page.ts';
import { openSubject, type Subject } from './subject.ts';

const lab = 'bench-network';
/** A lab that stays at 40 ports while the other grows, so that page loads of the two can be measured alternately. */
const smallLab = 'bench-network-small';
const viewport = { width: 1440, height: 900 };
/** Milliseconds for a command, and for a layout. */
const timeout = 120_000;

/** The timestamps that the page records for each graph layout, in milliseconds since the epoch. */
interface LayoutTimestamps {
  asked: number;
  answered: number;
  /** The time of the first frame after the layout worker responded. */
  painted: number;
}
type Timing = typeof globalThis & { layouts: LayoutTimestamps[] };

interface NetworkLabFixture {
  readonly browser: Browser;
  /** The URL of the lab's page. */
  readonly url: string;
  /** Runs a script on a node, and returns its output. */
  readonly sh: (script: string, ...words: readonly string[]) => Promise<string>;
  /** Returns when northd and all chassis have finished their work, which would otherwise be measured too. */
  readonly settle: () => Promise<unknown>;
}

/** The Network view of a real lab with 10 routers, 40 switches and 400 ports, and with ten times as many. */
export async function benchNetwork(): Promise<Result[]> {
  const subject = await openSubject();
  const browser = await chromium.launch({ executablePath: chromiumPath });
  const server = await startBenchServer();
  try {
    const deployed = async (name: string): Promise<NetworkLabFixture> => {
      await subject.deploy({ recipe: 'ovn-raft', name });
      const [sh] = await createNodeShells(subject, name);
      if (sh === undefined) throw new Error('The lab has no nodes.');
      const settle = () => sh('ovn-nbctl --wait=hv sync').then(untilIdle);
      await settle();
      return { browser, url: `${server.url}&/lab/${name}`, sh, settle };
    };
    const small = await deployed(smallLab);
    await addProjects(small, 1);
    const scene = await deployed(lab);
    const start = otherCliPath === undefined ? [] : [await startAgainst(scene, dirname(otherCliPath))];
    const least = await measureAtSize(scene, 1, async () => []);
    const large = await measureAtSize(scene, 10, measureChangeAndGestures);
    // On two cores, OVN itself needs minutes and more than the nodes' memory to compile 4000 ports. A paused northd
    // would keep a core busy.
    for (const shell of await createNodeShells(subject, lab)) await shell('sv -w 20 stop ovn-northd');
    const huge = await measureAtSize({ ...scene, settle: untilIdle }, 100, measureChangeAndGestures);
    const perPort = ({ heapKiB, ports }: typeof least) => [(heapKiB - least.heapKiB) / (ports - least.ports)];
    const memory = { name: 'heap of the page for each port, 4000 ports against 400', unit: 'KiB', bar: 1.3 };
    const starts = await compare({
      name: 'start of the Cluster view, 4000 ports against 40',
      unit: 'ms',
      rounds: roundsOr(7),
      bar: 1.3,
      subject: () => untilIdle().then(() => measurePageLoad(browser, scene.url)),
      reference: () => untilIdle().then(() => measurePageLoad(browser, small.url)),
    });
    return [...start, ...large.results, ...huge.results, comparison(memory, perPort(huge), perPort(large)), starts];
  } finally {
    await browser.close();
    server.child.kill();
    await waitForAll([lab, smallLab].map((name) => subject.cleanUp(name))).finally(() => subject.close());
  }
}

async function createNodeShells({ workbench: { engine } }: Subject, name: string): Promise<NetworkLabFixture['sh'][]> {
  return (await engine.list(name)).nodes.map(({ id }) => async (script, ...words) => {
    const { exitCode, stdout, stderr } = await engine.exec(id, ['sh', '-ec', script, 'sh', ...words], {
      timeoutMs: timeout,
    });
    if (exitCode !== 0) throw new Error(`\`${script.split('\n')[0]}\` ended with exit code ${exitCode}: ${stderr}`);
    return stdout;
  });
}

/** Milliseconds from the navigation until the frame that shows the nodes, with an empty cache. */
async function measurePageLoad(browser: Browser, url: string): Promise<number> {
  const page = await browser.newPage({ viewport });
  try {
    await openPage(page, url);
    await page.waitForFunction(() => document.querySelector('[data-node]') !== null);
    return await page.evaluate(() => performance.now());
  } finally {
    await page.close();
  }
}

async function startAgainst({ browser, url }: NetworkLabFixture, dist: string): Promise<Result> {
  const server = await startBenchServer({}, dist);
  return compare({
    name: 'start of the Cluster view, against the other version',
    unit: 'ms',
    rounds: roundsOr(15),
    bar: 1.1,
    subject: () => measurePageLoad(browser, url),
    reference: () => measurePageLoad(browser, `${server.url}&/lab/${lab}`),
  }).finally(() => server.child.kill());
}

/** Fills the Northbound database with projects, each with a router and 40 ports, and waits for OVN to settle. */
async function addProjects({ sh, settle }: NetworkLabFixture, routers: number): Promise<void> {
  const script = await readFile(join(import.meta.dirname, '..', 'test', 'fixtures', 'networks', 'projects.sh'), 'utf8');
  await sh(script, String(routers));
  await settle();
}

async function measureAtSize(scene: NetworkLabFixture, routers: number, measure: typeof measureChangeAndGestures) {
  const { browser, url } = scene;
  await addProjects(scene, routers);
  const ports = 40 * routers;
  const page = await browser.newPage({ viewport });
  try {
    await page.addInitScript(timeLayouts);
    await openPage(page, url);
    await page.locator('[data-node]').first().waitFor();
    await untilIdle();
    await page.getByRole('button', { name: 'Network', exact: true }).click();
    await page.locator('g.switch').first().waitFor({ timeout });
    const session = await page.context().newCDPSession(page);
    await session.send('HeapProfiler.collectGarbage');
    const heapKiB = (await session.send('Runtime.getHeapUsage')).usedSize / 1024;
    return { heapKiB, ports, results: await measure(scene, page, `${ports} ports`) };
  } finally {
    await page.close();
  }
}

async function measureChangeAndGestures(scene: NetworkLabFixture, page: Page, size: string): Promise<Result[]> {
  const change = await measureChangeLatency(scene, page, size);
  process.stderr.write(`  ${line(change)}\n`);
  return [change, ...(await gesturesOf(scene.browser, page, size))];
}

/** The frames of a pan and of a zoom in the Network view, against those of an empty page. */
export async function gesturesOf(browser: Browser, page: Page, size: string): Promise<Result[]> {
  const results: Result[] = [];
  const empty = await browser.newPage({ viewport });
  for (const gesture of ['pan', 'zoom'] as const) {
    const frameOf = async (of: Page, selector: string) => {
      await of.bringToFront();
      return mean(await frames(of, selector, gesture));
    };
    results.push(
      await compare({
        name: `frame of a ${gesture}, ${size}`,
        unit: 'ms',
        rounds: roundsOr(3),
        bar: 1.3,
        subject: () => frameOf(page, '.svelte-flow__pane'),
        reference: () => frameOf(empty, 'body'),
      }),
    );
  }
  await empty.close();
  return results;
}

/**
 * A script that changes the Northbound, and prints when the transaction was sent. That is after `ovn-nbctl` has read
 * the database.
 */
const timedChange = (commands: string) =>
  `log=$(mktemp); ovn-nbctl --log-file="$log" -vjsonrpc:file:dbg ${commands}; grep -m 1 'method="transact"' "$log" | cut -c 1-24; rm "$log"`;
const addSwitch = timedChange(
  'ls-add new -- lrp-add r0 r0-new 02:00:00:fe:00:01 10.250.0.1/24 -- lsp-add new new-r0 -- lsp-set-type new-r0 router -- lsp-set-options new-r0 router-port=r0-new',
);
const removeSwitch = timedChange('ls-del new -- lrp-del r0-new');

async function measureChangeLatency(scene: NetworkLabFixture, page: Page, size: string): Promise<Result> {
  const layoutOf = async (script: string) => {
    const before = await page.evaluate(() => (globalThis as Timing).layouts.length);
    const sent = Date.parse((await scene.sh(script)).trim());
    const timed = await page.waitForFunction((at) => (globalThis as Timing).layouts[at], before, {
      timeout,
      polling: 100,
    });
    await scene.settle();
    return { sent, ...((await timed.jsonValue()) as LayoutTimestamps) };
  };
  const all: (LayoutTimestamps & { sent: number })[] = [];
  while (all.length < roundsOr(6)) all.push(await layoutOf(all.length % 2 === 0 ? addSwitch : removeSwitch));
  if (all.length % 2 === 1) await layoutOf(removeSwitch);
  const spans = (from: keyof (typeof all)[0], to: keyof LayoutTimestamps) => all.map((one) => one[to] - one[from]);
  const median = (...ends: Parameters<typeof spans>) => format(spread(spans(...ends)).median);
  const name = `a change in the Northbound is drawn, ${size}`;
  return {
    ...comparison({ name, unit: 'ms', bar: 3 }, spans('sent', 'painted'), spans('asked', 'answered')),
    where: [`${median('sent', 'asked')} ms before ELK, ${median('answered', 'painted')} ms after it`],
  };
}

/**
 * Runs in the page and wraps `Worker` to record each layout's timestamps. The page draws in the task in which the
 * worker's response arrives.
 */
function timeLayouts(): void {
  const layouts: LayoutTimestamps[] = ((globalThis as Timing).layouts = []);
  globalThis.Worker = class extends Worker {
    override postMessage(message: { cmd: string }): void {
      const asked = Date.now();
      const onAnswer = () => {
        const answered = Date.now();
        requestAnimationFrame(() => setTimeout(() => layouts.push({ asked, answered, painted: Date.now() })));
      };
      if (message.cmd === 'layout') this.addEventListener('message', onAnswer, { once: true });
      super.postMessage(message);
    }
  };
}
