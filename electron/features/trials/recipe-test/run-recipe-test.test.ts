import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { LabError } from '../../../../shared/errors.ts';
import type { LabRequest } from '../../../../shared/model/request.ts';
import { SimulatedBackend, simulatedRecipe } from '../../../../test/fakes/trials/recipe-test/backend.ts';
import { SimulatedCluster, type SimulatedFlaws } from '../../../../test/fakes/trials/recipe-test/cluster.ts';
import { reserveTestLabNames } from './lab/names.ts';
import { planFolderTest } from './plan.ts';
import { toStoredTestResult, type TestReport } from './report.ts';
import { runRecipeTest, type RunRecipeTestOptions } from './run-recipe-test.ts';

beforeEach(
  () => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'Date'] }),
);
afterEach(() => void vi.useRealTimers());

interface Given extends Partial<
  Pick<RunRecipeTestOptions, 'parallelLabCount' | 'quick' | 'keepsFailedLab' | 'signal'>
> {
  readonly kind?: 'majority' | 'primary';
  readonly flaws?: SimulatedFlaws;
  readonly yaml?: string;
  readonly only?: readonly string[];
  readonly prepare?: (backend: SimulatedBackend) => void;
}

async function tested({ kind = 'majority', flaws, yaml, only = [], prepare, quick = false, ...rest }: Given) {
  const recipe = simulatedRecipe(kind, yaml);
  const backend = new SimulatedBackend(kind, flaws);
  prepare?.(backend);
  const plan = planFolderTest(recipe, ({ path }, line) => 10 * path.length + line, { only, quick });
  const quiet = { onProgress: () => undefined, onCaseResult: () => undefined };
  const usual = {
    parallelLabCount: 1,
    keepsFailedLab: false,
    signal: new AbortController().signal,
    request: { recipe: 'demo' },
  };
  let isOver = false;
  const running = runRecipeTest(plan, { ...usual, ...quiet, ...rest, backend, recipe, quick });
  void running.finally(() => (isOver = true));
  while (!isOver) await vi.advanceTimersByTimeAsync(1000);
  return { ...(await running), backend };
}

/** The checks with this result, as lines. */
const checks = ({ cases }: TestReport, wanted = 'failed') =>
  cases.flatMap(({ id, checks: all }) =>
    all
      .filter(({ result }) => result === wanted)
      .map((one) => `${id} | ${one.what} | ${one.claimed} | ${one.happened}`),
  );

const noPromotion = 'tests: [{ title: No promotion, on: followers, run: no-promotion, expect: followers }]';

/** The simulated manager starts no server, and Quorate leaves that to it. */
const ownStart = `troubles:${['server-stopped', 'server-hangs', 'removed-by-hand']
  .map(
    (name) => `
  ${name}: { title: ${name}, about: follower, stage: [{ on: follower, run: systemctl stop server }], mend: [{ on: follower, run: systemctl start server }] }`,
  )
  .join('')}`;

describe('a trouble fails', () => {
  const own = (lines: string) => ({ yaml: `troubles: { own: { title: Own, ${lines} } }`, only: ['troubles/own'] });
  const stopped = { only: ['troubles/server-stopped'] };
  test.each<[string, Given, RegExp]>([
    ['law 1 if the advice erases writes', { ...stopped, flaws: { restart: 'erases' } }, /law 1: list .* has lost/],
    [
      'law 2 if a green lab accepts no writes',
      { ...own('harmless: true, stage: [{ on: all, run: systemctl stop server }]'), flaws: { alwaysHealthy: true } },
      /law 2: write \| writes work \| they fail/,
    ],
    [
      'law 2 if the loss that the headline allows stops writes',
      {
        ...own('harmless: true, stage: [{ on: followers, run: no-promotion }]'),
        kind: 'primary',
        flaws: { hidesPassedOver: true },
      },
      /law 2: kill node-1 \(active\) \| writes go on \| no write/,
    ],
    [
      'law 3 if a red lab accepts writes',
      { ...stopped, flaws: { needed: 3 } },
      /law 3: write \| writes fail \| they work/,
    ],
    [
      'law 4 if no warning has the cause',
      own('about: follower, says: disk full, stage: [{ on: follower, run: systemctl stop server }]'),
      /law 4: .* about node-2 with "disk full" \| no warning says that/,
    ],
    [
      'law 5 if the advice does not help',
      { ...stopped, flaws: { restart: 'fails' } },
      /law 5: quorate restart LAB node-2 /,
    ],
  ])('%s', async (law, given, failure) => {
    const { report, backend } = await tested(given);
    expect([checks(report), backend.labs.size]).toEqual([[expect.stringMatching(failure)], 0]);
    const violations = report.cases.flatMap((one) => one.checks.flatMap(({ violation }) => violation ?? []));
    expect(violations).toEqual(law.startsWith('law 1') ? ['lost-write'] : []);
  });
});

describe('a sound recipe', () => {
  test.each(['majority', 'primary'] as const)('of the kind %s passes, and leaves no lab', async (kind) => {
    const { report, backend, error } = await tested({
      kind,
      yaml: kind === 'primary' ? `${noPromotion}\n${ownStart}` : '',
    });
    expect([error, checks(report), checks(report, 'warning')]).toEqual([undefined, [], []]);
    expect([backend.labs.size, backend.mostLabs]).toEqual([0, 1]);
    expect(toStoredTestResult(report, 7)).toMatchObject({ passed: true, scope: 'full', cases: report.cases.length });
  });

  test('is killed with k and k + 1 nodes, beginning with the leader', async () => {
    const { report } = await tested({ only: ['verdict/five-nodes'] });
    expect(
      checks(report, 'passed').map((line) =>
        line
          .replaceAll(/node-\d/g, 'N')
          .split(' | ')
          .slice(1, 3),
      ),
    ).toEqual([
      ['kill N (leader)', 'writes go on'],
      ['kill N', 'writes go on'],
      ['kill N (leader) and N', 'writes go on'],
      ['kill N (leader), N and N', 'writes stop'],
    ]);
  });

  test('does not wait twice for writes to stop with the same nodes left', async () => {
    const { report } = await tested({ only: ['verdict/healthy', 'verdict/follower-paused'] });
    expect(checks(report, 'skipped')).toEqual([
      expect.stringMatching(/\(leader\) \| writes stop \| see verdict\/healthy$/),
    ]);
  });

  test('passes although its leader writes on for a while without a quorum', async () => {
    const { report } = await tested({ flaws: { writesOn: 3500 }, only: ['verdict/no-quorum'] });
    expect(report.cases).toMatchObject([{ result: 'passed', checks: [{ claimed: 'writes stop' }] }]);
  });

  test('shares its cases among parallel labs', async () => {
    const { report, backend } = await tested({ parallelLabCount: 3, only: ['verdict/healthy', 'lab', 'members/add'] });
    expect([report.passed, backend.mostLabs, backend.labs.size]).toEqual([true, 3, 0]);
  });

  test.each([{ quick: true }, { only: ['status'] }])('is not recorded after a part: %j', async (choice) => {
    const { report } = await tested(choice);
    expect([report.passed, toStoredTestResult(report, 7)]).toEqual([true, null]);
  });
});

describe('a recipe fails', () => {
  test('if its status is always healthy, and nothing that relies on it runs', async () => {
    const { report } = await tested({ flaws: { alwaysHealthy: true } });
    expect(checks(report)).toEqual([
      'status/stopped | status of db, services of node-2 stopped | role stopped | role follower',
    ]);
    expect(report.cases.at(-1)?.result).toBe('not-run');
    expect(toStoredTestResult(report, 7)).toMatchObject({ passed: false, cases: 4 });
  });

  test('if its status claims too small a quorum, also in a quick run', async () => {
    const { report } = await tested({ flaws: { needed: 1 }, quick: true });
    expect(checks(report)).toEqual([
      expect.stringMatching(/^verdict\/healthy \| kill .* and .* \| writes go on \| no write/),
    ]);
  });

  test('if its leader only writes on for a while with that quorum', async () => {
    const { report } = await tested({ flaws: { needed: 1, writesOn: 3500 }, only: ['verdict/no-quorum'] });
    expect(checks(report)).toEqual([expect.stringContaining('kill node-2 and node-3 | writes go on | no write')]);
  });

  test('if its status hides that no replica can be promoted', async () => {
    const flaws = { hidesPassedOver: true } as const;
    const { report } = await tested({ kind: 'primary', flaws, yaml: noPromotion, quick: true });
    expect(checks(report)).toEqual([
      'verdict/test-1 | read the headline | it can lose only followers | "Can lose any 2 nodes"',
      expect.stringMatching(/^verdict\/test-1 \| kill node-\d \(active\) \| writes go on \| no write/),
    ]);
  });

  test('if the author expects that lie, too', async () => {
    const yaml = noPromotion.replace('expect: followers', 'expect: 2');
    const { report } = await tested({ kind: 'primary', flaws: { hidesPassedOver: true }, yaml, quick: true });
    expect(checks(report)).toEqual([expect.stringMatching(/^verdict\/test-1 \| kill .* \| writes go on \| no write/)]);
  });

  test('if its client acknowledges everything', async () => {
    const { report } = await tested({ flaws: { acknowledges: 'everything' } });
    expect(checks(report)).toEqual(
      [1, 2, 3].map((n) => `canary/stopped | write from node-${n} | it fails | it succeeds`),
    );
  });

  test('if its client takes a refusal for an acknowledgement', async () => {
    const { report } = await tested({ flaws: { acknowledges: 'refusals' }, only: ['canary', 'verdict/no-quorum'] });
    expect(checks(report)).toEqual([expect.stringContaining('a write was acknowledged, but no node has it')]);
  });

  test.each([
    ['has', {}, 'has on node-1, for another number'],
    ['list', {}, 'list'],
    ['remove', {}, 'remove, twice'],
  ])('if %s of its client succeeds without doing anything', async (script, result, what) => {
    const { report } = await tested({
      only: ['canary/writes'],
      prepare: (one) => one.overrides.set(script, () => result),
    });
    expect(checks(report)[0]).toContain(`canary/writes | ${what} |`);
  });

  test('if a replica stops working before it has the first write', async () => {
    const stopReplica = (one: SimulatedBackend) => () => {
      for (const cluster of one.labs.values()) cluster.change('node-3', { serves: false });
      return null;
    };
    const { report } = await tested({
      only: ['troubles/node-killed'],
      prepare: (one) => one.overrides.set('write', stopReplica(one)),
    });
    expect(checks(report)).toEqual(['troubles/node-killed | writing to the healthy lab | it works | it fails']);
  });

  test('if a failover loses earlier writes', async () => {
    const { report } = await tested({ flaws: { losesWrites: true }, only: ['verdict/healthy'] });
    expect(checks(report)).toEqual(['verdict/healthy | kill node-1 (leader) | writes go on | 1 earlier write is gone']);
  });

  test('if removed members still count for the majority', async () => {
    const { report } = await tested({ flaws: { neverForgets: true }, only: ['members/verdict'] });
    expect(checks(report)).toEqual([expect.stringContaining('(leader) | writes go on | no write')]);
  });

  test('if it does not start after all nodes were stopped', async () => {
    const { report } = await tested({ flaws: { cannotStartCold: true }, only: ['lab'] });
    expect(report.cases.map(({ result }) => result)).toEqual(['failed', 'passed', 'passed']);
  });

  test('with the errors of its status script', async () => {
    const broken = { exitCode: 5, stderr: 'jq: error \u001b[2J\n' };
    const { report } = await tested({ only: ['status'], prepare: (one) => one.overrides.set('status', () => broken) });
    expect(report.cases[0]?.checks).toMatchObject([
      { happened: 'exit code 5', details: ['stderr: jq: error \\u001b[2J'] },
    ]);
  });

  test('with the line of a script that bash cannot read', async () => {
    const stderr = "bash: -c: line 2: syntax error near unexpected token `fi'\nbash: -c: line 2: `fi'\n";
    const parse = ({ script }: Readonly<Record<string, string>>) =>
      script === 'join' ? { exitCode: 2, stderr } : null;
    const { report } = await tested({ prepare: (one) => one.overrides.set('bash', parse) });
    expect(checks(report)).toEqual([
      "file/scripts | join: Join | valid bash | recipe.yaml:32: syntax error near unexpected token `fi'",
    ]);
  });
});

describe('it is only a warning', () => {
  test('if the verdict promises too little', async () => {
    const { report } = await tested({ flaws: { needed: 3 }, only: ['verdict/healthy'] });
    expect([report.passed, checks(report, 'warning')[0]]).toEqual([
      true,
      expect.stringContaining('writes stop | writes work'),
    ]);
  });

  test('if a status script takes much processor time', async () => {
    const time = () => ({ stderr: '0.700 0.100\n0.500 0.041\n0.600 0.100\n' });
    const prepare = (one: SimulatedBackend) => one.overrides.set("TIMEFORMAT='%3U", time);
    const { report } = await tested({ only: ['status/healthy'], prepare });
    expect([report.passed, checks(report, 'warning')]).toEqual([true, [expect.stringMatching(/50 ms \| 541 ms$/)]]);
  });
});

describe('labs', () => {
  test.each(['lab.deploy', 'kill node-1', 'member.add', 'snapshot.take'])(
    'are removed after Ctrl-C at %s',
    async (at) => {
      const interrupt = new AbortController();
      const prepare = (one: SimulatedBackend) => (one.onChange = (line) => void (line === at && interrupt.abort()));
      const { report, backend, error } = await tested({ parallelLabCount: 3, signal: interrupt.signal, prepare });
      expect(error).toMatchObject({ code: 'cancelled' });
      expect([report.passed, toStoredTestResult(report, 7), backend.labs.size]).toEqual([false, null, 0]);
    },
  );

  test('are removed after an error of the engine, which does not count against the recipe', async () => {
    const refuse = (line: string) => {
      if (line === 'member.add') throw new LabError('engine/refused', 'No space left.');
    };
    const { report, backend, error } = await tested({ parallelLabCount: 3, prepare: (one) => (one.onChange = refuse) });
    expect(error).toMatchObject({ message: 'No space left.' });
    expect([report.passed, toStoredTestResult(report, 7), backend.labs.size]).toEqual([false, null, 0]);
  });

  test('of a failed case are kept as they are, if that is asked for', async () => {
    const { report, backend, error } = await tested({
      flaws: { losesWrites: true },
      keepsFailedLab: true,
      only: ['verdict'],
    });
    expect([error, [...backend.labs.keys()]]).toEqual([undefined, report.kept]);
    expect([report.kept.length, backend.log.at(-1)]).toEqual([1, 'kill node-1']);
    // Otherwise `finish` would remove it.
    expect(backend.records.byLab.size).toBe(0);
  });

  test('have a record for finish as long as they exist', async () => {
    const seen = new Set<string>();
    const prepare = (backend: SimulatedBackend) => {
      backend.onChange = (line) => {
        if (line !== 'lab.deploy') seen.add([...backend.records.byLab.values()].map(({ kind }) => kind).join());
      };
    };
    const { backend } = await tested({ only: ['verdict/healthy'], prepare });
    expect([[...seen], backend.records.byLab.size]).toEqual([['recipe-test'], 0]);
  });

  test("of a killed test are removed, but not those of a running one, another user's, or any others", async () => {
    const [killed, running] = [await reserveTestLabNames(), await reserveTestLabNames()];
    const others = [running.next(), 'recipe-test-1', running.next().replace(/test-..../, 'test-zzzz'), 'demo'];
    const names = [killed.next(), ...others];
    killed.release();
    const prepare = ({ labs }: SimulatedBackend) => {
      for (const name of names) labs.set(name, new SimulatedCluster({ name, nodes: 1 } as LabRequest, 'majority', {}));
    };
    const { backend } = await tested({ only: ['file'], prepare });
    running.release();
    expect([...backend.labs.keys()]).toEqual(others);
  });
});

describe('an action while a follower is stalled', () => {
  const yaml = 'actions: { switch: { title: Switch, on: node, steps: [{ title: Run, run: run }] } }';
  const only = ['data/do-switch'];

  test('passes if it keeps the writes, and fails if it does not', async () => {
    const { report, backend } = await tested({ kind: 'primary', yaml, only });
    expect(checks(report, 'passed')).toEqual([
      expect.stringMatching(/on node-2 while node-2 is stalled .* done; all writes are kept$/),
    ]);
    expect(backend.log.slice(1, 4)).toEqual(['links.set', 'lab.action', 'links.heal']);
    const erased = await tested({ kind: 'primary', yaml, only, flaws: { actionsErase: true } });
    expect(checks(erased.report)).toEqual([expect.stringMatching(/it has lost \d+ of \d+ acknowledged writes$/)]);
  });

  test('runs again in a healthy lab if it is refused', async () => {
    const prepare = (backend: SimulatedBackend) => {
      backend.onChange = (line) => {
        if (line === 'lab.action' && backend.log.at(-1) === 'links.set')
          throw new LabError('input/invalid', 'Data would be lost.');
      };
    };
    const { report } = await tested({ kind: 'primary', yaml, only, prepare });
    expect(checks(report, 'passed').map((line) => line.split(' | ')[3])).toEqual([
      'refused; all writes are kept',
      'done; all writes are kept',
    ]);
  });

  test.each([
    ['data/do-switch', 'links.set'],
    ['members/remove-leader', 'member.add'],
  ])('%s does not pass without an acknowledged write', async (id, after) => {
    const prepare = (backend: SimulatedBackend) => {
      // Enough for the check after a node was added.
      let left = after === 'member.add' ? 1 : 0;
      backend.overrides.set('write', () => (backend.log.includes(after) && left-- <= 0 ? { exitCode: 1 } : null));
    };
    const { report } = await tested({ kind: 'primary', yaml, only: [id], prepare });
    expect(report.cases[0]?.checks.at(-1)).toMatchObject({
      result: 'failed',
      details: expect.arrayContaining([expect.stringContaining('No write is acknowledged')]) as unknown,
    });
  });
});
