import type { LabView } from '../../../shared/model/lab.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import { quoteSource } from '../../../shared/text/quote-words.ts';
import { listed } from '../../../shared/text/sentences.ts';
import { shellLine } from '../../../shared/text/shell-line.ts';
import { canWrite } from '../../../shared/verdict/can-write.ts';
import { commandOf, type Remedy } from '../../../shared/verdict/remedy.ts';
import { repairsOf } from '../../../shared/verdict/repairs.ts';
import type { Move, Trouble } from '../../core/recipes/troubles/trouble.ts';
import type { Cast } from '../trials/scripted/cast.ts';
import { isSaid, warningsSaying } from '../trials/scripted/judge-warnings.ts';
import type { StagedTrouble, Standing } from './record.ts';
import { whyWeaker } from './standing.ts';

type Actions = RecipeInfo['actions'];

/**
 * The warnings of a lab that are about a trouble. A learner's own changes, such as a fourth voter, cause some that name
 * its nodes too.
 */
export const warningsAbout = (view: LabView, { says }: Trouble, about: readonly string[]): readonly Warning[] =>
  says === null
    ? []
    : warningsSaying(view, says, about).filter(
        ({ code }) => code !== 'database/even-voters' && code !== 'database/one-domain',
      );

/** What is known of a trouble that was just staged, before any warning. */
export function unnoticed(view: LabView, trouble: Trouble, cast: Cast, actions: Actions): StagedTrouble {
  const { name, title, challenge } = trouble;
  const about = nodesOf(trouble, cast);
  const mend = (trouble.mend ?? []).flatMap((move) => commandsOf(view, move, cast, actions));
  const nodes = about.length === 0 ? 'Write as a client does, and read the error.' : `Look at ${listed(about)}.`;
  return {
    cause: { name, title, warning: '', repair: mend },
    about,
    mend,
    where: withValues(challenge?.look ?? nodes, cast.values),
    line: 'Quorate saw no warning about this trouble. You may have repaired it already.',
    repair: mend,
  };
}

/** Adds the hints that come from the warning of a trouble. Null while the lab shows none, or no repair. */
export function diagnose(
  view: LabView,
  trouble: Trouble,
  known: StagedTrouble,
  actions: Actions,
): StagedTrouble | null {
  if (trouble.says === null || !isSaid(view, trouble.says, known.about)) return null;
  const warnings = warningsAbout(view, trouble, known.about);
  const repair = repairOf(view, warnings, known.mend, actions);
  if (repair.length === 0) return null;
  const { message = '', quote } = clearest(warnings) ?? {};
  const log = quote?.log === undefined ? '' : ` Read the log ${quote.log.file} of ${quote.node}.`;
  return {
    ...known,
    cause: { ...known.cause, warning: message, repair },
    where: trouble.challenge?.look == null ? `${known.where}${log}` : known.where,
    line: lineOf(warnings),
    repair,
  };
}

const clearest = (warnings: readonly Warning[]): Warning | undefined =>
  warnings.find(({ quote }) => quote !== undefined) ?? warnings[0];

/** The error of a client is from another node than the broken one, so it needs the words of its warning. */
function lineOf(warnings: readonly Warning[]): string {
  const { message = '', quote } = clearest(warnings) ?? {};
  if (quote === undefined) return [...new Set(warnings.map((one) => one.message))].slice(0, 3).join(' ');
  return quote.log === undefined ? `${message} The error: ${quote.text}` : `${quoteSource(quote)}: ${quote.text}`;
}

/** The nodes that the warning of a trouble names. */
const nodesOf = ({ says }: Trouble, cast: Cast): readonly string[] =>
  says?.about === undefined ? [] : cast.nodes(says.about);

/** The commands that repair what these warnings are about. @param mend see `StagedTrouble.mend` */
export function repairOf(
  view: LabView,
  warnings: readonly Warning[],
  mend: readonly string[],
  actions: Actions,
): readonly string[] {
  const own = warnings.flatMap(({ remedies = [] }) => remedies.slice(0, 1));
  const remedies = own.length > 0 || mend.length > 0 ? own : repairsOf(view, actions).slice(0, 1);
  const anyNode = view.nodes.find(({ state, auxiliary }) => state === 'running' && auxiliary === undefined)?.name;
  const whole = remedies.flatMap((remedy): readonly Remedy[] => {
    if (remedy.do === 'type' && anyNode !== undefined) return [{ node: anyNode, ...remedy }];
    return remedy.do === 'remove-member' && view.nodes.some(({ name }) => name === remedy.node)
      ? [remedy, { do: 'add-member' }]
      : [remedy];
  });
  return [...new Set([...mend, ...whole.map((remedy) => commandOf(view.name, remedy))])];
}

/** What a user would report of a lab in these troubles. Of several, only the last one staged is noticed. */
export function reportOf(view: LabView, { challenge }: Trouble, cast: Cast, before: Standing): string {
  if (challenge?.report != null) return withValues(challenge.report, cast.values);
  const writes = canWrite(view, []);
  if (!writes.can) return writes.cause === 'split' ? 'Clients see different data.' : 'Writes fail.';
  return whyWeaker(view, before) === null
    ? 'Writes work, but one of the nodes does not do its job.'
    : 'Writes work, but the cluster has lost some of its redundancy.';
}

function commandsOf({ name: lab, nodes }: LabView, move: Move, cast: Cast, actions: Actions): readonly string[] {
  const remedyOn = (node: string): readonly Remedy[] => {
    if ('run' in move) {
      const address = nodes.find(({ name }) => name === node)?.addresses[0]?.address ?? '';
      const script = withValues(move.run.trim(), { ...cast.values, node, address });
      const command = move.user == null ? script : shellLine(['runuser', '-u', move.user, '--', 'bash', '-c', script]);
      return [{ do: 'type', node, command }];
    }
    if (!('do' in move))
      return 'act' in move && move.act !== 'stop' && move.act !== 'pause' && move.act !== 'cut'
        ? [{ do: move.act, nodes: [node] }]
        : [];
    const isOnNode = actions.some(({ id, on }) => id === move.do && on === 'node');
    return [{ do: 'action', action: move.do, settings: move.with ?? {}, ...(isOnNode ? { node } : {}) }];
  };
  return cast
    .nodes(move.on)
    .flatMap(remedyOn)
    .map((remedy) => commandOf(lab, remedy));
}

/** Replaces `$name` and `${name}`. Other variables stay. */
const withValues = (text: string, values: Readonly<Record<string, string>>): string =>
  text.replaceAll(/\$(?:\{(\w+)\}|(\w+))/g, (whole, braced?: string, bare?: string) => {
    const name = braced ?? bare ?? '';
    return Object.hasOwn(values, name) ? (values[name] ?? whole) : whole;
  });
