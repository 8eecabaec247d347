import { describeNodeWork, findNodeWork } from '../model/node-work.ts';
import { buildFormingVerdict } from './half-formed.ts';
import { isInformationalWarning } from './health.ts';
import { isChangedByOtherProcess } from './other-process.ts';
import type { Verdict, VerdictInput } from './verdict-types.ts';

/**
 * Makes the headline say that Quorate is working on a node. The work replaces the headline, whose text moves to the
 * second line. But if writes fail, or something else is wrong, that remains the headline, and the work is only added.
 */
export function adjustForNodeWork(lab: VerdictInput, verdict: Verdict): Verdict {
  const work = findNodeWork(lab);
  if (work === null) return verdict;
  const text = describeNodeWork(work);
  const isOtherNodeDown = lab.nodes.some(
    ({ name, state, cut }) => !work.nodes.includes(name) && (state !== 'running' || cut === true),
  );
  const hasOtherFault = (lab.warnings ?? []).some(
    (warning) => !isInformationalWarning(warning) && !isChangedByOtherProcess({ warnings: [warning] }),
  );
  if (isOtherNodeDown || hasOtherFault)
    return { ...verdict, detail: verdict.detail === '' ? text : `${verdict.detail} · ${text}`, healthy: false };
  if (verdict.mark === 'danger') return { ...verdict, detail: text, healthy: false };
  const { clause, expendable, expendableZones, margin, databaseCells } = verdict;
  const detail = clause === undefined ? '' : `Meanwhile, the lab ${clause}`;
  return {
    ...buildFormingVerdict(text, detail, databaseCells),
    expendable,
    margin,
    ...(expendableZones && { expendableZones }),
  };
}
