import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { getTally } from '../../shared/verdict/quorum.ts';
import { computeVerdict } from '../../shared/verdict/verdict.ts';
import { docker } from '../e2e/docker.ts';
import { expectWrites } from '../engine/expect-safe.ts';
import { buildCli, quorate } from '../engine/quorate.ts';
import { listRunningContainers, RowWriter } from '../engine/row-writer.ts';
import { until } from '../engine/until.ts';
import { createFolder } from '../fakes/layers.ts';
import { sampleSeed } from '../runner/sample.ts';
import { runAndInterrupt } from './interrupt.ts';
import { nodesByRecipe, scenariosByVerb, type Scenario, type ScenarioLab } from './interrupted-verbs.ts';
import { KillLab, runQuorateOrThrow } from './kill-lab.ts';

const seed = sampleSeed ?? String(randomInt(1e6));
const say = (line: string) => process.stdout.write(`${line}\n`);

/** How long clients go on writing between the interruption and `finish`. */
const unattendedMs = 3000;

beforeAll(async () => {
  say(`TEST_SEED=${seed}`);
  await buildCli();
}, 300_000);

describe.each(Object.entries(nodesByRecipe))('%s keeps every acknowledged write', (recipe, nodes) => {
  const lab = new KillLab(recipe, `verbs-${recipe}-${process.pid}`);
  /** The arguments of the lab that exists, or null if the next scenario needs a new one. */
  let deployed: string | null = null;

  beforeAll(() => lab.open());
  afterAll(async () => {
    await lab.atRest();
    await lab.destroyed();
    await lab.close();
  });

  /** Returns the leader of the database that the client writes to, and whether all is well. */
  async function inspect() {
    const view = await lab.inspect();
    const database = view.databases.find(({ id }) => id === lab.recipe.canary?.database);
    const isHealthy = view.state === 'complete' && computeVerdict(view, Date.now()).mark !== 'danger';
    const leader = database !== undefined && isHealthy ? getTally(database).leader : null;
    const hasDeployedNodes = view.nodes.length === nodes && view.nodes.every(({ layer }) => layer === undefined);
    return { leader, isAsDeployed: leader !== null && view.warnings.length === 0 && hasDeployedNodes };
  }

  async function prepareLab({ deployWith = [] }: Scenario): Promise<ScenarioLab> {
    const { name } = lab;
    const deploy = [...lab.deploy(nodes), ...deployWith];
    if (deployed !== deploy.join()) {
      await lab.destroyed();
      await runQuorateOrThrow(...deploy);
    }
    deployed = null;
    for (const snapshot of await lab.engine.snapshots.list(name)) await lab.engine.snapshots.remove(snapshot);
    const leader = await until(async () => (await inspect()).leader, undefined, 60_000);
    const follower = leader === 'node-2' ? 'node-1' : 'node-2';
    return { name, recipe, nodes, leader, follower, deploy, folder: createFolder({}) };
  }

  /** A healthy lab must have the rows on its leader. In any other, no row may have lost its last copy. */
  async function readRows(writer: RowWriter): Promise<ReadonlySet<string> | null> {
    const { leader } = await inspect();
    const containers = leader === null ? await listRunningContainers(lab.name) : [`${lab.name}-${leader}`];
    const replicas = (await Promise.all(containers.map((id) => writer.read(id)))).filter((rows) => rows !== null);
    return replicas.length === 0 ? null : new Set(replicas.flat());
  }

  async function play(scenario: Scenario, title: string): Promise<void> {
    const { replaces } = scenario;
    const context = await prepareLab(scenario);
    const writer = new RowWriter(lab.name, recipe);
    onTestFinished(() => writer.stop());
    await writer.write(2);
    const savedCount = replaces === 'lab' ? 0 : writer.acknowledged.length;
    for (const command of scenario.before?.(context) ?? []) await runQuorateOrThrow(...command);
    // If this row outlasts a verb that replaces data, the verb has not taken effect, and may have erased nothing.
    if (replaces !== undefined) await writer.write(1);
    const witness = writer.acknowledged.at(-1) ?? '';
    if (replaces === 'lab') writer.onlyContainers = await listRunningContainers(lab.name);

    writer.start();
    const run = await runAndInterrupt(lab, scenario.run(context), { seed: `${seed} ${title}`, steps: scenario.steps });
    say(`${title}: ${run.interruption}, exit code ${run.exitCode}`);
    const wasRefused = run.exitCode === 2 && !run.stderr.includes('✓');
    expect(wasRefused, `The scenario tests nothing:\n${run.stderr}`).toBe(false);
    // The engine and a load's script complete what they have begun.
    await lab.atRest();
    for (const id of await listRunningContainers(lab.name)) await docker('exec', id, 'flock', '/var/tmp', 'true');
    await writer.stop();
    const replacedCount = replaces === 'lab' ? Infinity : writer.acknowledged.length;
    writer.start();
    await sleep(unattendedMs);
    // These are refused if the interruption came before the fault.
    for (const command of scenario.after?.(context) ?? []) await quorate(...command);
    const finishArgs = ['finish', lab.name, '--yes'];
    const firstFinish = await runAndInterrupt(lab, finishArgs, { seed: `${seed} ${title} finish`, steps: undefined });
    await lab.atRest();
    let finish = firstFinish.exitCode === 0 ? firstFinish : await quorate(...finishArgs);
    // Clients may have written to a new lab that cannot be finished, so `finish` only says how to roll back.
    const [, oldLab] = /`quorate snapshot restore \S+ (\S+)` brings the old lab back/.exec(finish.stderr) ?? [];
    if (scenario.mustFail === true && oldLab !== undefined)
      finish = await quorate('snapshot', 'restore', lab.name, oldLab, '--yes');
    await writer.stop();
    if (replaces === 'lab' && finish.exitCode === 0) {
      // A new lab has nothing to read before its first write.
      writer.onlyContainers = null;
      await writer.write(1);
    }
    const { acknowledged } = writer;
    say(`  finish: ${firstFinish.interruption}, then exit code ${finish.exitCode}; ${acknowledged.length} writes`);

    const story = `TEST_SEED=${seed}, ${run.interruption}\n${run.stderr}\n${firstFinish.stderr}\n${finish.stderr}`;
    const rows = await until(
      () => readRows(writer),
      () => `no server responds. ${story}`,
      90_000,
    );
    const hasTakenEffect = replaces !== undefined && scenario.mustFail !== true && !rows.has(witness);
    const due = acknowledged.filter((_, index) => !hasTakenEffect || index < savedCount || index >= replacedCount);
    expectWrites(
      due.filter((row) => !rows.has(row)),
      story,
    ).toEqual([]);
    expect(finish.exitCode, story).toBe(0);
    if (hasTakenEffect) expect((await lab.inspect()).state, story).toBe('complete');
    // A warning can outlast its cause for a moment, and a new lab takes much longer.
    const isReusable = await until(async () => (await inspect()).isAsDeployed || null, undefined, 8000).catch(
      () => false,
    );
    if (isReusable) deployed = context.deploy.join();
  }

  for (const [verb, scenarios] of Object.entries(scenariosByVerb))
    for (const scenario of typeof scenarios === 'string' ? [] : scenarios) {
      if (scenario.recipes?.includes(recipe) === false) continue;
      const title = [verb, scenario.title].filter(Boolean).join(' ');
      test(`in ${title}`, { timeout: 900_000, tags: ['independent'] }, () => play(scenario, `${recipe} ${title}`));
    }
});
