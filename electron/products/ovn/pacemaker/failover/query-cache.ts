import * as v from 'valibot';
import type { NodeAccess } from '../../../../engines/node-access.ts';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { readNodeFile } from '../../../../engines/nodes/read-file.ts';
import { tryRead } from '../../../../lib/try-read.ts';
import type { ClusterQueryResult } from './cluster-query.ts';

/**
 * The file in a node's memory that caches the results of failover simulations. Each `quorate inspect` is a new process,
 * which would otherwise repeat all of them.
 */
const cachePath = '/run/quorate-simulations.json';

const cacheFileSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    state: v.string(),
    answers: v.record(v.string(), v.object({ exitCode: v.number(), stdout: v.string(), stderr: v.string() })),
  }),
);

/** The results of commands, by the labels of their queries. */
export type ClusterQueryResults = Readonly<Record<string, ClusterQueryResult>>;

/**
 * Reads the results that a node has cached for this state of the cluster. The result is empty if there are none, or
 * they cannot be read.
 */
export async function readCachedQueryResults(
  sockets: NodeSockets,
  clusterState: string,
  timeoutMs: number,
): Promise<ClusterQueryResults> {
  const file = await tryRead(readNodeFile(sockets, `file:${cachePath}`, timeoutMs));
  const cached = v.safeParse(cacheFileSchema, file?.toString());
  return cached.success && cached.output.state === clusterState ? cached.output.answers : {};
}

/**
 * Replaces the cached results in a node. A failure, e.g. because `/run` is full, is ignored: the next reader runs the
 * queries again.
 */
export async function writeCachedQueryResults(
  engine: NodeAccess,
  containerId: string,
  clusterState: string,
  results: ClusterQueryResults,
): Promise<void> {
  const stdin = JSON.stringify({ state: clusterState, answers: results });
  const argv = ['dd', `of=${cachePath}`, 'bs=64k', 'status=none'];
  await tryRead(engine.exec(containerId, argv, { stdin, timeoutMs: 10_000 }));
}
