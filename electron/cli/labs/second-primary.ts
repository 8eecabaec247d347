import { toWireError } from '../../../shared/errors.ts';
import type { NodeAction } from '../../../shared/model/node-action.ts';
import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import { quoted } from '../../../shared/verdict/remedy.ts';
import { isWayBack, secondPrimary } from '../../../shared/verdict/second-primary.ts';
import { isCut, labelledRequest } from '../../labs/lab-view.ts';
import { knownRecipeOf } from '../../recipes/catalogue.ts';
import { note, type Cli } from '../cli.ts';

/** Says so before an action makes a second primary. It asks and refuses nothing, because scripts cause splits on purpose. */
export async function warnOfSecondPrimary(
  cli: Cli,
  action: NodeAction,
  lab: string,
  nodes: readonly string[],
): Promise<void> {
  if (!isWayBack(action)) return;
  const found = await cli.engine.list(lab);
  const isAway = found.nodes.some((one) => nodes.includes(one.node) && (one.state !== 'running' || isCut(one)));
  if (!isAway && action !== 'restart') return;
  const info = knownRecipeOf(cli.recipes, labelledRequest(lab, found), found)?.info;
  // Looking at a lab takes longer than starting a node.
  if (info === undefined || !isPromotedByHand(info)) return;
  try {
    const view = await cli.client.call('lab.inspect', { lab, usage: false, warnings: false }, cli.signal);
    const second = secondPrimary(view, action, nodes, info.actions);
    if (second === null) return;
    note(cli, `warning: ${second.caution}`);
    const repair = info.actions.find(({ repairs }) => repairs === 'old primary')?.id;
    const [node, another] = second.nodes;
    if (repair !== undefined && node !== undefined && another === undefined)
      note(cli, `To end the split: ${quoted(lab, { do: 'action', action: repair, node })}`);
  } catch (thrown) {
    const { code, message } = toWireError(thrown);
    if (code === 'cancelled') throw thrown;
    note(cli, `warning: It is unknown whether this makes a second primary: ${message}`);
  }
}

const isPromotedByHand = ({ actions }: RecipeInfo) => actions.some(({ promotes }) => promotes !== undefined);
