import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { recipes } from '../../electron/products/index.ts';
import { followers } from '../../shared/verdict/activity.ts';
import type { DatabaseView } from '../../shared/model/database.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { quorumOf } from '../../shared/verdict/quorum.ts';
import type { Setting } from '../../shared/model/request.ts';
import { verdictOf } from '../../shared/verdict/verdict.ts';
import { openLab, type OpenLab } from '../engine/recipe-suite-lab.ts';
import { whenHealthy } from './changed-lab.ts';
import { FaultChecks } from './fault-checks.ts';
import type { ChangedLab } from './hunt/change.ts';

/** A healthy lab with three nodes, to be broken by a fault. */
export type FaultLab = ChangedLab;

/**
 * Which nodes the headline says that the lab can lose. `1`: any one. `backups`: any one but the active one. `0`: none. `split`: two copies take
 * writes, so that rows are lost with each. `broken`: clients cannot write already.
 */
export type CanLose = 0 | 1 | 'backups' | 'split' | 'broken';

/** One way to break a lab, and what Quorate must show then. */
export interface Fault {
  readonly title: string;
  /** Breaks the lab. @returns the nodes that neither the database nor a client can use any more */
  readonly strike: (lab: FaultLab) => Promise<readonly string[]>;
  readonly canLose: CanLose;
  /** Code of the expected warning. If it is not set, there must be no warning about a server. */
  readonly warning?: string;
  /** Other warnings that are true, at least for a moment. */
  readonly also?: readonly string[];
  /** Where a person promotes: number of backups that are said to be in sync. */
  readonly inSync?: number;
}

export interface FaultSuite {
  readonly recipe: string;
  readonly settings: Readonly<Record<string, Setting>>;
  readonly database: string;
  /** Where a person promotes: makes the copy on a node active. */
  readonly promote?: (lab: FaultLab, node: string) => Promise<void>;
  /** Milliseconds in which no write may succeed if clients are said to be unable to write. A failover must fit in. */
  readonly refusal?: number;
  readonly faults: readonly Fault[];
}

/** Warnings that name a particular cause. Other faults must never show them. */
const causes = [
  ...['replica/cannot-write', 'replica/damaged', 'replica/leftover', 'replica/kicked'],
  ...['database/leftover', 'database/one-domain', 'node/removed', 'resource/disabled'],
];

/**
 * Breaks a lab in each of these ways and checks Quorate's headline: it kills one more node as `quorate prove` does, and writes must go on or
 * stop as the headline said. All faults use the same lab, which is restored from a snapshot after each.
 */
export function faultSuite(suite: FaultSuite): void {
  const { recipe: kind, settings, database, promote, refusal = 8000, faults } = suite;
  const name = `fault-${kind}-${process.pid}`;
  const recipe = recipes.get(kind) ?? expect.fail(`no recipe ${kind}`);
  let open: OpenLab;

  beforeAll(async () => {
    open = await openLab(name, recipe.image);
    await open.done(open.runs.deploy({ recipe: kind, name, settings }));
    await open.done(open.runs.takeSnapshot(name, 'healthy'));
  }, 300_000);
  afterAll(async () => {
    await open.done(open.runs.destroy(name));
    await open.close();
  }, 120_000);

  const signal = new AbortController().signal;

  describe(`Quorate knows which nodes a lab of ${kind} can lose`, () => {
    test.each(faults.map((fault) => [fault.title, fault] as const))(
      '%s',
      { timeout: 1_200_000 },
      async (_title, fault) => {
        const checks = new FaultChecks(open);
        let latest: LabView | null = null;
        let onView: (view: LabView) => void = () => {};
        const unwatch = open.labs.watch(
          name,
          (view) => {
            latest = view;
            onView(view);
          },
          () => {},
        );
        const seen = () => databaseIn(latest ?? expect.fail('nothing was seen'), database);
        const shown = (left: readonly string[]) =>
          open.labs.waitFor(name, (view) => unmet(view, database, fault, left), { timeout: 120_000, signal });
        try {
          const lab = await whenHealthy(open, database);
          const { leader } = lab;
          const healthy = summaryOf(latest ?? expect.fail('nothing was seen'), database);
          if (fault.canLose === 'broken')
            expect(await checks.canAllWrite(leader, 45_000), 'clients can write before the fault').toBe(true);
          let changedAt: number | null = null;
          const warned = new Set<string>();
          onView = (view) => {
            changedAt = summaryOf(view, database) === healthy ? null : (changedAt ?? Date.now());
            for (const { code } of view.warnings) warned.add(code);
          };
          const lost = await fault.strike(lab);
          const left = [leader, ...lab.followers].filter((node) => !lost.includes(node));
          const struck = Date.now();
          await shown(left);
          const noticed = Math.max(0, (changedAt ?? struck) - struck);
          console.info(
            `${kind}, ${fault.title}: noticed after ${noticed} ms, explained after ${Date.now() - struck} ms`,
          );
          const { warning, also = [] } = fault;
          expect(causes.filter((code) => warned.has(code) && code !== warning && !also.includes(code))).toEqual([]);
          if (fault.canLose === 'broken') {
            expect(await checks.canAllWrite(left[0] ?? leader, refusal), 'clients can write').toBe(false);
            return;
          }
          if (fault.canLose === 'split') {
            expect(await checks.lostInSplit((node) => lab.act(node, 'kill'))).toBeGreaterThan(0);
            return;
          }

          expect(await checks.canWrite(left, 45_000), 'clients can write').toBe(true);
          // A copy that does not get this row is known only now.
          await shown(left);
          const active = quorumOf(seen()).leader ?? leader;
          const ready = followers(seen());
          const others = left
            .filter((node) => node !== active)
            .toSorted((a, b) => Number(ready.includes(a)) - Number(ready.includes(b)));
          // A cluster that votes would then lose its quorum with the active node, whatever the fault is.
          if (promote !== undefined && fault.canLose === 'backups' && others.length > 1)
            expect(await checks.kill(others.shift() ?? '')).toMatchObject({ happened: 'writes' });
          // If only one node is left, it is certain that the lab cannot lose it.
          if (others.length === 0) return;
          const successor = others.find((node) => ready.includes(node));
          const repair = promote === undefined || successor === undefined ? undefined : () => promote(lab, successor);
          const result = await checks.kill(active, repair);
          expect(result.happened === 'writes', JSON.stringify(result)).toBe(fault.canLose === 1);
        } finally {
          unwatch();
          await open.done(open.runs.restoreSnapshot(name, 'healthy'));
        }
      },
    );
  });
}

const databaseIn = (view: LabView, id: string): DatabaseView =>
  view.databases.find((one) => one.id === id) ?? expect.fail(`no database ${id}`);

/** What a user sees at a glance. A fault is noticed when this changes. */
const summaryOf = (view: LabView, id: string): string =>
  `${verdictOf(view, view.at).text} ${followers(databaseIn(view, id)).length}`;

/** What is still shown incorrectly, in words. Null if everything is correct. @param left nodes that the fault left usable */
function unmet(
  view: LabView,
  id: string,
  { canLose, warning, also = [], inSync }: Fault,
  left: readonly string[],
): string | null {
  const database = databaseIn(view, id);
  const { text, detail, ground, expendable } = verdictOf(view, view.at);
  const { leader: active, state } = quorumOf(database);
  const isDown = canLose === 'broken' || canLose === 'split';
  const expected = canLose === 1 ? left : canLose === 'backups' ? left.filter((node) => node !== active) : [];
  const own = view.warnings.filter((one) => one.database === id).map(({ code }) => code);
  const codes = view.warnings.map(({ code }) => code);
  const ready = followers(database).length;
  const isRight =
    // A disconnected backup can be lost, too, because it is of no use.
    expendable
      .filter((node) => left.includes(node))
      .toSorted()
      .join() === expected.toSorted().join() &&
    (ground === 'danger') === isDown &&
    (isDown || state === 'quorum') &&
    (inSync === undefined || inSync === ready) &&
    (warning === undefined
      ? own.every((code) => !code.startsWith('replica/') || also.includes(code))
      : codes.some((code) => code === warning));
  if (isRight) return null;
  return `"${text}" (${detail}), can lose ${expendable.join() || 'none'}, ${ready} in sync; warnings: ${codes.join(', ') || 'none'}`;
}
