import { compareNames } from '../../../shared/text/name-order.ts';
import { LabError } from '../../../shared/errors.ts';
import type { IncusApi } from './api.ts';

/** A member of an Incus cluster, on which nodes can run. */
export interface ClusterHost {
  readonly name: string;
  readonly isOnline: boolean;
  /** The address of its API, e.g. `10.0.0.11:8443`. */
  readonly address: string;
  /** Why it is not online, e.g. `No heartbeat for 25s`. */
  readonly message: string;
}

/** Part of `ClusterMember` of Incus (shared/api/cluster.go). */
interface MemberResponse {
  readonly server_name: string;
  readonly url: string;
  /** `Online`, `Offline`, `Evacuated`, `Blocked`. */
  readonly status: string;
  readonly message: string;
}

/**
 * Lists the cluster's members, sorted by name, and adds their addresses to the client's failover list. A lost member is
 * reported offline only after `cluster.offline_threshold`, 20 s by default.
 */
export async function listHosts(api: IncusApi): Promise<readonly ClusterHost[]> {
  const call = { method: 'GET', path: '/cluster/members', query: { recursion: 1 }, timeout: 10_000 } as const;
  const members = await api.requestJson<readonly MemberResponse[]>({ ...call, purpose: 'list the hosts' });
  const hosts = members.map(({ server_name: name, url, status, message }) => ({
    name,
    message,
    isOnline: status.toLowerCase() === 'online',
    address: new URL(url).host,
  }));
  api.addAddresses(hosts.map(({ address }) => address));
  return hosts.toSorted((a, b) => compareNames(a.name, b.name));
}

/** Creates the error for a call about a node whose host is unresponsive. */
export const createHostOfflineError = (host: string, node: string): LabError =>
  new LabError('engine/unreachable', `${host}, the host of ${node}, does not respond.`, {
    fix: `Repeat this when ${host} is back.`,
  });
