import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import type { LabView } from '../../shared/model/lab.ts';
import type { ResultEntry } from '../../shared/model/result.ts';
import { getTally } from '../../shared/verdict/quorum.ts';
import { listRepairs } from '../../shared/verdict/repairs.ts';
import { listSilentNodes } from '../../shared/verdict/unobserved.ts';
import { computeVerdict } from '../../shared/verdict/verdict.ts';
import { recipeNames } from '../engine/shipped-recipes.ts';
import { startBackend, type Backend } from '../e2e/backend.ts';
import { docker } from '../e2e/docker.ts';
import { listAllowArguments } from '../engine/allow-needs.ts';
import { buildCli, testStateEnvironment } from '../engine/quorate.ts';
import { RowWriter } from '../engine/row-writer.ts';
import { SlowEngine, slownessKinds } from '../engine/slow-engine.ts';
import { sampleSeed, shuffleBySeed } from '../runner/sample.ts';
import { expectQuorateSucceeds } from './place-suite.ts';

const seed = sampleSeed ?? String(randomInt(1e6));
/** A held connection outlasts the 15 s after which some observers discard a status. */
const durationsMs = { held: 18_000, delayed: 10_000, broken: 8000 };
const eventually = (check: () => void) => vi.waitFor(check, { timeout: 90_000, interval: 100 });

beforeAll(async () => {
  process.stdout.write(`TEST_SEED=${seed}\n`);
  await buildCli();
}, 300_000);

describe.each(recipeNames)('%s behind a slow engine', { timeout: 240_000 }, (recipe) => {
  const lab = `slow-${recipe}-${process.pid}`;
  const writer = new RowWriter(lab, recipe);
  let engine: SlowEngine;
  let backend: Backend;
  let healthy: LabView;
  let views: LabView[] = [];
  let results: readonly ResultEntry[] = [];

  async function watch(): Promise<void> {
    backend = await startBackend({ ...testStateEnvironment, DOCKER_HOST: engine.url });
    backend.client.subscribe('lab', { lab }, (view) => views.push(view));
    backend.client.subscribe('results', {}, (entries) => (results = entries));
  }
  const waitUntilHealthy = () =>
    eventually(() => expect(views.slice(-1).map((view) => computeVerdict(view, 0))).toMatchObject([{ healthy: true }]));
  const getId = (node: string) => healthy.nodes.find(({ name }) => name === node)?.id ?? '';
  const getLeader = () => healthy.databases.flatMap((database) => getTally(database).leader ?? []).at(-1) ?? 'node-1';

  function choose(topic: string, count: number): readonly string[] {
    const names = healthy.nodes.map(({ name }) => name);
    return shuffleBySeed(names, `${seed} ${recipe} ${topic}`).slice(0, count);
  }

  /** Lists what a view claims to be wrong, and did not in the healthy lab. */
  function listClaims(view: LabView): readonly string[] {
    const [verdict, usual] = [computeVerdict(view, view.at), computeVerdict(healthy, view.at)];
    const isAlarm = (mark: string) => mark === 'warn' || mark === 'danger';
    const isNew = ({ code }: { code: string }) => !healthy.warnings.some((one) => one.code === code);
    return [
      ...(isAlarm(verdict.mark) && verdict.text !== usual.text ? [`${verdict.text}: ${verdict.detail}`] : []),
      ...verdict.databaseCells.flatMap(({ severityColour, statusText, leaderText }, index) =>
        severityColour === 'none' || severityColour === usual.databaseCells[index]?.severityColour
          ? []
          : `${statusText}, ${leaderText}`,
      ),
      ...[...view.warnings, ...(view.unconfirmed ?? [])]
        .filter((warning) => warning.code !== 'computer/overloaded' && isNew(warning))
        .map((warning) => JSON.stringify(warning)),
      ...view.nodes.flatMap(({ name, outside, unfinished }) => ((outside ?? unfinished) ? `${name} is no member` : [])),
      ...view.databases.flatMap(({ id, leaderlessSince }) =>
        leaderlessSince === undefined ? [] : `${id} has no leader`,
      ),
      ...listRepairs(view, []).map((remedy) => JSON.stringify(remedy)),
      ...(view.state === 'incomplete' ? ['incomplete'] : []),
      ...(view.forming === undefined ? [] : ['forming']),
    ];
  }

  async function expectNoFailure(): Promise<void> {
    await waitUntilHealthy();
    expect([...new Set(views.flatMap(listClaims))]).toEqual([]);
    expect(results.filter((result) => result.kind === 'incident' && result.lab === lab)).toEqual([]);
  }

  beforeAll(async () => {
    await expectQuorateSucceeds('deploy', recipe, '--name', lab, '--nodes', '3', ...listAllowArguments(recipe));
    engine = await SlowEngine.start(seed);
    await watch();
    await waitUntilHealthy();
    healthy = views.at(-1) ?? expect.fail();
    // What Quorate heard last from a node then falls behind the others.
    writer.start();
  }, 600_000);
  afterAll(async () => {
    await writer.stop();
    await backend.close();
    engine.close();
    await expectQuorateSucceeds('destroy', lab, '--yes');
  }, 240_000);

  test.for(shuffleBySeed(slownessKinds, `${seed} ${recipe}`).map((kind, index) => [kind, index + 1] as const))(
    'shows no failure with %s connections to %i nodes',
    async ([kind, count]) => {
      views = views.slice(-1);
      const nodes = choose(kind, count);
      await engine.during(kind, nodes.map(getId), async () => {
        await sleep(durationsMs[kind]);
        if (kind === 'held')
          expect(listSilentNodes(views.at(-1) ?? healthy)).toEqual(expect.arrayContaining([...nodes]));
      });
      await sleep(3000);
      await expectNoFailure();
    },
  );

  test('shows no failure if the leader and another node are silent from the start', async () => {
    await backend.close();
    views = [];
    const nodes = [getLeader(), ...choose('start', 1)];
    await engine.during('held', nodes.map(getId), async () => {
      await watch();
      await eventually(() => expect(listSilentNodes(views.at(-1) ?? healthy)).toEqual(expect.arrayContaining(nodes)));
      await sleep(6000);
    });
    await expectNoFailure();
  });

  test('shows a killed leader while another node is silent', async () => {
    await writer.stop();
    const leader = getLeader();
    const [silentNode = ''] = choose('kill', 3).filter((node) => node !== leader);
    await engine.during('held', [getId(silentNode)], async () => {
      await eventually(() => expect(listSilentNodes(views.at(-1) ?? healthy)).toContain(silentNode));
      await docker('kill', getId(leader));
      await eventually(() => {
        const view = views.at(-1) ?? healthy;
        expect(view.warnings).toContainEqual(expect.objectContaining({ code: 'node/away', node: leader }));
        expect(computeVerdict(view, view.at).mark).toMatch(/warn|danger/);
      });
    });
  });
});
