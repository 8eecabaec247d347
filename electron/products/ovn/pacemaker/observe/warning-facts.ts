import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { EntityView } from '../../../../../shared/model/entity.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import type { FailoverOutlook } from '../failover/predictions.ts';
import type { Cib } from './cib.ts';
import type { FailedResourceAction } from './crm-mon.ts';
import type { NodePower } from './fencing.ts';
import type { NodeReport } from './node-reports.ts';
import type { PlacementInputs } from './node-cluster-view.ts';
import type { SelfReportedRole } from './self-reported-roles.ts';

/** Everything from which the warnings about a Pacemaker cluster are derived. */
export interface PacemakerWarningFacts {
  readonly lab: string;
  /** Corosync's membership, modelled as a database. */
  readonly corosync: DatabaseView;
  /** The databases that Pacemaker manages. */
  readonly databases: readonly DatabaseView[];
  /** What each node has reported about the cluster. */
  readonly reports: readonly NodeReport[];
  /** The configuration and scores that explain where resources run, or null while they are unknown. */
  readonly placementInputs: PlacementInputs | null;
  /** The configuration as it was last read, even while it is read again. Null until then. */
  readonly cib: Cib | null;
  /** The forecast of what Pacemaker would do after node failures. */
  readonly failoverOutlook: FailoverOutlook;
  /** Returns the line of Pacemaker's log about a failure, or null if it is not known. */
  readonly findLogLine: (failure: FailedResourceAction) => Quote | null;
  /** The resources that hold the virtual IP address which clients use. */
  readonly addressResources: readonly EntityView[];
  /** All Pacemaker resources, as Quorate displays them. */
  readonly entities: readonly EntityView[];
  /** The role that each database server reports for itself. */
  readonly selfReportedRoles: readonly SelfReportedRole[];
  /** The Pacemaker resource that manages the databases. */
  readonly databaseResource: string;
  /** Whether each node is on, according to the engine. */
  readonly nodePowers: readonly NodePower[];
  /** The names of the nodes that run and respond. */
  readonly respondingNodes: readonly string[];
}
