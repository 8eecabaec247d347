import type { LabView } from '../../../../../shared/model/lab.ts';
import { hasTrait, type Warning } from '../../../../../shared/model/warning.ts';
import { getQuorum } from '../../../../../shared/verdict/quorum.ts';
import { advise, isNodeRemoval, quoteRemedy } from '../../../../../shared/verdict/remedy.ts';
import { computeVerdict } from '../../../../../shared/verdict/verdict.ts';

/**
 * Adds the advice to replace a member whose data is unusable, after the repairs that its product knows, and a stopped
 * node that is no longer a member. Call it only if the recipe can replace members.
 */
export function withReplacementAdvice(view: LabView): LabView {
  const nonMemberWarnings = listStoppedNonMemberWarnings(view);
  if (nonMemberWarnings.length === 0 && !view.warnings.some((one) => hasTrait(one, 'unusable'))) return view;
  const warnings = view.warnings.map((warning) => adviseReplacement(view, warning));
  return { ...view, warnings: [...warnings, ...nonMemberWarnings] };
}

/** The new member gets its data from another node, which has to lead. */
function adviseReplacement({ name, databases }: LabView, warning: Warning): Warning {
  const { node, fix, remedies = [] } = warning;
  if (node === undefined || !hasTrait(warning, 'unusable') || remedies.some(isNodeRemoval)) return warning;
  const quorums = databases.filter(({ id }) => id === (warning.database ?? id)).map(getQuorum);
  const hasOtherSource =
    quorums.length > 0 && quorums.every(({ state, leader }) => state === 'quorum' && leader !== node);
  if (!hasOtherSource || warning.isCauseUnknown === true || warning.isSupportedLayout === true) return warning;
  const introduction = remedies.length === 0 ? `Replace ${node}` : `Or replace ${node}`;
  const advice = advise(name, introduction, { do: 'replace-member', node });
  return {
    ...warning,
    fix: fix === undefined ? advice.fix : `${fix.replace(/\.?$/, '.')} ${advice.fix}`,
    remedies: [...remedies, ...advice.remedies],
  };
}

/**
 * Warns of the stopped nodes that are no members, e.g. because they were removed by hand while they were dead. They
 * still have the files of a member, with which `quorate finish` could not join them. There is no warning if the lab
 * can still lose a node, or if its deploy is unfinished, since those nodes may never have joined.
 */
function listStoppedNonMemberWarnings(view: LabView): readonly Warning[] {
  const { name: lab, state, nodes, warnings } = view;
  const hasAdvice = (node: string) => warnings.some((one) => one.node === node && one.remedies !== undefined);
  const nonMembers = nodes.filter((node) => node.state === 'stopped' && node.outside === true && !hasAdvice(node.name));
  if (state !== 'incomplete' || nonMembers.length === 0) return [];
  const isDeployUnfinished =
    nodes.some((node) => node.state === 'created') ||
    nodes.every(({ outside, auxiliary }) => outside === true || auxiliary !== undefined) ||
    warnings.some(({ remedies = [] }) => remedies.some((remedy) => remedy.do === 'finish'));
  if (isDeployUnfinished || computeVerdict(view, view.at).mark === 'ok') return [];
  return nonMembers.map(({ name: node }) => {
    const replace = { do: 'replace-member', node } as const;
    const remove = { do: 'remove-member', node } as const;
    return {
      code: 'node/not-a-member',
      message: `${node} is stopped, and is not a member.`,
      fix: `Replace it: ${quoteRemedy(lab, replace)}. Or go on without it: ${quoteRemedy(lab, remove)}`,
      remedies: [replace, remove],
      node,
    };
  });
}
