import * as v from 'valibot';
import { LabError } from '../../../../shared/errors.ts';
import { querySocket } from '../../../engines/nodes/query-socket.ts';
import type { NodePoll } from '../../../core/observers/poll-nodes.ts';

/**
 * The interval between two polls of openATTIC's management agent, and the timeout for a response. The agent itself
 * waits up to 5 s for the database.
 */
const timingMs = { interval: 1500, timeout: 8000 };

/** The unix socket on which the agent listens (`resources/images/openattic/src/agent.ts`). */
const socket = '/run/openattic.sock';

const storageObjectFields = { name: v.string(), host: v.string(), megs: v.number(), type: v.string() };
const statusSchema = v.object({
  /** Host name, e.g. `openattic01.yourdomain.com`. */
  name: v.string(),
  /** Whether `oaconfig install` has succeeded on this host. The agent knows this even without the database. */
  isSetUp: v.boolean(),
  /** The DRBD mirrors in which this host takes part, with their state on this host. Missing if it has no DRBD. */
  mirrors: v.nullish(
    v.array(
      v.object({
        name: v.string(),
        minor: v.number(),
        connection: v.string(),
        role: v.nullable(v.string()),
        disk: v.nullable(v.string()),
      }),
    ),
  ),
  /** The database host in `database.ini`. */
  database: v.nullable(v.string()),
  /** Why the host cannot reach the database, or null if it can. */
  error: v.nullable(v.string()),
  hint: v.optional(v.nullable(v.string())),
  inventory: v.nullable(
    v.object({
      hosts: v.array(v.object({ name: v.string(), address: v.string(), version: v.string() })),
      disks: v.array(v.object(storageObjectFields)),
      pools: v.array(v.object(storageObjectFields)),
      volumes: v.array(v.object({ ...storageObjectFields, pool: v.string() })),
    }),
  ),
});
/** What the management agent of an openATTIC host reports. `inventory` is the content of the shared database. */
export type AgentStatus = v.InferOutput<typeof statusSchema>;

/** Polls the management agent of an openATTIC host for its status. */
export const agentPoll: NodePoll<AgentStatus> = {
  intervalMs: timingMs.interval,
  query: async ({ node, sockets }) => {
    const text = await querySocket(sockets, { node, socketPath: socket, line: 'status', timeoutMs: timingMs.timeout });
    const result = v.safeParse(v.pipe(v.string(), v.parseJson(), statusSchema), text);
    if (!result.success) throw new LabError('source/unreadable', `${node}: ${socket}: ${result.issues[0].message}`);
    return result.output;
  },
};
