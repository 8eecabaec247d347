import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { EntityView } from '../../../../../shared/model/entity.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import type { Outlook } from '../failover/predictions.ts';
import type { Failure } from './crm-mon.ts';
import type { NodeReport } from './node-reports.ts';
import type { Reasons } from './opinion.ts';
import type { OwnRole } from './own-roles.ts';

/** Everything that the warnings about a cluster are made from. */
export interface WarningFacts {
  readonly corosync: DatabaseView;
  /** The databases that Pacemaker manages. */
  readonly databases: readonly DatabaseView[];
  readonly reports: readonly NodeReport[];
  readonly reasons: Reasons | null;
  readonly outlook: Outlook;
  /** The line of the log about a failure. Null if it is not known. */
  readonly lineOf: (failure: Failure) => Quote | null;
  /** The resources with the address that clients use. */
  readonly addresses: readonly EntityView[];
  readonly entities: readonly EntityView[];
  readonly roles: readonly OwnRole[];
  /** The resource that manages the databases. */
  readonly resource: string;
  /** Nodes that are running. */
  readonly running: readonly string[];
}
