import { join } from 'node:path';
import * as v from 'valibot';
import { findFullInterruption } from '../../../shared/incident/gaps.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { canWrite } from '../../../shared/verdict/can-write.ts';
import { findInterruption } from '../../../shared/verdict/interruption.ts';
import { assumeCase } from '../../../shared/verdict/unobserved.ts';
import { ProcessRecords } from '../../lib/state/process-records.ts';

const failingClient = v.object({
  /** The id of the database that the client writes to. */
  database: v.string(),
  node: v.string(),
  /** The node whose server took its last acknowledged write, if that is known. */
  server: v.nullable(v.string()),
  error: v.nullable(v.string()),
});

/** A client of Keep writing whose writes keep failing, e.g. because its table is locked. */
export type FailingClient = v.InferOutput<typeof failingClient>;

/** Tells all Quorate processes of a user in which labs Keep writing keeps failing. */
export class FailingClientStore extends ProcessRecords<FailingClient> {
  constructor(stateFolder: string) {
    super(join(stateFolder, 'writing', 'failing'), failingClient);
  }
}

/** Adds the outage and the warning of a failing client, unless the view already says that clients cannot write. */
export function showFailingClient(view: LabView, client: FailingClient | null): LabView {
  if (client === null || view.saving !== undefined || findFullInterruption(view) !== null) return view;
  if (!canWrite(assumeCase(view, 'best'), /* lostNodes */ []).canWrite) return view;
  const { database, node, server, error } = client;
  const warning: Warning = {
    code: 'client/refused',
    message: `The writes of Keep writing on ${node} fail, although Quorate's checks find no cause.`,
    fix: 'The cause is not known. It may only concern the data that this client writes to.',
    isCauseUnknown: true,
    database,
    ...(server !== null && { node: server }),
    ...(error !== null && { quote: { node, text: error } }),
  };
  // Nothing shows that other clients fail too.
  const outage = { why: `the writes of Keep writing on ${node} fail`, partly: true } as const;
  const notice = findInterruption(view);
  return {
    ...view,
    databases: view.databases.map((one) => (one.id === database ? { ...one, outage } : one)),
    // Beside a fault that was observed, the notice about silent nodes is only a remark.
    warnings: [
      ...view.warnings.map((one) => (one === notice ? { ...one, informational: true as const } : one)),
      warning,
    ],
  };
}
