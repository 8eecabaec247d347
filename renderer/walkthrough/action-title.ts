import { assertNever } from '../../shared/errors.ts';
import { formatDiskFaultTitle } from '../../shared/model/disk.ts';
import { actionTitle as recipeActionTitle } from '../../shared/text/action-title.ts';
import { describeCaptureScope } from '../../shared/text/capture-text.ts';
import { describePartitionRequest, formatNodeOrRole } from '../../shared/text/link-text.ts';
import { nodeVerbs } from '../../shared/text/node-verbs.ts';
import type { LabAction } from '../../shared/walkthrough/walkthrough.ts';
import { words } from '../lib/words.ts';

const text = words.walkthrough.action;

/** Looks up the display titles of a recipe's action and of a recipe. */
export interface ActionTitleLookup {
  action(id: string): string | undefined;
  recipe(kind: string): string | undefined;
}

/** Describes what a `quorate` command in a walkthrough does, e.g. `Kill node-1`. */
export function describeWalkthroughAction(action: LabAction, names: ActionTitleLookup): string {
  switch (action.verb) {
    case 'node':
      return `${nodeVerbs[action.action]} ${action.node === null ? text.allNodes : formatNodeOrRole(action.node)}`;
    case 'disk':
      return formatDiskFaultTitle(action.fault, action.node === null ? text.allNodes : formatNodeOrRole(action.node));
    case 'add-member':
      return text.add;
    case 'remove-member':
      return text.remove(formatNodeOrRole(action.node), action.force);
    case 'replace-member':
      return text.replace(formatNodeOrRole(action.node), action.force);
    case 'do': {
      const settings = Object.entries(action.settings).map(([key, value]) => `${key}=${value}`);
      return text.do(
        recipeActionTitle(
          { title: names.action(action.id) ?? action.id },
          action.node && formatNodeOrRole(action.node),
        ),
        settings,
      );
    }
    case 'capture':
      return text.capture(describeCaptureScope(action.request));
    case 'drill':
      return text.drill(action.asked);
    case 'link':
      return text.link(action.links);
    case 'partition':
      return describePartitionRequest(action.partition);
    case 'heal':
      return text.heal;
    case 'experiment':
      return text.experiment(action.source);
    case 'deploy':
      return text.deploy(names.recipe(action.needs.recipe) ?? action.needs.recipe, action.needs.nodes);
    default:
      return assertNever(action);
  }
}
