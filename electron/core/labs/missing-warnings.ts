import type { Replica } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { NodeView } from '../../../shared/model/node.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import type { ActionInfo } from '../../../shared/model/recipe.ts';
import { listed, plural } from '../../../shared/text/sentences.ts';
import { awayWords } from '../../../shared/verdict/away.ts';
import { quorumOf } from '../../../shared/verdict/quorum.ts';
import { repairsOf } from '../../../shared/verdict/repairs.ts';
import { verdictOf } from '../../../shared/verdict/verdict.ts';
import type { Lasts } from '../observers/lasting.ts';

/** Milliseconds that a state must last. A supervisor restarts a server, and an election ends, in less. */
const delay = 2000;

const aboutSize: readonly Warning['code'][] = ['lab/at-risk', 'database/even-voters'];

/**
 * Completes the warnings of a product, so that whatever is not green has one that names the node, and says if no repair
 * is known.
 * @param actions of the recipe
 */
export function withMissingWarnings(view: LabView, actions: readonly ActionInfo[], lasts: Lasts): LabView {
  const isAtRest = view.nodes.every(({ state }) => state !== 'running' && state !== 'paused');
  if (!view.observed || view.state === 'forming' || isAtRest) return view;
  const named = { ...view, warnings: [...view.warnings, ...awayWarnings(view), ...silentWarnings(view, lasts)] };
  const { mark, text, detail, healthy, cells } = verdictOf(named, view.at);
  if (mark !== 'warn' && mark !== 'danger') return named;
  // Advice on the size of a quorum repairs no fault.
  const faults = healthy ? named.warnings : named.warnings.filter(({ code }) => !aboutSize.includes(code));
  const hasAdvice = faults.some(({ fix }) => fix !== undefined) || repairsOf(named, actions).length > 0;
  const isTooSmall = healthy && cells.every(({ quorum }) => quorum.members.length < 3) && detail === '';
  const advice = hasAdvice
    ? {}
    : {
        fix: isTooSmall
          ? 'More nodes would let it lose one.'
          : healthy
            ? 'No repair is known, but another node may help.'
            : 'No repair is known.',
      };
  if (faults.length > 0)
    return { ...named, warnings: named.warnings.map((one) => (one === faults[0] ? { ...one, ...advice } : one)) };
  if (!healthy && !lasts('headline', delay)) return named;
  const message = `${text}${detail === '' ? '' : `: ${detail}`}.`;
  return { ...named, warnings: [{ code: 'lab/at-risk', message, ...advice }, ...named.warnings] };
}

/**
 * The repairs beside the headline bring these nodes back, since only they know which start would make a second primary.
 */
function awayWarnings({ nodes, warnings }: LabView): readonly Warning[] {
  const unnamed = nodes.filter(({ name }) => warnings.every(({ node }) => node !== name));
  return awayWords(unnamed).map(({ nodes: [node = '', other], words }) => ({
    code: 'node/away',
    message: `${words}.`,
    ...(other === undefined ? { node } : {}),
  }));
}

/** One for each running node with servers that say nothing. */
function silentWarnings({ nodes, databases, warnings }: LabView, lasts: Lasts): readonly Warning[] {
  // A voter beyond a cut can hang until it reaches the others again.
  const isSilent = ({ kind, answers, asking, cutFrom }: Replica) =>
    !answers && asking !== true && (kind === 'stopped' || (kind === 'unknown' && cutFrom === undefined));
  // A manager stops everything on a node that a cut keeps out of its group. The warning about the cut says enough.
  const leftOut = databases
    .filter(({ traits }) => traits.needsAllLinks === true)
    .flatMap((group) => {
      const { voting } = quorumOf(group);
      return group.replicas.filter(({ node, cutFrom }) => cutFrom !== undefined && !voting.includes(node));
    });
  const isUsable = ({ name, state, cut, outside }: NodeView) =>
    state === 'running' && !cut && outside !== true && !leftOut.some(({ node }) => node === name);
  return nodes.filter(isUsable).flatMap(({ name }): readonly Warning[] => {
    const silent = databases.flatMap(({ id, short, replicas }) =>
      replicas.filter((one) => one.node === name && isSilent(one)).map(({ kind }) => ({ id, short, kind })),
    );
    const isNamed = warnings.some(
      ({ node, database, peers }) =>
        node === name && peers === undefined && silent.some(({ id }) => id === (database ?? id)),
    );
    if (silent.length === 0 || !lasts(`silent ${name}`, delay) || isNamed) return [];
    const state = silent.every(({ kind }) => kind === 'stopped')
      ? `${plural(silent.length, 'is', 'are')} not running`
      : `${plural(silent.length, 'does', 'do')} not respond`;
    const message = `${listed(silent.map(({ short }) => short))} ${state} on ${name}.`;
    return [{ code: 'replica/stopped', message, node: name }];
  });
}
