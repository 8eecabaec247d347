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

/** What drills, proofs and experiments need. Null if the recipe has no canary. */
export function canaryOf(file: RecipeFile): ClientSpec | null {
  const { canary } = file;
  if (canary === null) return null;
  const database = mainDatabase(file);
  const promote = file.actions.find(({ id }) => id === database.promote);
  return {
    database: database.id,
    client: (from) => scriptClient(canary, from),
    killServer: (node) => killCommand(database, node),
    ...(promote === undefined ? {} : byHand(file, promote)),
  };
}

function killCommand({ kill, user, service }: FileDatabase, node: string): NodeCommand {
  if (kill === null) return on(node, 'systemctl', 'kill', '--signal=KILL', service ?? '');
  return scriptOn(node, kill, user);
}

/** Where a person promotes, drills and experiments use the recipe's actions for it. */
function byHand(file: RecipeFile, promote: FileAction): Pick<ClientSpec, 'heir' | 'promote' | 'rejoin' | 'byHand'> {
  const follow = file.actions.find(({ repairs }) => repairs === 'old primary');
  const holdWrites = holdOf(file);
  const commandsOf = (action: FileAction, drill: DrillRequest, node: string, leader: string) => {
    const settings = {
      force: false,
      ...Object.fromEntries(action.settings.map(({ key, default: value }) => [key, value])),
    };
    return actionSteps(file, action, { ...drill, node, settings }, { leader }).flatMap(({ chains }) => chains.flat());
  };
  const drills: Pick<ClientSpec, 'heir' | 'promote' | 'rejoin'> = {
    heir: (drill) => heirOf(file, drill),
    promote: (drill) => {
      const heir = heirOf(file, drill);
      // The view is from before the fault.
      return heir === null
        ? []
        : commandsOf(promote, drill, heir, drill.target).filter(({ node }) => node !== drill.target);
    },
    rejoin: (drill, typed) => {
      const heir = heirOf(file, drill);
      return follow === undefined || heir === null || typed.length === 0
        ? []
        : [...commandsOf(follow, drill, drill.target, heir), ...(holdWrites?.(drill.target).release ?? [])];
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

/** The follower with the newest copy. Null if the broken node is not the primary, or comes back by itself. */
function heirOf(file: RecipeFile, { view, target, fault }: DrillRequest): string | null {
  const database = mainIn(file, view);
  if (database === undefined || fault === 'process' || tallyOf(database).leader !== target) return null;
  return heirsIn(database)[0] ?? null;
}
