import { assertNever } from '../../shared/errors.ts';
import { formatDiskFaultTitle } from '../../shared/model/disk.ts';
import { formatActionTitleWithNode as recipeActionTitle } from '../../shared/text/action-title.ts';
import { describeCaptureScope } from '../../shared/text/capture-text.ts';
import { describePartitionRequest, formatNodeOrRole } from '../../shared/text/link-text.ts';
import { nodeVerbs } from '../../shared/text/node-verbs.ts';
import type { LabAction } from '../../shared/walkthrough/walkthrough.ts';
import { words } from '../lib/words.ts';
import { formingWords } from '../lab/forming/words.ts';

const actionWords = words.walkthrough.action;

/** Looks up the display titles of a recipe's action and of a recipe. */
export interface ActionTitleLookup {
  findActionTitle(id: string): string | undefined;
  findRecipeTitle(kind: string): string | undefined;
}

/** Describes what a `quorate` command in a walkthrough does, e.g. `Kill node-1`. */
export function describeWalkthroughAction(action: LabAction, titles: ActionTitleLookup): string {
  switch (action.verb) {
    case 'node':
      return `${nodeVerbs[action.action]} ${action.node === null ? actionWords.allNodes : formatNodeOrRole(action.node)}`;
    case 'disk':
      return formatDiskFaultTitle(
        action.fault,
        action.node === null ? actionWords.allNodes : formatNodeOrRole(action.node),
      );
    case 'form':
      return formingWords.runAll;
    case 'add-member':
      return action.zone === undefined ? actionWords.addMember : words.zones.addTitle(action.zone);
    case 'remove-member':
      return actionWords.removeMember(formatNodeOrRole(action.node), action.force);
    case 'replace-member':
      return actionWords.replaceMember(formatNodeOrRole(action.node), action.force);
    case 'do': {
      const settings = Object.entries(action.settings).map(([key, value]) => `${key}=${value}`);
      const title = titles.findActionTitle(action.id) ?? action.id;
      const target = action.node ? formatNodeOrRole(action.node) : action.node;
      return actionWords.recipeAction(recipeActionTitle({ title }, target), settings);
    }
    case 'capture':
      return actionWords.capture(describeCaptureScope(action.request));
    case 'drill':
      return actionWords.drill(action.asked);
    case 'link':
      return actionWords.link(action.links);
    case 'partition':
      return describePartitionRequest(action.partition);
    case 'heal':
      return actionWords.heal;
    case 'experiment':
      return actionWords.experiment(action.source);
    case 'deploy': {
      const { recipe, nodes: nodeCount } = action.needs;
      return actionWords.deploy(titles.findRecipeTitle(recipe) ?? recipe, nodeCount);
    }
    default:
      return assertNever(action);
  }
}
