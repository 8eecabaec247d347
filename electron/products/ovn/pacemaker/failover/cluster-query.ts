import { LabError } from '../../../../../shared/errors.ts';

/** A read-only command to run on a node of a Pacemaker cluster, e.g. a simulation. */
export interface ClusterQueryRequest {
  /** As long as the cluster does not change, queries with the same key have the same result. */
  readonly cacheKey: string;
  readonly argv: readonly string[];
  readonly stdin?: string;
  /** The node on which it must run. Omitted if any node will do. */
  readonly node?: string;
}

export interface ClusterQueryResult {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a query on a node. @throws LabError if the command cannot be run, or times out */
export type ClusterQueryRunner = (query: ClusterQueryRequest) => Promise<ClusterQueryResult>;

/**
 * Runs a query that has to succeed, and returns its result.
 * @throws LabError 'source/unreadable' with the last line of the tool's error output
 */
export async function runRequiredQuery(
  runQuery: ClusterQueryRunner,
  query: ClusterQueryRequest,
): Promise<ClusterQueryResult> {
  const result = await runQuery(query);
  if (result.exitCode === 0) return result;
  const lastErrorLine = result.stderr.trim().split('\n').at(-1) ?? '';
  throw new LabError(
    'source/unreadable',
    lastErrorLine === '' ? `${query.argv[0]}: exit code ${result.exitCode}` : lastErrorLine,
  );
}
