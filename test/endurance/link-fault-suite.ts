import { setTimeout } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { healLinks } from '../../electron/links/change-links.ts';
import { recipes } from '../../electron/products/index.ts';
import type { LabView } from '../../shared/model/lab.ts';
import type { Setting } from '../../shared/model/request.ts';
import { repairsOf } from '../../shared/verdict/repairs.ts';
import { summaryOf } from '../../shared/verdict/summary.ts';
import { openLab, type OpenLab } from '../engine/recipe-suite-lab.ts';
import { whenHealthy } from './changed-lab.ts';
import { FaultChecks } from './fault-checks.ts';
import type { ChangedLab } from './hunt/change.ts';

/** What Quorate must show. */
export interface Shown {
  readonly headline: RegExp;
  /** The codes of all warnings. Default: only `link/cut`. */
  readonly warnings?: readonly string[];
  /** Effects of slow links that come and go. They must advise healing. */
  readonly also?: readonly string[];
}

/** A healthy lab, and the checks that a case makes of it. */
export interface LinkedLab extends ChangedLab {
  readonly open: OpenLab;
  readonly checks: FaultChecks;
  /** Waits until this is shown, and then checks that it stays. No view meanwhile may offer a restart for a bad link. @returns the last view */
  shows(shown: Shown): Promise<LabView>;
  /** Checks with real writes that the clients on exactly these of the three nodes can write. */
  writesOn(nodes: readonly string[]): Promise<void>;
  /** Kills a node while a client writes. Both the prediction and what happens must be as given. */
  survives(node: string, expected: boolean): Promise<void>;
  /** Runs an action of the recipe. @returns the notes of its steps @throws if it is refused or fails */
  does(action: string, node: string, settings?: Readonly<Record<string, Setting>>): Promise<string>;
  heal(): Promise<void>;
}

export interface LinkFaultSuite {
  readonly recipe: string;
  readonly settings?: Readonly<Record<string, Setting>>;
  readonly nodes?: number;
  readonly database: string;
  /** By title. */
  readonly cases: Readonly<Record<string, (lab: LinkedLab) => Promise<void>>>;
}

/** Milliseconds: until something is shown, for which it must stay, and for a write that should work and one that should not. */
const times = { shown: 120_000, stays: 8000, works: 60_000, fails: 5000 };
const signal = new AbortController().signal;

/** Runs cases with faults of links on one lab, which is healed and restored before the next. */
export function linkFaultSuite({ recipe: kind, settings = {}, nodes = 3, database, cases }: LinkFaultSuite): void {
  const recipe = recipes.get(kind) ?? expect.fail(`no recipe ${kind}`);
  const name = `verdict-${kind}-${process.pid}`;
  describe(`${kind} with ${nodes} nodes ${JSON.stringify(settings)}`, () => {
    let open: OpenLab;
    let isChanged = false;
    beforeAll(async () => {
      open = await openLab(name, recipe.image);
      await open.done(open.runs.deploy({ recipe: kind, name, nodes, settings }));
      await open.done(open.runs.takeSnapshot(name, 'healthy'));
    }, 300_000);
    afterAll(async () => {
      await open.done(open.runs.destroy(name));
      await open.close();
    }, 120_000);

    test.each(Object.entries(cases))('%s', { timeout: 900_000 }, async (_title, run) => {
      if (isChanged) await open.done(open.runs.restoreSnapshot(name, 'healthy'));
      isChanged = true;
      const unwatch = open.labs.hold(name);
      try {
        await run(linkedLab(open, await whenHealthy(open, database, nodes)));
      } finally {
        unwatch();
        await healLinks(open, name);
      }
    });
  });
}

function wordsOf(view: LabView): string {
  const { text, detail } = summaryOf(view);
  return `"${text}" (${detail}); ${view.warnings.map(({ code, message }) => `${code}: ${message}`).join(' ')}`;
}

function linkedLab(open: OpenLab, lab: ChangedLab): LinkedLab {
  const { name, labs, runs } = open;
  const checks = new FaultChecks(open);
  return {
    ...lab,
    open,
    checks,
    shows: async ({ headline, warnings = ['link/cut'], also = [] }) => {
      const wrong = new Set<string>();
      const unmet = (view: LabView) => {
        const hasFaults = view.networks.some(({ links = [] }) => links.length > 0);
        const restarts = repairsOf(view, []).filter((one) => one.do === 'restart');
        const silent = view.databases.flatMap(({ id, replicas }) =>
          replicas.flatMap((one) => (one.answers ? [] : `${id} ${one.node} ${one.kind}`)),
        );
        if (hasFaults && restarts.length > 0) wrong.add(`restart, silent: ${silent.join()}: ${wordsOf(view)}`);
        const counted = view.warnings.filter(
          ({ code, remedies }) => !also.includes(code) || remedies?.[0]?.do !== 'heal',
        );
        const codes = [...new Set(counted.map(({ code }) => code))].toSorted();
        return headline.test(summaryOf(view).text) && codes.join() === warnings.toSorted().join()
          ? null
          : wordsOf(view);
      };
      await labs.waitFor(name, unmet, { timeout: times.shown, signal });
      const see = (view: LabView) => void (unmet(view) !== null && wrong.add(wordsOf(view)));
      const unwatch = labs.watch(name, see, () => undefined);
      await setTimeout(times.stays).finally(unwatch);
      expect([...wrong], 'wrong views').toEqual([]);
      return labs.inspect(name, { timeout: times.shown });
    },
    writesOn: async (able) => {
      for (const node of [lab.leader, ...lab.followers]) {
        const should = able.includes(node);
        expect(await checks.canWrite([node], should ? times.works : times.fails), `a write on ${node}`).toBe(should);
      }
    },
    survives: async (node, expected) => {
      const result = await checks.kill(node);
      expect([result.predicted, result.happened === 'writes'], JSON.stringify(result)).toEqual([expected, expected]);
    },
    does: async (action, node, settings = {}) => {
      const { steps } = await open.done(runs.action(name, { action, node, settings }));
      return steps.flatMap(({ note }) => note ?? []).join('\n');
    },
    heal: async () => {
      await healLinks(open, name);
      const unmet = (view: LabView) =>
        view.warnings.some(({ code }) => code.startsWith('link/')) ? wordsOf(view) : null;
      await labs.waitFor(name, unmet, { timeout: times.shown, signal });
    },
  };
}
