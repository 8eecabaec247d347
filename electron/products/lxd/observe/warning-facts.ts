import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Impairment } from '../../../../shared/model/replica.ts';
import type { Quote } from '../../../../shared/model/quote.ts';
import type { ClusterEvidence } from './evidence.ts';
import type { ClusterMember } from './cluster-members.ts';
import type { ListedWarning } from './listed-warnings.ts';
import type { RaftNode } from './raft-node.ts';
import type { RollingUpgrade } from './rolling-upgrade.ts';
import type { LxdSources } from './sources.ts';
import type { SqlResultRow } from './sql-results.ts';

/** What LXD or Incus reports about itself, besides its member list. */
export interface ProductReports {
  readonly listedWarnings: readonly ListedWarning[];
  readonly offlineThresholdSeconds: number;
}

/** What is known about an LXD or Incus lab when its warnings are built. */
export interface LxdWarningFacts {
  /** The name of the lab, for the commands in the advice. */
  readonly lab: string;
  readonly sources: LxdSources;
  /** The database as its servers report it. */
  readonly database: DatabaseView;
  /** The reason why a server that responds cannot vote, by node. */
  readonly impairments: ReadonlyMap<string, Impairment>;
  /** The rolling upgrade in progress, or null. */
  readonly upgrade: RollingUpgrade | null;
  /** The Raft servers that are not members, see `findLeftovers`. */
  readonly leftovers: readonly RaftNode[];
  /** The rows of LXD's database table `nodes`, one for each member, or null while they are unknown. */
  readonly memberRows: readonly SqlResultRow[] | null;
  /** LXD's member list, or null while it is unknown. */
  readonly members: readonly ClusterMember[] | null;
  /** Returns the lab node that has this address, or null. */
  readonly findNodeByAddress: (address: string) => string | null;
  /** Nodes whose daemon responds. */
  readonly respondingNodes: readonly string[];
  /** The errors of members whose API is stuck, and the unresponsive nodes that they may be waiting for. */
  readonly stuckApis?: { readonly errors: readonly Quote[]; readonly hangingNodes: readonly string[] };
  /** The error of the last request for the member list, or null if it succeeded. */
  readonly apiError: Quote | null;
  readonly evidence: ClusterEvidence;
  /** Missing while the global database cannot be read. */
  readonly reports?: ProductReports;
}
