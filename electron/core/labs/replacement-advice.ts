import type { LabView } from '../../../shared/model/lab.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';
import { advise, isNodeRemoval } from '../../../shared/verdict/remedy.ts';
import { isUnusableReplica } from '../../../shared/verdict/warning-kinds.ts';

/**
 * Adds the advice to replace a member whose data is unusable, after the repairs that its product knows. The same goes
 * for a server that keeps crashing for an unknown reason, because damaged data can look like anything. Either needs
 * another node that leads, from which the new member gets its data. Call it only if the recipe can replace members.
 */
export function withReplacementAdvice(view: LabView): LabView {
  if (!view.warnings.some(mayHaveUnusableData)) return view;
  return { ...view, warnings: view.warnings.map((warning) => adviseReplacement(view, warning)) };
}

const mayHaveUnusableData = (warning: Warning) =>
  isUnusableReplica(warning) || (warning.code === 'replica/crashing' && warning.isCauseUnknown === true);

function adviseReplacement({ name, databases }: LabView, warning: Warning): Warning {
  const { node, fix, remedies = [] } = warning;
  if (node === undefined || !mayHaveUnusableData(warning) || remedies.some(isNodeRemoval)) return warning;
  const quorums = databases.filter(({ id }) => id === (warning.database ?? id)).map(getQuorum);
  const hasOtherSource =
    quorums.length > 0 && quorums.every(({ state, leader }) => state === 'quorum' && leader !== node);
  if (!hasOtherSource) return warning;
  const certainIntroduction = remedies.length === 0 ? `Replace ${node}` : `Or replace ${node}`;
  const introduction =
    warning.isCauseUnknown === true ? `If its data is damaged, replace ${node}` : certainIntroduction;
  const advice = advise(name, introduction, { do: 'replace-member', node });
  return {
    ...warning,
    fix: fix === undefined ? advice.fix : `${fix.replace(/\.?$/, '.')} ${advice.fix}`,
    remedies: [...remedies, ...advice.remedies],
  };
}
