import type { DatabaseView } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { pendingMemberRole } from '../../../shared/model/members.ts';
import type { Replica } from '../../../shared/model/replica.ts';
import type { LabRequest, Parameter } from '../../../shared/model/request.ts';
import { nodeCommand } from './commands.ts';
import type { NodeCommand } from '../steps/step.ts';

/** The setting `form`, which every recipe has. */
export const formParameter: Parameter = {
  key: 'form',
  title: 'Form the cluster',
  help: 'Otherwise the nodes are only started, and you form the cluster step by step.',
  type: 'boolean',
  default: true,
};

/** Whether a deploy forms the cluster. Labs from before their recipe had the setting `form` were formed. */
export const shouldFormCluster = ({ settings }: Pick<LabRequest, 'settings'>): boolean =>
  settings[formParameter.key] !== false;

/** Whether a lab's cluster has been formed, by its deploy or by the user. */
export const hasFormedCluster = ({
  request,
  view,
}: {
  readonly request: LabRequest;
  readonly view: LabView | null;
}): boolean =>
  shouldFormCluster(request) ||
  (view !== null &&
    view.forming?.isAddition !== false &&
    view.databases.some(({ replicas }) => replicas.some(hasOwnServer)));

/**
 * The marker file of a node that has run all its setup steps. Such a node is never erased by `quorate finish`, and
 * never offered those steps again.
 */
export const memberMarkerFile = '/var/lib/quorate/member';

/** Builds a `GuideStep.probe` from a line for the shell. */
export const shellProbe = (node: string, line: string): NodeCommand => nodeCommand(node, 'sh', '-c', line);

/** Whether a node is known to have a server of this cluster, even if that server does not work. */
export const hasOwnServer = ({ kind, foreign, role }: Replica): boolean =>
  foreign !== true && kind !== 'none' && (role !== null || !['unknown', 'gone', 'frozen'].includes(kind));

/** Whether a node is a member: the product lists it as one, or, if it has no list, one of the node's servers works. */
export function hasJoined(view: LabView, node: string): boolean {
  const { members, databases } = view;
  // A product that assigns the votes of a database keeps its members there, whatever other servers a node has.
  const deciding = databases.filter(({ traits }) => traits.assignsVotes === true);
  const replicas = (deciding.length > 0 ? deciding : databases)
    .flatMap((database) => database.replicas)
    .filter((replica) => replica.node === node);
  if (hasOwnCluster(view, node)) return false;
  if (members.length === 0) return replicas.some(isWorking);
  return members.some((one) => (one.node ?? one.name) === node && one.role !== pendingMemberRole && !one.joining);
}

/**
 * Whether a node has created a cluster of its own: it has a server of another cluster, or it is a second primary. Of
 * two primaries that a cluster manager has promoted, neither is.
 */
export function hasOwnCluster({ databases }: LabView, node: string): boolean {
  const replicas = databases.flatMap((database) => database.replicas).filter((replica) => replica.node === node);
  const isSecondPrimary = (database: DatabaseView) =>
    database.replicas.some((one) => one.node === node && one.kind === 'active') && findFounder(database) !== node;
  const isManaged = replicas.some(({ kind }) => kind === 'leader' || kind === 'voter');
  return replicas.some(({ foreign }) => foreign === true) || (!isManaged && databases.some(isSecondPrimary));
}

/** Whether a server leads, votes, or replicates from its source. */
export const isWorking = ({ answers, kind, connected, sync }: Replica): boolean =>
  answers &&
  (kind === 'standby' ? (sync?.connected ?? connected) === true : ['leader', 'voter', 'active'].includes(kind));

/**
 * Returns the node on which a database was created, as far as the view shows it, or null if it exists nowhere.
 * @param presumedNode stays the answer for as long as it has a server, so that an election changes no step
 */
export function findFounder(database: DatabaseView | undefined, presumedNode?: string): string | null {
  const servers = (database?.replicas ?? []).filter(hasOwnServer);
  const countFollowers = ({ node }: Replica) => servers.filter(({ sync }) => sync?.node === node).length;
  const [leader] = servers
    .filter(({ leads }) => leads === true)
    .toSorted((a, b) => countFollowers(b) - countFollowers(a));
  const presumed = servers.find(({ node, kind }) => node === presumedNode && ['leader', 'voter'].includes(kind));
  const unjoined = ['joining', 'standby'];
  return (presumed ?? leader ?? servers.find(({ kind }) => !unjoined.includes(kind)))?.node ?? null;
}
