import type { DatabaseView } from '../model/database.ts';
import type { Replica } from '../model/replica.ts';
import type { VerdictInput } from './verdict-types.ts';

/** The exit code of a process that SIGKILL has ended. */
const killedExitCode = 137;

/** Whether no node runs or is paused. */
export const areAllNodesOff = ({ nodes }: Pick<VerdictInput, 'nodes'>): boolean =>
  nodes.length > 0 && nodes.every(({ state }) => state !== 'running' && state !== 'paused');

/** Whether the lab was switched off, which is no outage: no node runs, and the last one to exit was not killed. */
function isSwitchedOff(lab: VerdictInput): boolean {
  if (!areAllNodesOff(lab)) return false;
  const [lastToExit] = lab.nodes.toSorted((a, b) => (b.since ?? 0) - (a.since ?? 0));
  // A stop that times out ends with a kill too.
  return lastToExit?.exitCode !== killedExitCode || lastToExit.ended === 'stopped';
}

/**
 * Explains why clients certainly cannot write to a database of which no server responds: each server is stopped, or its
 * node is stopped or paused, or the only one is disconnected. Returns null in any other case, and if the lab was
 * switched off. A server of another cluster, or on a node that is no member, does not count.
 */
export function explainServersDown({ replicas, short }: DatabaseView, lab: VerdictInput): string | null {
  const isMember = (node: string) =>
    lab.nodes.every(({ name, state, outside }) => name !== node || (outside !== true && state !== 'created'));
  // An entry of the kind `none` is a client node, which has no replica.
  const servers = replicas.filter(({ kind, foreign }) => kind !== 'none' && foreign !== true);
  const hasClientNode = replicas.some(({ kind, answers }) => kind === 'none' && answers);
  const [first, second] = servers;
  // While the user forms a lab, a database of which no server was seen may not have been created yet.
  const mayNotExist = lab.forming?.isAddition === false && first?.role === null;
  const isOnlyCopy = first !== undefined && second === undefined && hasClientNode && !mayNotExist;
  const condition = isOnlyCopy ? describeAbsence(first) : null;
  if (condition !== null) return `${first?.node} has the only copy, and is ${condition}`;
  const memberServers = servers.filter(({ node }) => isMember(node));
  // A run may still be starting the servers.
  if (lab.state === 'forming' || memberServers.length === 0 || isSwitchedOff(lab)) return null;
  const areAllDown = memberServers.every(({ kind }) => kind === 'stopped' || kind === 'gone' || kind === 'frozen');
  return areAllDown ? `No server of ${short} is running` : null;
}

function describeAbsence({ kind, cut }: Replica): string | null {
  if (kind === 'gone') return 'not running';
  if (kind === 'frozen') return 'paused';
  return cut === true ? 'disconnected' : null;
}
