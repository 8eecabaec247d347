import * as v from 'valibot';
import { LabError } from '../../../../shared/errors.ts';
import { askSocket } from '../../../engines/nodes/ask-socket.ts';
import type { Poll } from '../../../core/observers/poll-nodes.ts';

/**
 * Milliseconds between two questions, and the time limit of an answer: the agent itself waits up to 5 s for the
 * database.
 */
const intervals = { usual: 1500, timeout: 8000 };

/** The socket of `resources/images/openattic/src/agent.ts`. */
const socket = '/run/openattic.sock';

const owned = { name: v.string(), host: v.string(), megs: v.number(), type: v.string() };
const status = v.object({
  /** Host name, e.g. `openattic01.yourdomain.com`. */
  name: v.string(),
  /** `oaconfig install` has succeeded here. Also known without the database. */
  isSetUp: v.boolean(),
  /** This host's sides of DRBD resources (`mirrors.ts` of the agent). Missing if it has no DRBD. */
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
  /** Host in `database.ini`. */
  database: v.nullable(v.string()),
  /** Why the host cannot reach the database. */
  error: v.nullable(v.string()),
  hint: v.optional(v.nullable(v.string())),
  inventory: v.nullable(
    v.object({
      hosts: v.array(v.object({ name: v.string(), address: v.string(), version: v.string() })),
      disks: v.array(v.object(owned)),
      pools: v.array(v.object(owned)),
      volumes: v.array(v.object({ ...owned, pool: v.string() })),
    }),
  ),
});
export type AgentStatus = v.InferOutput<typeof status>;

/** Asks the management agent of a host what it knows. */
export const agentPoll: Poll<AgentStatus> = {
  every: intervals.usual,
  probe: async ({ node, sockets }) => {
    const text = await askSocket(sockets, { node, socket, line: 'status', timeout: intervals.timeout });
    const read = v.safeParse(v.pipe(v.string(), v.parseJson(), status), text);
    if (!read.success) throw new LabError('source/unreadable', `${node}: ${socket}: ${read.issues[0].message}`);
    return read.output;
  },
};
