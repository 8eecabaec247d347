import { afterAll, beforeAll, expect, test } from 'vitest';
import { recipes } from '../../electron/products/index.ts';
import { recipeOf } from '../../electron/recipes/catalogue.ts';
import type { LabView, Warning } from '../../shared/model/lab.ts';
import type { Setting } from '../../shared/model/request.ts';
import { quorumOf } from '../../shared/verdict/quorum.ts';
import { verdictOf } from '../../shared/verdict/verdict.ts';
import { openLab, type OpenLab } from '../engine/recipe-suite-lab.ts';
import { until } from '../engine/until.ts';
import { whenHealthy } from './changed-lab.ts';
import type { ChangedLab } from './hunt/change.ts';

/** A way to break a lab, and what Quorate must say then. */
export interface AdviceCase {
  readonly title: string;
  strike(lab: ChangedLab): Promise<unknown>;
  readonly code: string;
  /** Matches the message, the advice and the quote of the warning, a line each. */
  readonly says: RegExp;
  /** The headline must be red. `true`: changes no longer take effect, even if they are sent to the server itself. */
  readonly stops?: true | 'for clients';
  /** What the user does by hand, where the warning has no command. Otherwise its commands are run. */
  mend?(lab: ChangedLab): Promise<unknown>;
}

export interface AdviceSuite {
  readonly recipe: string;
  readonly settings: Readonly<Record<string, Setting>>;
  /** How far a change can be followed: to the Southbound, or to every chassis. */
  readonly end: 'sb' | 'hv';
  readonly cases: readonly AdviceCase[];
}

const wordsOf = ({ message, fix, quote }: Warning) => [message, fix, quote?.text].join('\n');

/** Breaks one lab in each of these ways, follows the advice, and checks with a real change that the lab works again. */
export function adviceSuite({ recipe, settings, end, cases }: AdviceSuite): void {
  const name = `advice-${recipe}-${process.pid}`;
  const waiting = { timeout: 90_000, signal: new AbortController().signal };
  let open: OpenLab;
  let latest: LabView;
  let duringDeploy: readonly string[] = [];
  let rows = 0;
  let unwatch = () => {};
  const warned = new Set<string>();
  const seen = () => `"${verdictOf(latest, latest.at).text}", ${latest.warnings.map(wordsOf).join(' | ')}`;
  const shown = (isRight: (view: LabView) => boolean) =>
    open.labs.waitFor(name, (view) => (isRight((latest = view)) ? null : seen()), waiting);
  const isHealthy = (view: LabView) => {
    const { healthy, mark } = verdictOf(view, view.at);
    return healthy && mark === 'ok';
  };

  beforeAll(async () => {
    open = await openLab(name, recipeOf(recipes, { recipe }).image);
    const { runId } = await open.runs.deploy({ recipe, name, settings });
    await until(() => open.labs.find(name).catch(() => null), undefined, 60_000);
    const note = (view: LabView) => (latest = view).warnings.forEach(({ message }) => warned.add(message));
    unwatch = open.labs.watch(name, note, () => undefined);
    await open.done(Promise.resolve({ runId }));
    await shown(isHealthy);
    duringDeploy = [...warned];
  }, 300_000);
  afterAll(async () => {
    unwatch();
    await open.close();
  }, 120_000);

  async function takesEffect(): Promise<boolean> {
    const leader = latest.databases.map(quorumOf).at(-2)?.leader ?? 'node-1';
    const row = `effect-${rows++}`;
    // `--wait` alone is content with a northd whose commits fail.
    const arrived = `ovn-sbctl --timeout=5 find Datapath_Binding external_ids:name=${row} | grep -q .`;
    // Without Raft, `ovn-nbctl` would use the local socket.
    const database = end === 'sb' ? '--db=tcp:$(hostname -i):6641' : '';
    const line = `ovn-nbctl ${database} --timeout=5 --wait=${end} ls-add ${row} && ${arrived}`;
    return (await open.exec(leader, 'sh', '-c', line)).exitCode === 0;
  }

  async function follow({ sh }: ChangedLab, { remedies: [remedy] = [] }: Warning): Promise<void> {
    if (remedy?.do === 'type') await sh(remedy.node ?? 'node-1', remedy.command);
    else if (remedy?.do === 'action')
      await open.done(
        open.runs.action(name, { action: remedy.action, ...(remedy.node === undefined ? {} : { node: remedy.node }) }),
      );
    else throw new Error(`No command to follow: ${seen()}`);
  }

  /** The same fault on other nodes has warnings of its own. Each command is run once. */
  async function followAll(lab: ChangedLab, first: Warning | undefined): Promise<void> {
    const followed = new Set<string | undefined>([undefined]);
    const next = () => latest.warnings.find(({ remedies }) => !followed.has(JSON.stringify(remedies)));
    for (let warning = first; warning !== undefined; warning = next()) {
      followed.add(JSON.stringify(warning.remedies));
      await follow(lab, warning);
      await shown((view) => isHealthy(view) || next() !== undefined);
    }
  }

  test('the deploy shows no warning', () => expect(duringDeploy.join('\n')).toBe(''));

  test.for(cases)('$title', { timeout: 400_000 }, async (one) => {
    await shown(isHealthy);
    const lab = await whenHealthy(open, 'nb');
    await one.strike(lab);
    const isExpected = (warning: Warning) => warning.code === one.code && one.says.test(wordsOf(warning));
    const isRed = (view: LabView) => verdictOf(view, view.at).mark === 'danger';
    await shown((view) => view.warnings.some(isExpected) && isRed(view) === (one.stops !== undefined));
    const expected = latest.warnings.find(isExpected);
    if (one.stops === true) expect(await takesEffect()).toBe(false);
    await (one.mend?.(lab) ?? followAll(lab, expected));
    await shown(isHealthy);
    await until(async () => (await takesEffect()) || null, seen, 60_000);
  });
}
