import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { recipes } from '../../electron/products/index.ts';
import { recipeOf } from '../../electron/recipes/catalogue.ts';
import { worstOf } from '../../shared/model/proof.ts';
import { trialCells } from '../../shared/text/proof-words.ts';
import { openLab, type OpenLab } from '../engine/recipe-suite-lab.ts';
import { broughtBack } from '../engine/tunnels.ts';
import type { ChangeList } from './hunt/change.ts';
import { drawChanges, namedChanges, titleOf } from './hunt/draw.ts';
import { HuntedLab, roles, usualOptions, type HuntOptions, type HuntTrial } from './hunt/try-changes.ts';

/**
 * Changes labs at random, and proves each. It uses one lab, which it restores and changes again after each kill.
 * - `HUNT`: names of lists, with commas. `HUNT_COUNT`: cases for each list. The same `HUNT_SEED` and list give the same cases.
 * - `HUNT_CHANGE`: these cases instead, as parts of titles, with ` + ` in a pair and `|` between cases.
 * - `HUNT_KILL`: which nodes, by their role before the change: `leader`, `first`, `second`, `entry` (a load balancer).
 * - `HUNT_CAREFUL=no` only kills nodes that the headline says can be lost. That is faster, but finds no headline that is too careful.
 * - `HUNT_NOTICE`: seconds for which the headline must be the same after a change. `HUNT_LIMIT`: as `--limit` of a proof.
 */
const {
  HUNT: only = '',
  HUNT_SEED: seed = new Date().toISOString().slice(0, 10),
  HUNT_COUNT: count = '2',
  HUNT_CHANGE: named,
  HUNT_KILL: kill = roles.join(),
  HUNT_CAREFUL: careful = 'yes',
  HUNT_NOTICE: notice = usualOptions.notice / 1000,
  HUNT_LIMIT: limit = usualOptions.limit,
} = process.env;

const options: HuntOptions = {
  kill: kill.split(',').map((word) => roles.find((role) => role === word) ?? expect.fail(`HUNT_KILL: no role ${word}`)),
  careful: careful !== 'no',
  notice: Number(notice) * 1000,
  limit: Number(limit),
};

const files = readdirSync(join(import.meta.dirname, 'hunt')).filter((file) => /^changes-[\w-]+\.ts$/.test(file));
const modules = await Promise.all(
  files.map((file) => import(join(import.meta.dirname, 'hunt', file)) as Promise<{ lists: readonly ChangeList[] }>),
);
const hunts = modules
  .flatMap(({ lists }) => lists)
  .filter(({ name }) => only === '' || only.split(',').includes(name))
  .map((list) => ({
    ...list,
    cases:
      named === undefined ? drawChanges(list.changes, seed).slice(0, Number(count)) : namedChanges(list.changes, named),
  }))
  .filter(({ cases }) => cases.length > 0);
if (hunts.length === 0) throw new Error('No list has a change that HUNT and HUNT_CHANGE name.');

function lineOf(trial: HuntTrial): string {
  const { predicted, happened, seconds, judgement } = trialCells(trial);
  const { role, node, headline, warnings, why } = trial;
  return `${judgement}: ${role} ${node}, "${headline}" [${warnings.join()}], predicted: ${predicted}, happened: ${happened}, ${seconds}${why === null ? '' : ` (${why})`}`;
}

describe.each(hunts)('the headline of $name promises no more than the lab does', (hunt) => {
  const name = `hunt-${hunt.recipe}-${process.pid}`;
  const tally = { labs: 0, trials: 0, impossible: 0, 'too-much': 0, 'too-careful': 0, right: 0 };
  let open: OpenLab;
  let lab: HuntedLab;
  let release = () => {};

  beforeAll(async () => {
    open = await openLab(name, recipeOf(recipes, { recipe: hunt.recipe }).image);
    await open.done(open.runs.deploy({ recipe: hunt.recipe, name, settings: hunt.settings }));
    await open.done(open.runs.takeSnapshot(name, 'healthy'));
    // As in the app, the lab is watched while it is changed.
    release = open.labs.hold(name);
    lab = new HuntedLab(open, hunt.database, options);
  }, 600_000);
  afterAll(async () => {
    console.info(
      `${hunt.name}, seed ${seed}: tried ${tally.labs} labs in ${tally.trials} trials. Found ${tally['too-much']} that promised too much, and ${tally['too-careful']} that were too careful. ${tally.impossible} pairs were not possible.`,
    );
    release();
    await open.done(open.runs.destroy(name));
    await open.close();
  }, 120_000);

  test.for(hunt.cases.map((changes) => [titleOf(changes), changes] as const))(
    '%s',
    { timeout: 1_800_000 },
    async ([title, changes], { skip }) => {
      const trials = await lab.prove(changes, (trial) => console.info(`${title}: ${lineOf(trial)}`));
      // The lab is left broken on purpose, so its workloads need not reach each other.
      broughtBack.delete(name);
      if (trials === null) tally.impossible++;
      skip(trials === null, 'the second change is not possible after the first');
      const made = trials ?? [];
      tally.labs++;
      tally.trials += made.length;
      tally[worstOf(made) ?? 'right']++;
      expect(made.filter((trial) => trial.judgement === 'too-much').map(lineOf)).toEqual([]);
    },
  );
});
