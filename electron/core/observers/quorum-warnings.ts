import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Replica } from '../../../shared/model/replica.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';
import type { Quorum } from '../../../shared/model/quorum.ts';
import { advise, quoteRemedy, type AdviceWithRemedy } from '../../../shared/verdict/remedy.ts';
import type { HasPersisted } from './problem-debouncer.ts';

/** How long a disagreement must persist, since followers do not all learn about a new leader at the same time. */
const disagreementDebounceMs = 1000;

/** Returns a warning if nodes have named different leaders for too long. */
export function disagreementWarnings(database: DatabaseView, hasPersisted: HasPersisted): readonly Warning[] {
  const disagreementText = getQuorum(database).disagreement;
  if (disagreementText === null || !hasPersisted(`${database.id} disagreement`, disagreementDebounceMs)) return [];
  return [{ code: 'database/disagreement', message: disagreementText, database: database.id }];
}

/** Builds the warning about a server that belongs to another cluster than the rest of the lab. */
export const buildForeignClusterWarning = (
  labName: string,
  { id, short }: DatabaseView,
  { node, clusterId }: Replica,
): Warning => ({
  code: 'replica/foreign',
  message: `${short} on ${node} is in another cluster${clusterId === null ? '' : ` (ID ${clusterId})`}. The other nodes never see what clients write to it.`,
  ...advise(labName, 'Save what you need from it, then replace it', { do: 'replace-member', node, force: true }),
  node,
  database: id,
});

/** Returns a {@link buildForeignClusterWarning} for each server of another cluster. */
export const listForeignClusterWarnings = (labName: string, database: DatabaseView): readonly Warning[] =>
  database.replicas
    .filter(({ foreign }) => foreign === true)
    .map((one) => buildForeignClusterWarning(labName, database, one));

/** Returns a warning for each server that responds, but is impaired so that it cannot vote. */
export function listImpairmentWarnings({ id, replicas }: DatabaseView): readonly Warning[] {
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

/** Builds the advice for a running node that is not a member. */
export function joinAdvice(labName: string, node: string): AdviceWithRemedy {
  const removeCommand = quoteRemedy(labName, { do: 'remove-member', node });
  return {
    fix: `To let it join: ${quoteRemedy(labName, { do: 'finish' })}. Otherwise: ${removeCommand}`,
    remedies: [{ do: 'finish' }],
  };
}

/** Says how to bring back the missing voters, e.g. `Start node-2 · Resume node-3`; empty if there are none. */
export function describeMissingVoterRepairs(database: DatabaseView, quorum: Quorum): string {
  const missingVoters = quorum.members.filter((node) => !quorum.voting.includes(node));
  return missingVoters.flatMap((node) => describeVoterRepair(node, database) ?? []).join(' · ');
}

/** Says how to bring back one missing voter. Null if no repair is known. */
function describeVoterRepair(node: string, { replicas }: DatabaseView): string | null {
  const replica = replicas.find((one) => one.node === node);
  if (replica === undefined) return null;
  const isNodePaused = replica.kind === 'frozen';
  if (isNodePaused) return `Resume ${node}`;
  const isNodeStopped = replica.kind === 'gone';
  if (isNodeStopped) return `Start ${node}`;
  if (!replica.answers) return `Restart ${node}`;
  const isNodeOrLinkCut = replica.cut === true || replica.cutFrom !== undefined;
  if (isNodeOrLinkCut) return `Reconnect ${node} to the others`;
  // Some servers report the `peers` that they are connected to. If such a server responds and still does not vote, it
  // is taken to reach too few of them, even without a cut that Quorate knows of.
  const reportsConnections = replica.peers !== undefined;
  return reportsConnections ? `Find out why ${node} does not reach the others` : null;
}
