import { needing, type RecipeFlow } from '../../../recipes/recipe.ts';
import type { Dialect } from '../dialect.ts';
import { daemonFlows } from './daemon.ts';
import { networkFlows, poolFlows } from './resources.ts';
import { evacuateFlows } from './evacuate.ts';
import { instanceFlows } from './instances.ts';
import { leaderFlows } from './leader.ts';
import { leftoverFlows } from './leftover.ts';
import { recoverFlow } from './recover.ts';
import { roleFlows } from './roles.ts';
import { settingFlows } from './settings.ts';
import { upgradeFlow } from './upgrade.ts';
import { volumeFlows } from './volumes.ts';

/** The tasks in LXD's documentation on clustering. Menus use this order, so each group must be in one place. */
export const lxdFlows = (dialect: Dialect): readonly RecipeFlow[] => [
  ...needing('dqlite', [
    ...settingFlows(dialect),
    ...roleFlows(dialect),
    ...evacuateFlows(dialect),
    ...leaderFlows(dialect),
  ]),
  ...daemonFlows(dialect),
  recoverFlow(dialect),
  ...needing('dqlite', leftoverFlows(dialect)),
  upgradeFlow(dialect),
  ...needing('dqlite', [
    ...poolFlows(dialect),
    ...volumeFlows(dialect),
    ...networkFlows(dialect),
    ...instanceFlows(dialect),
  ]),
];
