import { expect } from 'vitest';
import { getAuxiliaryRole } from '../../electron/engines/labels.ts';
import { findDrillEvent, type DrillParameters, type DrillView } from '../../shared/model/drill.ts';
import type { RunView } from '../../shared/model/run.ts';
import type { OpenLab } from './recipe-suite-lab.ts';
import { DrillWitness } from './drill-witness.ts';
import { until } from './until.ts';

/**
 * How much a time measured by the drill may differ from the one measured by the witness, an independent client. The
 * drill writes every 200 ms and the witness every 100 ms, so without any error they differ by up to 200 ms. This leaves
 * 50 ms for errors.
 */
const toleranceMs = 250;
/**
 * The maximum extra tolerance if the drill or the witness sent its writes late at that moment. Both record when they
 * sent each write. The drill runs in the test's process, which shares two cores with the lab, the witness and dockerd.
 * While it gets no processor time it sends nothing, so its last successful write can be older than the witness's. (With
 * a killed Pacemaker node and a load of 18, two writes were 934 ms apart, and the last successful one was reported 814
 * ms early.) Users see such a gap in the row of writes. A wrong time gets no allowance if the writes were sent
 * regularly.
 */
const maxLateAllowanceMs = 250;

/**
 * Starts a witness (an independent client that measures the outage) in a node other than `broken`, and waits for its
 * first writes.
 * @param servers e.g. `172.28.31.11:6641`
 */
export async function startWitness(lab: OpenLab, broken: string, servers: readonly string[]): Promise<DrillWitness> {
  const { nodes } = await lab.engine.list(lab.name);
  // Nodes with an auxiliary role have no Perl.
  const witnessNodeId =
    nodes.find(({ node, labels }) => node !== broken && getAuxiliaryRole(labels) === null)?.id ?? '';
  const witness = await DrillWitness.in(lab.engine, witnessNodeId, servers);
  await until(
    () => (witness.count >= 5 ? true : null),
    () => `${witness.count} writes of the witness`,
  );
  return witness;
}

/** Returns the addresses of all servers of the Northbound database, e.g. `172.28.31.11:6641`. */
export async function listNorthboundServers(lab: OpenLab): Promise<readonly string[]> {
  const { nodes } = await lab.engine.list(lab.name);
  return nodes.map(({ attachedNetworks }) => {
    const [mgmt] = attachedNetworks.filter(({ network }) => network === `${lab.name}-mgmt`);
    return `${mgmt?.address ?? ''}:6641`;
  });
}

/** Runs a drill with a witness, and tests that the cluster recovered and that both measured the same times. */
export async function runDrillWithWitness(
  lab: OpenLab,
  broken: string,
  servers: readonly string[],
  request: Pick<DrillParameters, 'fault' | 'restore' | 'force'>,
): Promise<RunView & { readonly drill: DrillView }> {
  const witness = await startWitness(lab, broken, servers);
  try {
    const run = await lab.done(lab.trials.startDrill(lab.name, { target: 'leader', limit: 90, ...request }));
    const { drill } = run;
    if (drill === undefined) return expect.fail('no drill in the run');
    expect(drill).toMatchObject({
      fault: request.fault,
      outcome: 'recovered',
      restored: request.restore,
      left: null,
      target: { asked: 'leader', node: broken, led: true },
    });
    expectDrillMatchesWitness(drill, witness);
    return { ...run, drill };
  } finally {
    await witness.close();
  }
}

/**
 * Checks that the drill and the witness agree on the times of the last write before the outage and the first write
 * after it.
 */
export function expectDrillMatchesWitness(drill: DrillView, witness: DrillWitness): void {
  const at = drill.at ?? 0;
  const { last, first } = witness.gap(at, at + (findDrillEvent(drill, 'broken')?.ms ?? Number.NaN));
  const measured = [
    ['last-write', last],
    ['first-write', first],
  ] as const;
  for (const [id, edge] of measured) {
    const ms = findDrillEvent(drill, id)?.ms ?? Number.NaN;
    const differenceMs = at + ms - edge.at;
    const drillLateMs = measureSendDelayMs(drill, ms);
    const allowanceMs = Math.min(edge.late + drillLateMs, maxLateAllowanceMs);
    expect(
      Math.abs(differenceMs) <= toleranceMs + allowanceMs,
      `${id}: differs by ${differenceMs} ms; late then: witness ${edge.late} ms, drill ${drillLateMs} ms; ${JSON.stringify(drill.laps)}`,
    ).toBe(true);
  }
}

/**
 * Returns the longest delay of the drill's writes around a moment, beyond their regular interval.
 * @param ms the moment, in milliseconds after the fault
 */
function measureSendDelayMs({ canary }: DrillView, ms: number): number {
  const sent = canary.ticks.map((tick) => tick.ms);
  const from = sent.findLastIndex((one) => one <= ms - canary.every);
  const to = sent.findIndex((one) => one > ms);
  const nearbySendsMs = sent.slice(Math.max(0, from), to < 0 ? undefined : to + 1);
  return Math.max(0, ...nearbySendsMs.slice(1).map((one, index) => one - (nearbySendsMs[index] ?? one) - canary.every));
}
