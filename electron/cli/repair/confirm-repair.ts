import { LabError } from '../../../shared/errors.ts';
import { listWarningsWithEarlierSteps } from '../../../shared/incident/advised-repairs.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { ActionInfo } from '../../../shared/model/recipe.ts';
import { formatRemedyTitle, needsConfirmation } from '../../../shared/text/remedy-title.ts';
import { listNodesBeyondCut } from '../../../shared/verdict/beyond-cut.ts';
import { chooseCommandNode } from '../../../shared/verdict/command-node.ts';
import { describeDiscardedWrites } from '../../../shared/verdict/discarded-writes.ts';
import { forecastPromotion } from '../../../shared/verdict/promotion-forecast.ts';
import { isNodeRemoval } from '../../../shared/verdict/remedy.ts';
import { canPrompt, printNote, requireConsent, type CliContext } from '../cli.ts';
import { describeRepair, type NumberedRepair } from '../labs/headline.ts';
import { canDestroy } from './choose-repair.ts';

/** A repair that is about to run, with the lab's state and the actions of its recipe. */
interface ChosenRepair {
  readonly view: LabView;
  readonly actions: readonly ActionInfo[];
  readonly repair: NumberedRepair;
}

/**
 * Prints the repair that is about to run, with its warnings, and asks for confirmation if it has any, or if its
 * button in the app does.
 * @throws LabError 'cancelled' if the user says no; 'input/invalid' if the user cannot be asked, unless `--yes` may
 *   answer instead
 */
export async function confirmRepair(
  cli: CliContext,
  chosen: ChosenRepair,
  options: { readonly yes?: true },
): Promise<void> {
  const { view, actions, repair } = chosen;
  const warnings = await listWarnings(cli, chosen);
  const advice = listWarningsWithEarlierSteps(view, repair.remedy).map(({ message, fix }) => `${message} (${fix})`);
  const warningLines = [...advice, ...warnings].map((text) => `warning: ${text}`);
  for (const line of [...describeChosenRepair(chosen), ...warningLines]) printNote(cli, line);
  if (warnings.length === 0 && !needsConfirmation(repair.remedy, actions)) return;
  // Other verbs take a missing terminal for a yes, because their arguments say what they do. A number does not, and its
  // meaning changes with the lab. After a promotion, the same number can mean starting the old primary.
  const bringsBackNodeAtRisk = 'nodes' in repair.remedy && repair.risk !== undefined;
  if (bringsBackNodeAtRisk && (options.yes === true || !canPrompt(cli)))
    throw new LabError('input/invalid', 'This repair can only be confirmed at a prompt, so nothing was changed.', {
      field: 'number',
      fix: `Run it in a terminal without \`--yes\`, or use its own command: \`${repair.command}\``,
    });
  if (options.yes !== true && !canPrompt(cli))
    throw new LabError('input/invalid', 'This repair needs your confirmation, so nothing was changed.', {
      field: 'yes',
      fix:
        canDestroy(repair) && !needsQuoting(repair.command)
          ? `Run it in a terminal, or use its own command: \`${repair.command}\``
          : `Run it in a terminal, or add \`--yes\`: \`quorate repair ${view.name} ${repair.number} --yes\``,
    });
  await requireConsent(cli, options, 'Run this repair?', 'Nothing was changed.');
}

const needsQuoting = (command: string): boolean => /[^\w ./:=-]/.test(command);

/** Formats the repair's title and command, and the forecast of a promotion or of an old primary's return. */
function describeChosenRepair({ view, actions, repair }: ChosenRepair): readonly string[] {
  const { remedy } = repair;
  const heading = `Repair ${repair.number} of ${view.name}:`;
  if (remedy.do === 'type')
    return [
      `${heading} Run a command on ${remedy.node ?? chooseCommandNode(view) ?? 'a member'}`,
      `  ${remedy.command}`,
    ];
  const lines = [`${heading} ${formatRemedyTitle(remedy, actions).replace(/…$/, '')}`, `  ${describeRepair(repair)}`];
  const forecast = forecastRepair({ view, actions, repair });
  const discardedWrites = describeDiscardedWrites(view.databases, remedy);
  if (forecast === null) return discardedWrites === null ? lines : [...lines, discardedWrites];
  // The risk is printed as a warning, so the forecast need not repeat it.
  const forecastText = listLossesInRisk({ view, actions, repair }).reduce(
    (text, sentence) => text.replace(` ${sentence}`, ''),
    [forecast.lead, ...forecast.effects].join(' '),
  );
  return [...lines, forecastText];
}

/** Returns the forecast of a promotion, or null for any other repair. */
function forecastRepair({ view, actions, repair: { remedy } }: ChosenRepair) {
  if (remedy.do !== 'action') return null;
  const { node, settings = {} } = remedy;
  const promotes = actions.find(({ id }) => id === remedy.action)?.promotes;
  if (promotes === undefined || node === undefined) return null;
  const nodesBeyondPartition = listNodesBeyondCut(view, node);
  return forecastPromotion(view.databases, { node, promotes, settings, nodesBeyondPartition });
}

/** Lists the sentences of a promotion's risk that say which writes stay behind on an old primary. */
const listLossesInRisk = (chosen: ChosenRepair): readonly string[] =>
  forecastRepair(chosen)?.leftBehindSentences.filter((sentence) => chosen.repair.risk?.includes(sentence)) ?? [];

/** Lists the repair's risk, followed by the further warnings of the dialog that its button opens. */
async function listWarnings(cli: CliContext, { view, actions, repair }: ChosenRepair): Promise<readonly string[]> {
  const { remedy, risk } = repair;
  const risks = risk === undefined ? [] : [risk];
  if (isNodeRemoval(remedy)) return risk === undefined ? [`The data of ${remedy.node} is deleted.`] : risks;
  // The app shows what finishing a proof or a replacement does in the warning beside the button.
  if (remedy.do === 'finish')
    return view.warnings.flatMap(({ code, message, fix = '' }) =>
      code === 'proof/interrupted' || code === 'change/replacing' ? `${message} ${fix}`.trim() : [],
    );
  if (remedy.do !== 'action' || !needsConfirmation(remedy, actions)) return risks;
  const { action, node, settings = {} } = remedy;
  const { loses, warns } = actions.find(({ id }) => id === action) ?? {};
  const request = { lab: view.name, action, settings, ...(node === undefined ? {} : { node }) };
  // An action with `warns` can have a caution that depends on the lab's current state, so the backend is asked for it.
  const caution = warns ? (await cli.client.call('action.caution', request, cli.signal)).caution : null;
  // The risk of a promotion names the nodes, while `loses` says the same in general. Force can lose more than that.
  const isLossNamed = String(settings['force']) !== 'true' && listLossesInRisk({ view, actions, repair }).length > 0;
  const losses = loses === undefined || isLossNamed || risk?.includes(loses) === true ? [] : [`What is lost: ${loses}`];
  return [...risks, ...losses, ...(caution === null ? [] : [caution])];
}
