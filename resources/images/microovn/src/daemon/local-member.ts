import type { MicroOvnService, ServiceChange } from '../api.ts';
import type { ClusterServer } from './cluster-server.ts';
import type { ClusterDatabase } from './database.ts';
import type { MemberIdentity, TrustedMember } from './identity.ts';
import type { MicroOvnPaths } from './paths.ts';
import type { PeerRequest } from './peer-client.ts';
import type { ClusterMemberRow, ClusterContents } from './cluster-contents.ts';

/** Settings of a member from its bootstrap or join, and from the node's environment. */
export interface MemberSettings {
  /** The Raft election timer of new Northbound and Southbound databases, in milliseconds. */
  readonly electionTimer: number;
  /** Called when the node has left the cluster. Exits this process, after which runit starts a new one. */
  readonly onRemoved: () => void;
}

/** This node as a member of the cluster, as the daemon's background tasks and its peer server use it. */
export interface LocalMember {
  readonly paths: MicroOvnPaths;
  readonly identity: MemberIdentity;
  readonly settings: MemberSettings;
  readonly server: ClusterServer;
  readonly database: ClusterDatabase;
  /** The members whose certificates this node accepts. Available without the database. */
  readonly trustedMembers: readonly TrustedMember[];
  /** Whether the other members removed this one by force while it was unreachable. */
  readonly wasRemovedByForce: boolean;
  /** Finds this member's own row in the contents of the cluster database. */
  getOwnRow(contents: ClusterContents): ClusterMemberRow;
  callMember(address: string, call: PeerRequest): Promise<unknown>;
  isResponsive(member: ClusterMemberRow, timeoutMs: number): Promise<boolean>;
  enableService(service: MicroOvnService): Promise<ServiceChange>;
  disableService(service: MicroOvnService, allowLastCentral: boolean): Promise<ServiceChange>;
  /** Reissues the certificates that are not from the cluster's current CA. */
  reissueOutdatedCertificates(): Promise<void>;
  leave(): Promise<void>;
}
