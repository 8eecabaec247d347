import { buildLinkOverview } from '../../../../shared/links/overview.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { listUsableNodes } from '../trial-lab.ts';

/** The number of clients is limited because each keeps a connection to every server. */
const maxClients = 5;

/** Where one client of Keep writing can run. */
export interface ClientPlacement {
  /** The index of the client's side of the partition, which is also its lane in the chart. 0 without a partition. */
  readonly lane: number;
  /** The nodes on its side. Null without a partition. */
  readonly side: readonly string[] | null;
  /** The nodes on which the client can run, best first. */
  readonly nodes: readonly string[];
  /** Those of `nodes` whose server responds. */
  readonly respondingNodes: readonly string[];
}

/**
 * Decides where Keep writing runs its clients: one in the whole lab, or one on each side of a partition, largest first.
 * A side without a running member gets none.
 */
export function planClientPlacements(view: LabView, database: DatabaseView): readonly ClientPlacement[] {
  const members = view.nodes.filter(
    ({ auxiliary, outside: isNonMember }) => auxiliary === undefined && isNonMember !== true,
  );
  const usableMembers = listUsableNodes({ nodes: members });
  const findReplica = (node: string) => database.replicas.find((one) => one.node === node);
  const hasRespondingServer = (node: string) =>
    findReplica(node)?.answers === true && findReplica(node)?.kind !== 'none';
  // The lowest rank is the best. Followers come first: users break the leader most often, and a client that has to move
  // misses writes.
  const getRank = (node: string) => {
    if (!hasRespondingServer(node)) return 2;
    return findReplica(node)?.leads === true ? 1 : 0;
  };
  const wholeLab = null;
  const sides = buildLinkOverview(view).sides?.groups ?? [wholeLab];
  return sides
    .map((side, lane): ClientPlacement => {
      const nodesOnSide = usableMembers.filter((node) => side === wholeLab || side.includes(node)).toReversed();
      return {
        lane,
        side,
        nodes: nodesOnSide.toSorted((a, b) => getRank(a) - getRank(b)),
        respondingNodes: nodesOnSide.filter(hasRespondingServer),
      };
    })
    .filter(({ nodes }) => nodes.length > 0)
    .toSorted((a, b) => (b.side?.length ?? 0) - (a.side?.length ?? 0))
    .slice(0, maxClients);
}
