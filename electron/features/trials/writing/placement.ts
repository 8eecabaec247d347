import { overviewOf } from '../../../../shared/links/overview.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { usableNodes } from '../trial-lab.ts';

/** Each client keeps a connection to every server. */
const mostClients = 5;

/** Where one client can run. */
export interface ClientPlacement {
  /** The index of its side; 0 without a partition. */
  readonly lane: number;
  /** Null without a partition. */
  readonly side: readonly string[] | null;
  /** The nodes on which it can run, best first. */
  readonly nodes: readonly string[];
  /** Those of them whose server responds. */
  readonly serving: readonly string[];
}

/** One placement, or one on each side of a partition, the largest first. A side without a running member has none. */
export function clientPlacements(view: LabView, database: DatabaseView): readonly ClientPlacement[] {
  const members = view.nodes.filter(({ auxiliary, outside }) => auxiliary === undefined && outside !== true);
  const usable = usableNodes({ nodes: members });
  const replicaOn = (node: string) => database.replicas.find((one) => one.node === node);
  const serves = (node: string) => replicaOn(node)?.answers === true && replicaOn(node)?.kind !== 'none';
  // Users break the leader most often, and a client that has to move misses writes.
  const rank = (node: string) => (serves(node) ? Number(replicaOn(node)?.leads === true) : 2);
  const sides = overviewOf(view).sides?.groups ?? [null];
  return sides
    .map((side, lane): ClientPlacement => {
      const nodes = usable.filter((node) => side?.includes(node) ?? true).toReversed();
      return { lane, side, nodes: nodes.toSorted((a, b) => rank(a) - rank(b)), serving: nodes.filter(serves) };
    })
    .filter(({ nodes }) => nodes.length > 0)
    .toSorted((a, b) => (b.side?.length ?? 0) - (a.side?.length ?? 0))
    .slice(0, mostClients);
}
