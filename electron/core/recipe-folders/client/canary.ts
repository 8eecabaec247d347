import { getTally } from '../../../../shared/verdict/quorum.ts';
import { nodeCommand } from '../../recipes/commands.ts';
import type { CanarySpec, DrillRequest, ManualFailover } from '../../recipes/recipe.ts';
import type { NodeCommand } from '../../steps/step.ts';
import { getMainDatabase, type FileAction, type FileDatabase, type RecipeFile } from '../format/recipe-file.ts';
import { planDeclaredSteps } from '../plans/actions.ts';
import { createCanaryDigester } from '../plans/replica-comparer.ts';
import { awaitDemotionCommand, getWriteHold } from '../plans/hold-writes.ts';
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
    ...(promoteAction === undefined ? {} : buildTrialFailovers(file, promoteAction)),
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
 * Builds the failover of a database that has no failover manager, from two of the recipe's own actions: one promotes a
 * standby, and the other, which is optional, makes the old primary rejoin as a standby. Trials use them in two forms:
 * - A drill runs the actions' commands itself, as an administrator would type them.
 * - An experiment starts the actions by their ids, which it finds in `manualFailover`. It needs both actions.
 */
function buildTrialFailovers(
  file: RecipeFile,
  promoteAction: FileAction,
): DrillFailover & Pick<CanarySpec, 'manualFailover'> {
  const rejoinAction = file.actions.find(({ repairs }) => repairs === 'old primary');
  const drillFailover = buildDrillFailover(file, promoteAction, rejoinAction);
  if (rejoinAction === undefined) return drillFailover;
  return { ...drillFailover, manualFailover: buildExperimentFailover(file, promoteAction, rejoinAction) };
}

type DrillFailover = Pick<CanarySpec, 'chooseCandidate' | 'buildPromoteCommands' | 'buildRejoinCommands'>;

/** Builds the commands for a drill whose fault breaks the primary. `drill.target` is the broken node. */
function buildDrillFailover(
  file: RecipeFile,
  promoteAction: FileAction,
  rejoinAction: FileAction | undefined,
): DrillFailover {
  // A recipe can have scripts that block writes on an old primary. After the rejoin, that block is lifted.
  const getWriteBlockCommands = getWriteHold(file);
  return {
    chooseCandidate: (drill) => findPromotionCandidate(file, drill),
    buildPromoteCommands: (drill) => {
      const candidate = findPromotionCandidate(file, drill);
      if (candidate === null) return [];
      const commands = listActionCommands(file, promoteAction, drill, { node: candidate, leader: drill.target });
      // The drill's view predates the fault, so the action may plan commands on the broken node. Drop those.
      return commands.filter(({ node }) => node !== drill.target);
    },
    buildRejoinCommands: (drill, promoteCommands) => {
      const candidate = findPromotionCandidate(file, drill);
      const wasPromoted = promoteCommands.length > 0;
      if (rejoinAction === undefined || candidate === null || !wasPromoted) return [];
      const rejoinCommands = listActionCommands(file, rejoinAction, drill, { node: drill.target, leader: candidate });
      if (getWriteBlockCommands === undefined) return rejoinCommands;
      return [
        ...rejoinCommands,
        awaitDemotionCommand(file, drill.target),
        ...getWriteBlockCommands(drill.target).unblock,
      ];
    },
  };
}

/**
 * Plans an action with its default settings, and returns all its commands in order. The action applies to `node`, and
 * its steps take `leader` to be the primary.
 */
function listActionCommands(
  file: RecipeFile,
  action: FileAction,
  drill: DrillRequest,
  { node, leader }: { readonly node: string; readonly leader: string },
): readonly NodeCommand[] {
  const settings = {
    force: false,
    ...Object.fromEntries(action.settings.map(({ key, default: value }) => [key, value])),
  };
  return planDeclaredSteps(file, action, { ...drill, node, settings }, { leader }).flatMap(({ chains }) =>
    chains.flat(),
  );
}

/**
 * Tells an experiment which actions promote a standby and make a node follow the primary. If the recipe has the scripts
 * for it, the experiment can also compare replicas by their digests, and block writes on an old primary.
 */
function buildExperimentFailover(
  file: RecipeFile,
  promoteAction: FileAction,
  rejoinAction: FileAction,
): ManualFailover {
  const buildWriteBlockCommands = getWriteHold(file);
  const digester = createCanaryDigester(file);
  return {
    promoteActionId: promoteAction.id,
    chooseFollowAction: (node) => ({ action: rejoinAction.id, node }),
    replicaOverwritingActionIds: [],
    ...(digester === undefined ? {} : { digester }),
    ...(buildWriteBlockCommands === undefined ? {} : { buildWriteBlockCommands }),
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
