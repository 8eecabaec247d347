import type { DatabaseView, Replica } from '../../../shared/model/database.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { quorumOf } from '../../../shared/verdict/quorum.ts';
import type { Quorum } from '../../../shared/model/quorum.ts';
import { advise, quoted, type AdviceWithRemedy } from '../../../shared/verdict/remedy.ts';
import type { Lasts } from './lasting.ts';

/** Milliseconds that a disagreement must last, since followers do not learn about a new leader at the same time. */
const disagreementLasts = 1000;

/** A warning if nodes name different leaders for too long. */
export function disagreement(database: DatabaseView, lasts: Lasts): readonly Warning[] {
  const sentence = quorumOf(database).disagreement;
  if (sentence === null || !lasts(`${database.id} disagreement`, disagreementLasts)) return [];
  return [{ code: 'database/disagreement', message: sentence, database: database.id }];
}

/** The warning about a server of another cluster. */
export const foreignWarning = (lab: string, { id, short }: DatabaseView, { node, clusterId }: Replica): Warning => ({
  code: 'replica/foreign',
  message: `${short} on ${node} is in another cluster${clusterId === null ? '' : ` (ID ${clusterId})`}. The other nodes never see what clients write to it.`,
  ...advise(lab, 'Save what you need from it, then replace it', { do: 'replace-member', node, force: true }),
  node,
  database: id,
});

/** {@link foreignWarning} for each such server. */
export const foreignWarnings = (lab: string, database: DatabaseView): readonly Warning[] =>
  database.replicas.filter(({ foreign }) => foreign === true).map((one) => foreignWarning(lab, database, one));

/** A warning for each server that cannot vote although it responds. */
export function impairments({ id, replicas }: DatabaseView): readonly Warning[] {
  return replicas.flatMap(({ node, impaired }) => {
    if (impaired === undefined) return [];
    const { cause, message, fix, remedies, quote, isCauseUnknown } = impaired;
    const advice = {
      ...(fix === undefined ? {} : { fix }),
      ...(remedies === undefined ? {} : { remedies }),
      ...(quote === undefined ? {} : { quote }),
      ...(isCauseUnknown === undefined ? {} : { isCauseUnknown }),
    };
    return [{ code: `replica/${cause}`, message: `${message}.`, ...advice, node, database: id }];
  });
}

/** The advice for a running node that is not a member. */
export function joinAdvice(lab: string, node: string): AdviceWithRemedy {
  const remove = quoted(lab, { do: 'remove-member', node });
  return {
    fix: `To let it join: ${quoted(lab, { do: 'finish' })}. Otherwise: ${remove}`,
    remedies: [{ do: 'finish' }],
  };
}

/** How to bring back the missing voters, e.g. `Start node-2 · Resume node-3`; empty if there are none. */
export function remedies(database: DatabaseView, quorum: Quorum): string {
  const away = quorum.members.filter((node) => !quorum.voting.includes(node));
  return away.flatMap((node) => remedy(node, database) ?? []).join(' · ');
}

function remedy(node: string, { replicas }: DatabaseView): string | null {
  const replica = replicas.find((one) => one.node === node);
  if (replica === undefined) return null;
  if (replica.kind === 'frozen') return `Resume ${node}`;
  if (replica.kind === 'gone') return `Start ${node}`;
  if (!replica.answers) return `Restart ${node}`;
  const isApart = replica.cut === true || replica.cutFrom !== undefined || replica.peers !== undefined;
  return isApart ? `Reconnect ${node} to the others` : null;
}
