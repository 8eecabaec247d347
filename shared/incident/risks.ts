import { hasVotes, type DatabaseView } from '../model/database.ts';
import { someNodes } from '../text/link-summary.ts';
import { listed } from '../text/sentences.ts';
import { followers } from '../verdict/activity.ts';
import { canWrite } from '../verdict/can-write.ts';
import type { Judged, Verdict } from '../verdict/judged.ts';
import { quorumOf } from '../verdict/quorum.ts';

/**
 * Lists what can still go wrong in a lab that has a fault, a sentence each: first the risks to the data, then the risk
 * that writes stop.
 */
export function risksOf(lab: Judged, { expendable }: Verdict): readonly string[] {
  const data = lab.databases.filter((one) => !hasVotes(one)).flatMap(dataRisks);
  const essentialNodes = lab.nodes
    .filter(({ state, cut, outside }) => state === 'running' && cut !== true && outside !== true)
    .map(({ name }) => name)
    .filter((name) => !expendable.includes(name));
  const isFragile = essentialNodes.length > 0 && lab.saving === undefined && canWrite(lab, []).can;
  return [...new Set(data), ...(isFragile ? [`Writes can stop if ${someNodes(essentialNodes, 'or')} fails.`] : [])];
}

function dataRisks(database: DatabaseView): readonly string[] {
  const { leaders, members } = quorumOf(database);
  const [leader] = leaders;
  if (leaders.length > 1) return [`${listed(leaders)} each take writes. Only those of one can be kept.`];
  if (leader === undefined || members.length < 2 || followers(database).length > 0) return [];
  return [`No other copy gets the writes of ${leader}. If it is replaced now, they are lost.`];
}
