import { chromiumPath } from '../runner/chromium.ts';
import { chromium, type Page } from '@playwright/test';
import { StringDecoder } from 'node:string_decoder';
import type { NodeAccess } from '../../electron/engines/node-access.ts';
import { nodeTimers } from '../../electron/lib/node-timers.ts';
import { JsonRpcSession, type Json } from '../../shared/ovsdb/session.ts';
import { startBenchServer } from './bench-backend.ts';
import { limit, roundsOr, type Result } from './measure.ts';
import { openPage } from './open-page.ts';
import { openSubject } from './subject.ts';

const lab = 'bench-leader';
const database = 'OVN_Northbound';
const control = '/var/run/ovn/ovnnb_db.ctl';

/** A leader, and when it was noticed, in milliseconds by the clock of this machine. */
interface LeaderObservation {
  readonly node: string;
  readonly at: number;
}

/**
 * Time from a database server's own message that it leads until the lab's page shows this leader. The benchmark gets
 * the message with its own monitor. The page runs in Chromium, and its web server in a separate process.
 */
export async function benchLeader(): Promise<Result[]> {
  const subject = await openSubject();
  const { engine } = subject.workbench;
  const browser = await chromium.launch({ executablePath: chromiumPath });
  const server = await startBenchServer();
  const sessions: JsonRpcSession[] = [];
  try {
    await subject.deploy({ recipe: 'ovn-raft', name: lab });
    const { nodes } = await engine.list(lab);
    const reported: LeaderObservation[] = [];
    const shown: LeaderObservation[] = [];
    for (const { id, node } of nodes)
      sessions.push(await monitor(engine, id, () => reported.push({ node, at: Date.now() })));
    const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
    await watchPage(page, `${server.url}&/lab/${lab}`, (sight) => shown.push(sight));
    await until(() => shown.length > 0 && reported.length > 0, 'the page shows no leader');
    const samples: number[] = [];
    for (let round = 0; round < roundsOr(12); round++) {
      const leader = reported.at(-1)?.node;
      const id = nodes.find(({ node }) => node === leader)?.id ?? '';
      const before = reported.length;
      await engine.exec(id, ['ovs-appctl', '-t', control, 'cluster/failure-test', 'transfer-leadership'], {
        timeoutMs: 5000,
      });
      await until(() => reported.length > before, `${leader} still leads`);
      const push = reported[before];
      const sight = () => shown.find(({ node, at }) => node === push?.node && at >= (push?.at ?? 0) - 50);
      // On a busy machine, a leader may be replaced before the page has shown it. This round is then skipped.
      const isOvertaken = () => reported.length > before + 1 && shown.at(-1)?.node === reported.at(-1)?.node;
      await until(() => sight() !== undefined || isOvertaken(), `the page does not show ${push?.node}`);
      if (sight() === undefined) continue;
      samples.push((sight()?.at ?? Number.NaN) - (push?.at ?? Number.NaN));
    }
    return [limit({ name: 'leader change to screen', unit: 'ms', judged: 'worst', bar: 500, samples })];
  } finally {
    for (const session of sessions) session.close();
    await browser.close();
    server.child.kill();
    await subject.cleanUp(lab);
    await subject.close();
  }
}

/** Calls `onLeads` whenever this node's server says that it leads, and immediately if it already does. */
async function monitor(engine: NodeAccess, id: string, onLeads: () => void): Promise<JsonRpcSession> {
  const attached = await engine.attach(id, ['socat', '-', 'UNIX-CONNECT:/var/run/ovn/ovnnb_db.sock'], { tty: false });
  const decoder = new StringDecoder();
  const session = new JsonRpcSession(
    `${database} on ${id}`,
    {
      write: (text) => attached.write(Buffer.from(text)),
      onText: (listener) => attached.onData((bytes) => listener(decoder.write(Buffer.from(bytes)))),
      onClose: (listener) => attached.onEnd(() => listener('end of stream')),
      close: () => void attached.kill().catch(() => undefined),
    },
    nodeTimers,
  );
  const look = (updates: Json | undefined) => {
    const { Database: rows = {} } = updates as { Database?: Record<string, Record<string, { leader?: boolean }>> };
    const leads = Object.values(rows).some(
      (row) => (row['initial'] ?? row['insert'] ?? row['modify'])?.leader === true,
    );
    if (leads) onLeads();
  };
  session.onNotify((method, params) => {
    if (method === 'update2') look((params as readonly Json[])[1]);
  });
  await session.call('set_db_change_aware', [true], 10_000);
  const asked = { Database: [{ columns: ['name', 'leader'], where: [['name', '==', database]] }] };
  look(await session.call('monitor_cond', ['_Server', 'bench', asked], 10_000));
  return session;
}

/**
 * Opens the lab's page and reports each new leader of the Northbound on a card, with the time of the frame that shows
 * it.
 */
async function watchPage(page: Page, url: string, onLeader: (sight: LeaderObservation) => void): Promise<void> {
  await page.exposeFunction('benchLeader', (node: string, at: number) => onLeader({ node, at }));
  await openPage(page, url);
  await page.locator('[data-node] .role').first().waitFor();
  await page.evaluate(() => {
    const tell = (window as unknown as { benchLeader: (node: string, at: number) => void }).benchLeader;
    let last = '';
    const look = (): void => {
      const lead = [...document.querySelectorAll('[data-node] .role.lead')].find((role) =>
        role.textContent?.includes('OVN NB'),
      );
      const node = lead?.closest('[data-node]')?.getAttribute('data-node') ?? '';
      if (node === last) return;
      last = node;
      if (node !== '') requestAnimationFrame(() => tell(node, Date.now()));
    };
    new MutationObserver(look).observe(document.body, {
      subtree: true,
      childList: true,
      attributes: true,
      characterData: true,
    });
    look();
  });
}

/** Polls until the condition holds. @throws after 20 s */
async function until(isSo: () => boolean, otherwise: string): Promise<void> {
  const end = Date.now() + 20_000;
  while (!isSo()) {
    if (Date.now() > end) throw new Error(`${otherwise} after 20 s`);
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
}
