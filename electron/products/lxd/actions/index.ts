import { needing, type RecipeAction } from '../../../core/recipes/recipe.ts';
import type { Dialect } from '../dialect.ts';
import { addressAction } from './address.ts';
import { certificateActions } from './certificates.ts';
import { daemonActions } from './daemon.ts';
import { networkActions, poolActions } from './resources.ts';
import { evacuateActions } from './evacuate.ts';
import { instanceActions } from './instances.ts';
import { leaderActions } from './leader.ts';
import { leftoverActions } from './leftover.ts';
import { recoverAction } from './recover.ts';
import { roleActions } from './roles.ts';
import { settingActions } from './settings.ts';
import { volumeActions } from './volumes.ts';

/**
 * Returns all actions of an LXD or Incus lab, which cover the tasks in LXD's documentation on clustering. Menus use
 * this order, so the actions of a group must be adjacent.
 */
export const lxdActions = (dialect: Dialect): readonly RecipeAction[] => [
  ...needing('dqlite', [
    ...settingActions(dialect),
    ...roleActions(dialect),
    ...evacuateActions(dialect),
    ...leaderActions(dialect),
  ]),
  ...daemonActions(dialect),
  recoverAction(dialect),
  ...certificateActions(dialect),
  addressAction(dialect),
  ...needing('dqlite', leftoverActions(dialect)),
  ...needing('dqlite', [
    ...poolActions(dialect),
    ...volumeActions(dialect),
    ...networkActions(dialect),
    ...instanceActions(dialect),
  ]),
];
