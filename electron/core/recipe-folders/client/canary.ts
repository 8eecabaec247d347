import { getTally } from '../../../../shared/verdict/quorum.ts';
import { nodeCommand } from '../../recipes/commands.ts';
import type { CanarySpec, DrillRequest } from '../../recipes/recipe.ts';
import type { NodeCommand } from '../../steps/step.ts';
import { getMainDatabase, type FileAction, type FileDatabase, type RecipeFile } from '../format/recipe-file.ts';
import { planDeclaredSteps } from '../plans/actions.ts';
import { createCanaryDigester } from '../plans/replica-comparer.ts';
import { getWriteHold } from '../plans/hold-writes.ts';
import { listFollowersNewestFirst, findMainDatabaseView } from '../plans/members.ts';
import { scriptCommand } from '../run-script.ts';
import { createScriptClient } from './script-client.ts';

/**
 * Builds, from a recipe folder's `canary` scripts, the test client and fault commands that drills, proofs and
 * experiments need. Returns null if the recipe has no canary.
 */
export function buildCanaryClientSpec(file: RecipeFile): CanarySpec | null {
  const { canary } = file;
  if (canary === null) return null;
  const database = getMainDatabase(file);
  const promoteAction = file.actions.find(({ id }) => id === database.promote);
  return {
    database: database.id,
    createClient: (clientContext) => createScriptClient(canary, clientContext),
    buildKillServerCommand: (node) => killCommand(database, node),
    ...(promoteAction === undefined ? {} : buildManualFailover(file, promoteAction)),
  };
}

/**
 * Builds the command that kills the database server: the recipe's `kill` script, or else SIGKILL to the server's
 * service.
 */
function killCommand({ kill: killScript, user, service }: FileDatabase, node: string): NodeCommand {
  if (killScript === null) return nodeCommand(node, 'systemctl', 'kill', '--signal=KILL', service ?? '');
  return scriptCommand(node, killScript, user);
}

/**
 * Builds the failover of a database that has no failover manager, from the recipe's own actions: one promotes a
 * standby, and another, if there is one, makes the old primary rejoin as a standby. A drill's `target` is the node that
 * its fault breaks.
 */
function buildManualFailover(
  file: RecipeFile,
  promoteAction: FileAction,
): Pick<CanarySpec, 'chooseCandidate' | 'buildPromoteCommands' | 'buildRejoinCommands' | 'manualFailover'> {
  const rejoinAction = file.actions.find(({ repairs }) => repairs === 'old primary');
  // Returns the commands that block and unblock writes on a node. Undefined if the recipe has no such scripts.
  const getWriteBlockCommands = getWriteHold(file);
  // Plans an action on `node` with its default settings, and returns all its commands in order.
  const listActionCommands = (action: FileAction, drill: DrillRequest, node: string, leader: string) => {
    const settings = {
      force: false,
      ...Object.fromEntries(action.settings.map(({ key, default: value }) => [key, value])),
    };
    return planDeclaredSteps(file, action, { ...drill, node, settings }, { leader }).flatMap(({ chains }) =>
      chains.flat(),
    );
  };
  const drillFailover: Pick<CanarySpec, 'chooseCandidate' | 'buildPromoteCommands' | 'buildRejoinCommands'> = {
    chooseCandidate: (drill) => findPromotionCandidate(file, drill),
    buildPromoteCommands: (drill) => {
      const candidate = findPromotionCandidate(file, drill);
      // The view predates the fault, so the action may plan commands on the broken node. Drop those.
      return candidate === null
        ? []
        : listActionCommands(promoteAction, drill, candidate, drill.target).filter(({ node }) => node !== drill.target);
    },
    buildRejoinCommands: (drill, promoteCommands) => {
      const candidate = findPromotionCandidate(file, drill);
      const wasPromoted = promoteCommands.length > 0;
      if (rejoinAction === undefined || candidate === null || !wasPromoted) return [];
      const rejoinCommands = listActionCommands(rejoinAction, drill, drill.target, candidate);
      const unblockWrites = getWriteBlockCommands?.(drill.target).unblock ?? [];
      return [...rejoinCommands, ...unblockWrites];
    },
  };
  if (rejoinAction === undefined) return drillFailover;
  // The digest is a checksum of a replica, without the canary's writes.
  const digest = createCanaryDigester(file);
  return {
    ...drillFailover,
    manualFailover: {
      promoteActionId: promoteAction.id,
      chooseFollowAction: (node) => ({ action: rejoinAction.id, node }),
      replicaOverwritingActionIds: [],
      ...(digest === undefined ? {} : { digester: digest }),
      ...(getWriteBlockCommands === undefined ? {} : { buildWriteBlockCommands: getWriteBlockCommands }),
    },
  };
}

/**
 * Returns the standby with the newest data, as the candidate for promotion. Returns null if the broken node is not the
 * primary, or if the fault only kills the server's process, which then restarts by itself.
 */
function findPromotionCandidate(file: RecipeFile, { view, target, fault }: DrillRequest): string | null {
  const database = findMainDatabaseView(file, view);
  if (database === undefined || fault === 'process' || getTally(database).leader !== target) return null;
  return listFollowersNewestFirst(database)[0] ?? null;
}
