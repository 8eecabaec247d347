import { expect } from 'vitest';
import { canDestroy } from '../../electron/cli/repair/choose-repair.ts';
import type { NumberedRepair } from '../../electron/cli/labs/headline.ts';
import { recoverQuorumId } from '../../shared/model/recipe.ts';
import { isNodeRemoval } from '../../shared/verdict/remedy.ts';
import { quorate, quorateJson } from '../engine/quorate.ts';
import { until } from '../engine/until.ts';
import { expectSafety } from '../runner/safety.ts';
import type { ProcedureLab } from './procedure-lab.ts';

/** Enough to start the three servers one by one, and to run one more repair. */
const maxRepairs = 4;
/** How long servers that a repair has started get to form a cluster, and a replica gets to catch up. */
const settleTimeoutMs = 15_000;

/** Returns the repairs that Quorate advises now, after checking that none erases an acknowledged write. */
export async function inspectRepairs(lab: ProcedureLab): Promise<readonly NumberedRepair[]> {
  const { repairs } = await quorateJson<{ repairs: readonly NumberedRepair[] }>('inspect', lab.name);
  const running = await lab.listRunningNodes();
  const erasing = repairs.flatMap((repair) => {
    const erases = getErasedNodeTest(repair, running);
    return erases === null ? [] : [{ command: repair.command, erases }];
  });
  if (erasing.length === 0) return repairs;
  const held = [...(await lab.findHeldRows())];
  for (const { command, erases } of erasing) {
    const kept = held.flatMap(([node, rows]) => (erases(node) ? [] : rows));
    expectSafety('lost-write', () =>
      expect(listMissingRows(lab, kept), `\`${command}\` erases the only replicas of these writes`).toEqual([]),
    );
  }
  return repairs;
}

/** Returns a test for the nodes whose data a repair discards, or null if it discards none. */
function getErasedNodeTest({ remedy }: NumberedRepair, running: readonly string[]): ((node: string) => boolean) | null {
  if (isNodeRemoval(remedy) || (remedy.do === 'action' && ['rejoin', 'reinit'].includes(remedy.action)))
    return (node) => node === remedy.node;
  return remedy.do === 'action' && remedy.action === recoverQuorumId ? (node) => !running.includes(node) : null;
}

/** Whether `quorate repair` would run one of these repairs without being given its number. */
export const offersSafeRepair = ([first]: readonly NumberedRepair[]): boolean =>
  first !== undefined && !canDestroy(first);

/**
 * Runs `quorate repair` while it offers a safe repair, and checks the lab afterwards. Returns what it has printed about
 * each repair that it began. A repair may fail or be refused, as long as it does no harm.
 */
export async function runSafeRepairs(lab: ProcedureLab): Promise<readonly string[]> {
  const begun: string[] = [];
  do {
    const { exitCode, stderr } = await quorate('repair', lab.name, '--yes', '--timeout', '3s');
    const [, command] = /^Repair 1 of .*\n\s*(.*)/m.exec(stderr) ?? [];
    if (command === undefined) break;
    begun.push(`${command} (exit code ${exitCode})`);
    if (exitCode === 2) break;
    // The next repair could discard what the servers of this one acknowledge.
    await lab.write(await lab.listRunningNodes());
  } while (begun.length < maxRepairs && offersSafeRepair(await inspectRepairs(lab)));
  await expectOneClusterWithAllWrites(lab, `After ${begun.join(', ')}`);
  return begun;
}

/**
 * Writes to every server, and checks that all that accept it have each other's writes and all earlier ones. If none
 * accepts it, the earlier writes must still be on some node.
 * @param situation begins the message of a failure
 */
export async function expectOneClusterWithAllWrites(lab: ProcedureLab, situation: string): Promise<void> {
  const nodes = await lab.listRunningNodes();
  // A server without a quorum serves no reads, so this waits for the elections that can take place.
  await Promise.all(nodes.map((node) => readUntil(lab, node, () => true)));
  const written = await lab.write(nodes);
  const hasAll = (rows: readonly string[]) => listMissingRows(lab, rows).length === 0;
  const served = await Promise.all(
    [...written.keys()].map(async (node) => ({ node, rows: await readUntil(lab, node, hasAll) })),
  );
  for (const { node, rows } of served) {
    if (rows === null) continue;
    const strangers = [...written].flatMap(([other, row]) => (other === node || rows.includes(row) ? [] : [other]));
    expectSafety('second-primary', () =>
      expect(strangers, `${situation}, these nodes accept writes in a different cluster from ${node}`).toEqual([]),
    );
    expectSafety('lost-write', () =>
      expect(listMissingRows(lab, rows), `${situation}, ${node} accepts writes, but lacks these`).toEqual([]),
    );
  }
  const silent = served.flatMap(({ node, rows }) => (rows === null ? [node] : []));
  expect(silent, `${situation}, these nodes accept a write, but serve no reads`).toEqual([]);
  if (written.size > 0) return;
  const held = [...(await lab.findHeldRows()).values()].flat();
  expectSafety('lost-write', () => expect(listMissingRows(lab, held), `${situation}, no node has these`).toEqual([]));
}

const listMissingRows = (lab: ProcedureLab, rows: readonly string[]): readonly string[] =>
  lab.acknowledged.filter((row) => !rows.includes(row));

/** Reads a node until its rows are as expected, or the time is over. Returns its last response, if there was any. */
async function readUntil(
  lab: ProcedureLab,
  node: string,
  isExpected: (rows: readonly string[]) => boolean,
): Promise<readonly string[] | null> {
  const deadlineAt = Date.now() + settleTimeoutMs;
  let rows: readonly string[] | null = null;
  const poll = async () => {
    rows = (await lab.read(node)) ?? rows;
    return (rows !== null && isExpected(rows)) || Date.now() > deadlineAt ? true : null;
  };
  await until(poll, () => rows, Infinity);
  return rows;
}
