import { tallyOf } from '../../../../shared/verdict/quorum.ts';
import { on } from '../../recipes/commands.ts';
import type { ClientSpec, DrillRequest } from '../../recipes/recipe.ts';
import type { NodeCommand } from '../../steps/step.ts';
import { mainDatabase, type FileAction, type FileDatabase, type RecipeFile } from '../format/recipe-file.ts';
import { actionSteps } from '../plans/actions.ts';
import { digestOf } from '../plans/copies.ts';
import { holdOf } from '../plans/hold-writes.ts';
import { heirsIn, mainIn } from '../plans/members.ts';
import { scriptOn } from '../run-script.ts';
import { scriptClient } from './script-client.ts';

/**
 * Builds, from a recipe folder's `canary` scripts, the test client and fault commands that drills, proofs and
 * experiments need. Returns null if the recipe has no canary.
 */
export function canaryOf(file: RecipeFile): ClientSpec | null {
  const { canary } = file;
  if (canary === null) return null;
  const database = mainDatabase(file);
  const promote = file.actions.find(({ id }) => id === database.promote);
  return {
    database: database.id,
    client: (from) => scriptClient(canary, from),
    killServer: (node) => killCommand(database, node),
    ...(promote === undefined ? {} : buildManualFailover(file, promote)),
  };
}

function killCommand({ kill, user, service }: FileDatabase, node: string): NodeCommand {
  if (kill === null) return on(node, 'systemctl', 'kill', '--signal=KILL', service ?? '');
  return scriptOn(node, kill, user);
}

/**
 * For a database with manual failover: lets drills and experiments promote a standby and rejoin the old primary through
 * the recipe's own actions.
 */
function buildManualFailover(
  file: RecipeFile,
  promote: FileAction,
): Pick<ClientSpec, 'heir' | 'promote' | 'rejoin' | 'byHand'> {
  const follow = file.actions.find(({ repairs }) => repairs === 'old primary');
  const holdWrites = holdOf(file);
  const listActionCommands = (action: FileAction, drill: DrillRequest, node: string, leader: string) => {
    const settings = {
      force: false,
      ...Object.fromEntries(action.settings.map(({ key, default: value }) => [key, value])),
    };
    return actionSteps(file, action, { ...drill, node, settings }, { leader }).flatMap(({ chains }) => chains.flat());
  };
  const drills: Pick<ClientSpec, 'heir' | 'promote' | 'rejoin'> = {
    heir: (drill) => findPromotionCandidate(file, drill),
    promote: (drill) => {
      const candidate = findPromotionCandidate(file, drill);
      // The view is from before the fault, so drop the commands that would run on the broken node.
      return candidate === null
        ? []
        : listActionCommands(promote, drill, candidate, drill.target).filter(({ node }) => node !== drill.target);
    },
    rejoin: (drill, promoteCommands) => {
      const candidate = findPromotionCandidate(file, drill);
      return follow === undefined || candidate === null || promoteCommands.length === 0
        ? []
        : [
            ...listActionCommands(follow, drill, drill.target, candidate),
            ...(holdWrites?.(drill.target).release ?? []),
          ];
    },
  };
  if (follow === undefined) return drills;
  const digest = digestOf(file);
  return {
    ...drills,
    byHand: {
      promote: promote.id,
      follow: (node) => ({ action: follow.id, node }),
      replaceCopies: [],
      ...(digest === undefined ? {} : { digest }),
      ...(holdWrites === undefined ? {} : { holdWrites }),
    },
  };
}

/**
 * Returns the follower with the newest data, as the candidate for promotion. Returns null if the broken node is not the
 * primary, or comes back by itself.
 */
function findPromotionCandidate(file: RecipeFile, { view, target, fault }: DrillRequest): string | null {
  const database = mainIn(file, view);
  if (database === undefined || fault === 'process' || tallyOf(database).leader !== target) return null;
  return heirsIn(database)[0] ?? null;
}
