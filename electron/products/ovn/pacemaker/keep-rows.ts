import type { LabView } from '../../../../shared/model/lab.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import type { Step } from '../../../steps/step.ts';
import { procedureStep } from '../../../recipes/commands.ts';
import { acceptLosses, type Consent } from '../../../recipes/losses.ts';
import { notCopied } from '../ovsdb-copies.ts';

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
  const isOnline = (node: string) => view?.members.find(({ name }) => name === node)?.status === 'online';
  const pairs = (view?.databases ?? [])
    .filter(({ protocol }) => protocol === 'ovsdb-sync')
    .flatMap((database) => {
      const { leader: active } = quorumOf(database);
      if (active === null || ('from' in move && move.from !== active)) return [];
      return database.replicas
        .filter(({ node, answers, leads }) => answers && leads === false && isOnline(node))
        .filter(({ node }) => !('to' in move) || move.to === node)
        .map(({ node }) => ({ database, active, backup: node }));
    });
  if (pairs.length === 0) return [];
  return [
    procedureStep('compare', 'Check that the next active server has every write', async (operator) => {
      const losses: (string | null)[] = [];
      for (const { database, active, backup } of pairs)
        losses.push(await notCopied(operator, database, active, backup));
      const instead = 'Repair its replication, or put that node in standby so that it is not promoted.';
      return acceptLosses(losses, consent, instead) ?? 'No write is missing.';
    }),
  ];
}
