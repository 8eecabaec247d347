import { hasVotes } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import type { Step } from '../../../steps/step.ts';
import type { Change } from '../../../recipes/guard/changes.ts';
import { guardSteps } from '../../../recipes/guard/guard.ts';
import type { Consent } from '../../../recipes/losses.ts';
import { ovsdbCopies } from '../ovsdb-copies.ts';

/**
 * For an action that makes Pacemaker promote another node. Pacemaker only checks that a server runs, and the old active one then copies the new. So a
 * backup that lacks rows would erase them everywhere.
 * @param move `from` a node that gives up its roles, to any other; or `to` one node
 */
export function compareSteps(
  view: LabView | null,
  move: { readonly from: string } | { readonly to: string },
  consent: Consent,
): readonly Step[] {
  const changes = (view?.databases ?? []).flatMap((database): readonly Change[] => {
    const { leader: active } = quorumOf(database);
    if (hasVotes(database) || active === null || ('from' in move && move.from !== active)) return [];
    return [{ does: 'promote', database, ...('to' in move ? { heir: move.to } : {}) }];
  });
  const instead = 'Repair its replication, or put that node in standby so that it is not promoted.';
  const title = 'Check that the next active server has every write';
  return guardSteps('compare', { changes, copies: ovsdbCopies, consent, instead }, title);
}
