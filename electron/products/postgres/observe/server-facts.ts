import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { WatchedNode } from '../../../core/observers/node-sources.ts';
import type { DataTool } from './data-tool.ts';
import type { ServerDiagnosis } from './diagnoses.ts';
import type { ServerReport } from './report.ts';
import type { LowDisk, StartMode } from './server-files.ts';
import type { ServerAbsence } from './server-source.ts';
import type { ServerStop } from './stop-reason.ts';

/** Everything that is known about the PostgreSQL server of one node. */
export interface PostgresServerFacts {
  readonly node: WatchedNode;
  /** Whether the server responds. */
  readonly answers: boolean;
  /** Whether its initial poll is still pending. */
  readonly asking: boolean;
  /** Why it does not respond. */
  readonly absenceReason: ServerAbsence;
  /** How the server would start, according to its files. Only read while it does not respond. */
  readonly startMode?: StartMode | null;
  /** The port on which it listens, or would listen. */
  readonly port?: number;
  readonly dataFolder?: string;
  /** The program that works on the data while no server runs. */
  readonly tool?: DataTool | null;
  /** Whether the server accepts no sessions until it has replayed its WAL. */
  readonly isStarting?: boolean;
  /** Whether the server refuses the observer's login. It may still serve clients. */
  readonly isLockedOut?: boolean;
  /** The error with which a running server refuses sessions. */
  readonly sessionRefusal: string | null;
  readonly report: ServerReport | null;
  readonly diagnoses?: readonly ServerDiagnosis[];
  readonly lastAnswerAt: Millis | null;
  /** Why the server is stopped. */
  readonly stopReason?: ServerStop | null;
  /** Whether the node has no data, although a server has run on it. */
  readonly hasLostData?: boolean;
  readonly lowDisk?: LowDisk | null;
  /** Whether the server is stalled: a primary that has stopped responding, or a standby that confirms no new writes. */
  readonly isStalled?: boolean;
}

/** What the warnings about a PostgreSQL lab are derived from. */
export interface PostgresWarningFacts {
  /** The name of the lab, for the commands in the advice. */
  readonly lab: string;
  readonly database: DatabaseView;
  readonly servers: readonly PostgresServerFacts[];
}
