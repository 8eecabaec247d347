import { expect } from 'vitest';
import { auxiliaryRole } from '../../electron/engines/labels.ts';
import { lapOf, type DrillAsked, type DrillView } from '../../shared/model/drill.ts';
import type { RunView } from '../../shared/model/run.ts';
import type { OpenLab } from './recipe-suite-lab.ts';
import { Witness } from './drill-witness.ts';
import { until } from './until.ts';

/**
 * How much a time of the drill may differ from that of the witness, in ms. The drill writes every 200 ms and the
 * witness every 100 ms, so without any error they differ by up to 200 ms. This leaves 50 ms for errors.
 */
const tolerance = 250;
/**
 * More is allowed, up to this many milliseconds, if the drill or the witness wrote late at that moment. Both record
 * when they sent each write. The drill runs in the process of this test, which shares two cores with the lab, the
 * witness and dockerd. While it gets no processor time it sends nothing, so its last successful write can be older than
 * that of the witness. (With a killed Pacemaker node and a load of 18, two writes were 934 ms apart, and the last
 * successful one was reported 814 ms early.) Users see such a gap in the row of writes. A time that is wrong although
 * the writes were sent regularly gets no allowance.
 */
const mostLate = 250;

/**
 * Starts a witness in a node that will not be broken, and waits for its first writes. @param servers e.g.
 * `172.28.31.11:6641`
 */
export async function startWitness(lab: OpenLab, broken: string, servers: readonly string[]): Promise<Witness> {
  const { nodes } = await lab.engine.list(lab.name);
  // Nodes with an auxiliary role have no Perl.
  const beside = nodes.find(({ node, labels }) => node !== broken && auxiliaryRole(labels) === null)?.id ?? '';
  const opened = await Witness.in(lab.engine, beside, servers);
  await until(
    () => (opened.count >= 5 ? true : null),
    () => `${opened.count} writes of the witness`,
  );
  return opened;
}

/** Addresses of all servers of the Northbound database, e.g. `172.28.31.11:6641`. */
export async function northboundServers(lab: OpenLab): Promise<readonly string[]> {
  const { nodes } = await lab.engine.list(lab.name);
  return nodes.map(({ attached }) => {
    const [mgmt] = attached.filter(({ network }) => network === `${lab.name}-mgmt`);
    return `${mgmt?.address ?? ''}:6641`;
  });
}

/** Runs a drill with a witness, and tests that the cluster recovered and that both measured the same times. */
export async function runDrillWithWitness(
  lab: OpenLab,
  broken: string,
  servers: readonly string[],
  asked: Pick<DrillAsked, 'fault' | 'restore' | 'force'>,
): Promise<RunView & { readonly drill: DrillView }> {
  const seen = await startWitness(lab, broken, servers);
  try {
    const run = await lab.done(lab.trials.drill(lab.name, { target: 'leader', limit: 90, ...asked }));
    const { drill } = run;
    if (drill === undefined) return expect.fail('no drill in the run');
    expect(drill).toMatchObject({
      fault: asked.fault,
      outcome: 'recovered',
      restored: asked.restore,
      left: null,
      target: { asked: 'leader', node: broken, led: true },
    });
    agrees(drill, seen);
    return { ...run, drill };
  } finally {
    await seen.close();
  }
}

/**
 * Tests that the drill and the witness saw the last write before the failure and the first one after it at the
 * same time.
 */
export function agrees(drill: DrillView, seen: Witness): void {
  const at = drill.at ?? 0;
  const { last, first } = seen.gap(at, at + (lapOf(drill, 'broken')?.ms ?? Number.NaN));
  const measured = [
    ['last-write', last],
    ['first-write', first],
  ] as const;
  for (const [id, edge] of measured) {
    const ms = lapOf(drill, id)?.ms ?? Number.NaN;
    const off = at + ms - edge.at;
    const own = lateNear(drill, ms);
    const late = Math.min(edge.late + own, mostLate);
    expect(
      Math.abs(off) <= tolerance + late,
      `${id}: differs by ${off} ms; late then: witness ${edge.late} ms, drill ${own} ms; ${JSON.stringify(drill.laps)}`,
    ).toBe(true);
  }
}

/** How late the drill sent its writes around that moment, in ms. @param ms after the fault */
function lateNear({ canary }: DrillView, ms: number): number {
  const sent = canary.ticks.map((tick) => tick.ms);
  const from = sent.findLastIndex((one) => one <= ms - canary.every);
  const to = sent.findIndex((one) => one > ms);
  const near = sent.slice(Math.max(0, from), to < 0 ? undefined : to + 1);
  return Math.max(0, ...near.slice(1).map((one, index) => one - (near[index] ?? one) - canary.every));
}
