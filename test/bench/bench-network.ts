import { join } from 'node:path';
import { chromium, type Browser, type Page } from '@playwright/test';
import { projectsOf, routerPort, special, switchOf } from '../fakes/shared/networks.ts';
import type { LogicalNetwork } from '../../shared/network/network.ts';
import { chromiumPath } from '../chromium.ts';
import { labView } from '../e2e/lab/views.ts';
import { frames, mean } from './frames.ts';
import { compare, comparison, roundsOr, type Result } from './measure.ts';
import { openPage } from './open-page.ts';
import { openStagedDoor, type StagedDoor } from './staged-door.ts';

const folder = join(import.meta.dirname, 'renderer');
const viewport = { width: 1440, height: 900 };

/** What the page notes about each layout, in milliseconds since 1970. */
interface Timed {
  asked: number;
  answered: number;
  /** After the next frame. */
  painted: number;
}
type Timing = typeof globalThis & { layouts: Timed[] };

/**
 * The Network view with 10 routers, 40 switches and 400 ports, and with ten times as many. The networks come from a fake lab, so the time for
 * reading the Northbound is not included.
 */
export async function benchNetwork(): Promise<Result[]> {
  const browser = await chromium.launch({ executablePath: chromiumPath });
  try {
    const none = await measured(browser, 1, async () => []);
    const large = await measured(browser, 10, timesOf);
    const huge = await measured(browser, 100, timesOf);
    const perPort = ({ heapMiB, ports }: typeof none) => [((heapMiB - none.heapMiB) * 1024) / (ports - none.ports)];
    const memory = { name: 'heap of the page for each port, 4000 ports against 400', unit: 'KiB', bar: 1.3 };
    return [...large.results, ...huge.results, comparison(memory, perPort(huge), perPort(large))];
  } finally {
    await browser.close();
  }
}

interface Scene {
  readonly browser: Browser;
  readonly page: Page;
  readonly door: StagedDoor;
  readonly network: LogicalNetwork;
  readonly size: string;
}

async function measured(browser: Browser, routers: number, measure: (scene: Scene) => Promise<Result[]>) {
  const network = projectsOf(routers);
  const door = await openStagedDoor(folder, labView({ nodes: 3 }), [], network);
  const page = await browser.newPage({ viewport });
  try {
    await page.addInitScript(timeLayouts);
    await openPage(page, door.url);
    await page.getByRole('button', { name: 'Network', exact: true }).click();
    await page.locator('g.switch').first().waitFor({ timeout: 120_000 });
    const session = await page.context().newCDPSession(page);
    await session.send('HeapProfiler.collectGarbage');
    const heapMiB = (await session.send('Runtime.getHeapUsage')).usedSize / 2 ** 20;
    const ports = 40 * routers;
    return { heapMiB, ports, results: await measure({ browser, page, door, network, size: `${ports} ports` }) };
  } finally {
    await page.close();
    await door.close();
  }
}

async function timesOf({ browser, page, door, network, size }: Scene): Promise<Result[]> {
  const [whole, ofElk]: [number[], number[]] = [[], []];
  for (let round = 0; round < roundsOr(8); round++) {
    const before = await page.evaluate(() => (globalThis as Timing).layouts.length);
    const changed = round % 2 === 0 ? withSwitch(network) : network;
    const sent = Date.now();
    door.pushNetwork(changed);
    const timed = await page.waitForFunction((at) => (globalThis as Timing).layouts[at], before, { timeout: 120_000 });
    const { asked, answered, painted } = (await timed.jsonValue()) as Timed;
    whole.push(painted - sent);
    ofElk.push(answered - asked);
  }
  const change = comparison({ name: `a new switch is drawn, ${size}`, unit: 'ms', bar: 3 }, whole, ofElk);

  const empty = await browser.newPage({ viewport });
  const frameOf = async (of: Page, selector: string) => {
    await of.bringToFront();
    return mean(await frames(of, selector));
  };
  const frame = await compare({
    name: `frame of the network, ${size}`,
    unit: 'ms',
    rounds: roundsOr(8),
    bar: 1.3,
    subject: () => frameOf(page, '.svelte-flow__pane'),
    reference: () => frameOf(empty, 'body'),
  });
  await empty.close();
  return [change, frame];
}

/** With one more switch on the first router. */
function withSwitch({ routers, switches, ...rest }: LogicalNetwork): LogicalNetwork {
  const port = routerPort('r-new', '10.250.0.1/24');
  return {
    ...rest,
    routers: routers.map((one, index) => (index === 0 ? { ...one, ports: [...one.ports, port] } : one)),
    switches: [...switches, switchOf('new', [special('new-r', 'router', port.name)])],
  };
}

/** Runs in the page. The page draws in the task in which the worker's response arrives. */
function timeLayouts(): void {
  const layouts: Timed[] = ((globalThis as Timing).layouts = []);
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
