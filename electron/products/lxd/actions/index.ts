import { requiringDatabase, type RecipeAction } from '../../../core/recipes/recipe.ts';
import type { LxdDialect } from '../dialect.ts';
import { restoreAddressAction } from './address.ts';
import { certificateActions } from './certificates.ts';
import { buildDaemonActions } from './daemon.ts';
import { networkActions, poolActions } from './resources.ts';
import { evacuateActions } from './evacuate.ts';
import { instanceActions } from './instances.ts';
import { leaderActions } from './leader.ts';
import { leftoverActions } from './leftover.ts';
import { recoverLxdQuorumAction } from './recover.ts';
import { roleActions } from './roles.ts';
import { clusterSettingActions } from './settings.ts';
import { volumeActions } from './volumes.ts';

/**
 * Returns all actions of an LXD or Incus lab, which cover the tasks in LXD's documentation on clustering. Menus use
 * this order, so the actions of a group must be adjacent.
 */
export const lxdActions = (dialect: LxdDialect): readonly RecipeAction[] => [
  ...requiringDatabase('dqlite', [
    ...clusterSettingActions(dialect),
    ...roleActions(dialect),
    ...evacuateActions(dialect),
    ...leaderActions(dialect),
  ]),
  ...buildDaemonActions(dialect),
  recoverLxdQuorumAction(dialect),
  ...certificateActions(dialect),
  restoreAddressAction(dialect),
  ...requiringDatabase('dqlite', leftoverActions(dialect)),
  ...requiringDatabase('dqlite', [
    ...poolActions(dialect),
    ...volumeActions(dialect),
    ...networkActions(dialect),
    ...instanceActions(dialect),
  ]),
];
