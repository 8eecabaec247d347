import type { DatabaseView } from '../../../../shared/model/database.ts';
import { advise, actionRemedy, quoted, type Advice } from '../../../../shared/verdict/remedy.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import type { ServerFacts } from './database-view.ts';
import { canStart } from './stop-causes.ts';
import { readPosition } from './wal-position.ts';

/** What to do in a lab without a primary: the way that loses least comes first. */
export function failoverAdvice(lab: string, { replicas }: DatabaseView, facts: readonly ServerFacts[]): Advice {
  const standbys = replicas
    .filter(({ kind, answers }) => kind === 'standby' && answers)
    .map((replica) => {
      const report = facts.find(({ node }) => node.name === replica.node)?.report;
      const [position, replayed] = [readPosition(report?.received ?? '') ?? 0n, readPosition(replica.log ?? '') ?? 0n];
      const isReady = replica.cut !== true && replica.impaired?.cause !== 'blocked' && report?.readOnly !== true;
      return { node: replica.node, timeline: replica.term ?? 0, position, replayed, isReady };
    })
    // Among equals, the one with least to replay is promoted soonest.
    .toSorted(
      (a, b) =>
        b.timeline - a.timeline ||
        Number(b.position - a.position) ||
        Number(b.isReady) - Number(a.isReady) ||
        Number(b.replayed - a.replayed),
    );
  const stopOf = (node: string) => facts.find((one) => one.node.name === node)?.stop ?? null;
  // One that does not start has a warning of its own.
  const stopped = replicas.filter(({ kind, node }) => kind === 'stopped' && canStart(stopOf(node)));
  // An old primary that another has replaced would split the cluster.
  const newest = Math.max(...replicas.map(({ term }) => term ?? 0));
  const [only, rival] = replicas.filter(({ leads, term }) => leads === true && (term ?? newest) === newest);
  const primary = rival === undefined ? stopped.find((one) => one === only) : undefined;
  const [best] = standbys;
  if (best === undefined) {
    const server = primary ?? stopped.find(({ leads }) => leads !== true);
    return server === undefined ? {} : advise(lab, 'Start a server', actionRemedy('start-server', server.node));
  }
  const behind = standbys.filter(({ timeline, position }) => timeline < best.timeline || position < best.position);
  const lacks = behind.map(({ node, timeline, position }) =>
    timeline < best.timeline
      ? ` ${node} is on an older timeline.`
      : ` ${node} lacks ${(best.position - position).toLocaleString('en')} bytes of its write-ahead log.`,
  );
  const equals = standbys.filter((one) => !behind.includes(one) && one.isReady).map(({ node }) => node);
  const most = behind.length === 0 ? '' : `, which ${equals.length > 1 ? 'have' : 'has'} received most`;
  const promote = best.isReady
    ? `Promote ${listed(equals, 'or')}${most}: ${quoted(lab, actionRemedy('promote', best.node))}`
    : `Repair ${best.node}${most}, and then promote it`;
  const advice = lacks.length === 0 && primary === undefined && best.isReady ? promote : `${promote}.${lacks.join('')}`;
  const remedies = best.isReady ? [actionRemedy('promote', best.node)] : [];
  if (primary === undefined) return { fix: advice, remedies };
  const start = actionRemedy('start-server', primary.node);
  return {
    fix: `${advice} Or start the server on ${primary.node} again, which keeps all its writes: ${quoted(lab, start)}`,
    remedies: [start, ...remedies],
  };
}
