import type { Warning } from '../../../../../shared/model/warning.ts';
import { actionRemedy, type Advice } from '../../../../../shared/verdict/remedy.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';
import type { HasPersisted } from '../../../../core/observers/problem-debouncer.ts';
import { statsSocket, type WatchedServer } from './balancer-source.ts';
import { describeBalancerProblem, type HaproxyBackend, type BalancerFacts } from './facts.ts';

/**
 * How long each state must persist before it is reported. HAProxy marks a server as DOWN after two failed checks, and
 * as UP after one good check. A check without a response takes 2 s. So during a failover, the old server can be UP
 * beside the new one for up to 5 s. When HAProxy starts, all servers are UP.
 */
const debounceMs = { noServer: 500, differs: 4000, several: 6000 };

export interface BalancerWarningFacts {
  readonly balancer: BalancerFacts;
  readonly backends: readonly HaproxyBackend[];
  /** The nodes that are promoted according to Pacemaker, or null if that is unknown. */
  readonly promoted: readonly string[] | null;
}

/** Returns the warnings about a load balancer, and about differences between its view and Pacemaker's. */
export function listBalancerWarnings(facts: BalancerWarningFacts, hasPersisted: HasPersisted): readonly Warning[] {
  const condition = describeBalancerProblem(facts.balancer);
  return condition === null
    ? listBackendWarnings(facts, hasPersisted)
    : [unavailableWarning(facts.balancer, condition)];
}

/** Warns about each backend that has no server, several, or another one than Pacemaker has promoted. */
function listBackendWarnings(
  { balancer, backends, promoted }: BalancerWarningFacts,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const { node, answers, stats } = balancer;
  if (!answers) return [];
  return backends.flatMap(({ name, database, short }): readonly Warning[] => {
    const servers = stats.find((one) => one.name === name)?.servers;
    if (servers === undefined) return [];
    const up = servers.filter((server) => server.up);
    const upNames = up.map((server) => server.name);
    if (upNames.length === 0) {
      if (!hasPersisted(`${name} none`, debounceMs.noServer)) return [];
      // `MAINT` means that a server was disabled by hand, so that its last check says nothing.
      const describeCheck = ({ status, check }: WatchedServer) => (status === 'MAINT' ? status : (check ?? status));
      const checks = servers.map((server) => `${server.name} ${describeCheck(server)}`).join(', ');
      const message = `${node} has no server for ${short} (${checks}), so clients cannot connect.`;
      const disabledPromoted = servers.find(
        (server) => server.status === 'MAINT' && promoted?.includes(server.name) === true,
      );
      const advice =
        disabledPromoted === undefined
          ? { fix: 'Check in `pcs status` why no server is promoted.' }
          : adviseCommandOnNode(
              node,
              `${disabledPromoted.name} is promoted, but disabled in HAProxy. Enable it`,
              formatSocketCommand(`enable server ${name}/${disabledPromoted.name}`),
            );
      return [{ code: 'balancer/no-server', message, ...advice, node, peers: [], database }];
    }
    if (up.length > 1) {
      const why = explainSeveralServers({ name, up }, promoted, hasPersisted);
      if (why === null) return [];
      const message = `${node} considers ${formatList(upNames)} active in ${short}, and sends clients to each in turn. ${why.text}`;
      return [{ code: 'balancer/several-servers', message, ...why.advice, node, database }];
    }
    if (promoted === null || promoted.length !== 1 || promoted[0] === upNames[0]) return [];
    if (!hasPersisted(`${name} differs`, debounceMs.differs)) return [];
    const message = `${node} sends clients of ${short} to ${formatList(upNames)}, but Pacemaker promoted ${formatList(promoted)}.`;
    return [
      { code: 'balancer/differs', message, fix: 'Compare `pcs status` with `show stat` of HAProxy.', node, database },
    ];
  });
}

/**
 * Explains why several servers of a backend are UP. There are three cases: the check only connects; several servers
 * accept writes (split brain); or HAProxy has not noticed a change yet. Returns null while the state may still be part
 * of a failover, or of HAProxy's start.
 */
function explainSeveralServers(
  { name: backend, up }: { readonly name: string; readonly up: readonly WatchedServer[] },
  promoted: readonly string[] | null,
  hasPersisted: HasPersisted,
): { readonly text: string; readonly advice: Advice } | null {
  // `L4OK` is the result of a check that only connects. `L7OK` means that the server has accepted the test write.
  if (up.every(({ check }) => check === 'L4OK')) {
    const text = 'Its check only opens a connection, which standbys also accept. They refuse the writes of clients.';
    return {
      text,
      advice: { fix: 'Use a check that only the active server passes', remedies: [actionRemedy('transact-check')] },
    };
  }
  // The last check can predate a failover. By the end of the debounce delay, there is a newer one.
  const writableServers = up.filter(({ check }) => check === 'L7OK').map(({ name }) => name);
  const persists = hasPersisted(`${backend} takes writes ${writableServers.join(' ')}`, debounceMs.several);
  const areSeveralPromoted = writableServers.filter((name) => promoted?.includes(name)).length > 1;
  if (writableServers.length > 1 && (persists || areSeveralPromoted)) {
    const text = `${writableServers.length === 2 ? 'Both accept' : `${formatList(writableServers)} accept`} writes: the database is split.`;
    return { text, advice: { fix: 'Demote one of them.' } };
  }
  if (!hasPersisted(`${backend} several`, debounceMs.several)) return null;
  const unpromotedServers = up.filter(({ name }) => promoted?.includes(name) !== true);
  const statuses = (unpromotedServers.length > 0 ? unpromotedServers : up).map(
    ({ name, status, check }) => `${name} ${formatStatus(status, check)}`,
  );
  let promotionText: string;
  if (promoted === null) promotionText = 'It is unknown which of them Pacemaker promoted';
  else if (promoted.length === 0) promotionText = 'Pacemaker promoted none of them';
  else promotionText = `Pacemaker promoted ${formatList(promoted)}`;
  const delayNote = promoted?.length === 1 ? ': HAProxy has not noticed yet' : '';
  return {
    text: `${promotionText}${delayNote} (${statuses.join(', ')}).`,
    advice: { fix: 'Compare `pcs status` with `show stat` of HAProxy.' },
  };
}

const formatStatus = (status: string, check: string | null): string => (check === null ? status : `${status} ${check}`);

const formatSocketCommand = (request: string): string => `echo '${request}' | socat - ${statsSocket}`;

const adviseCommandOnNode = (node: string, lead: string, command: string): Advice => ({
  fix: `${lead}, on ${node}: \`${command}\``,
  remedies: [{ do: 'type', node, command }],
});

const unavailableWarning = (balancer: BalancerFacts, condition: string): Warning => ({
  code: 'balancer/away',
  message: `${balancer.node} ${condition}, so clients cannot reach the databases, and standbys do not replicate.`,
  ...suggestBalancerRepair(balancer),
  node: balancer.node,
});

function suggestBalancerRepair({ node, state, cut, absent }: BalancerFacts): Advice {
  if (state === null || state === 'gone')
    return { fix: 'Finish the lab, which creates the node again.', remedies: [{ do: 'finish' }] };
  if (cut) return { fix: `Reconnect ${node}` };
  if (state !== 'running') return { fix: `${state === 'paused' ? 'Resume' : 'Start'} ${node}` };
  return absent
    ? adviseCommandOnNode(node, 'If it does not start, its log says why. Start it', 'sv start haproxy')
    : { fix: `Restart ${node}.`, remedies: [{ do: 'restart', nodes: [node] }] };
}
