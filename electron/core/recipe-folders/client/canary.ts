import { getTally } from '../../../../shared/verdict/quorum.ts';
import { on } from '../../recipes/commands.ts';
import type { CanarySpec, DrillRequest } from '../../recipes/recipe.ts';
import type { NodeCommand } from '../../steps/step.ts';
import { getMainDatabase, type FileAction, type FileDatabase, type RecipeFile } from '../format/recipe-file.ts';
import { planDeclaredSteps } from '../plans/actions.ts';
import { getCanaryDigest } from '../plans/replica-comparer.ts';
import { getWriteHold } from '../plans/hold-writes.ts';
import { listFollowersByIndex, findMainDatabaseView } from '../plans/members.ts';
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
  const promote = file.actions.find(({ id }) => id === database.promote);
  return {
    database: database.id,
    client: (from) => createScriptClient(canary, from),
    killServer: (node) => killCommand(database, node),
    ...(promote === undefined ? {} : buildManualFailover(file, promote)),
  };
}

function killCommand({ kill, user, service }: FileDatabase, node: string): NodeCommand {
  if (kill === null) return on(node, 'systemctl', 'kill', '--signal=KILL', service ?? '');
  return scriptCommand(node, kill, user);
}

/**
 * For a database with manual failover: lets drills and experiments promote a standby and rejoin the old primary through
 * the recipe's own actions.
 */
function buildManualFailover(
  file: RecipeFile,
  promote: FileAction,
): Pick<CanarySpec, 'chooseCandidate' | 'promote' | 'rejoin' | 'byHand'> {
  const demote = file.actions.find(({ repairs }) => repairs === 'old primary');
  // Builds the commands that block and unblock writes on a node. Undefined if the recipe has no such scripts.
  const holdWrites = getWriteHold(file);
  const listActionCommands = (action: FileAction, drill: DrillRequest, node: string, leader: string) => {
    const settings = {
      force: false,
      ...Object.fromEntries(action.settings.map(({ key, default: value }) => [key, value])),
    };
    return planDeclaredSteps(file, action, { ...drill, node, settings }, { leader }).flatMap(({ chains }) =>
      chains.flat(),
    );
  };
  const failover: Pick<CanarySpec, 'chooseCandidate' | 'promote' | 'rejoin'> = {
    chooseCandidate: (drill) => findPromotionCandidate(file, drill),
    promote: (drill) => {
      const candidate = findPromotionCandidate(file, drill);
      // The view predates the fault, so the action may plan commands on the broken node. Drop those.
      return candidate === null
        ? []
        : listActionCommands(promote, drill, candidate, drill.target).filter(({ node }) => node !== drill.target);
    },
    rejoin: (drill, promoteCommands) => {
      const candidate = findPromotionCandidate(file, drill);
      if (demote === undefined || candidate === null || promoteCommands.length === 0) return [];
      const demoteCommands = listActionCommands(demote, drill, drill.target, candidate);
      const unblockWrites = holdWrites?.(drill.target).release ?? [];
      return [...demoteCommands, ...unblockWrites];
    },
  };
  if (demote === undefined) return failover;
  const digest = getCanaryDigest(file);
  return {
    ...failover,
    // What is needed to repair a lab after a manual promotion.
    byHand: {
      promote: promote.id,
      follow: (node) => ({ action: demote.id, node }),
      replaceCopies: [],
      ...(digest === undefined ? {} : { digest }),
      ...(holdWrites === undefined ? {} : { holdWrites }),
    },
  };
}

/**
 * Returns the follower with the newest data, as the candidate for promotion. Returns null if the broken node is not the
 * primary, or if only its process is killed, which restarts by itself.
 */
function findPromotionCandidate(file: RecipeFile, { view, target, fault }: DrillRequest): string | null {
  const database = findMainDatabaseView(file, view);
  if (database === undefined || fault === 'process' || getTally(database).leader !== target) return null;
  return listFollowersByIndex(database)[0] ?? null;
}
