import type { Service, ServiceChange } from '../api.ts';
import type { ClusterServer } from './cluster-server.ts';
import type { ClusterDatabase } from './database.ts';
import type { Identity, Trusted } from './identity.ts';
import type { Paths } from './paths.ts';
import type { PeerRequest } from './peer-client.ts';
import type { Member, Snapshot } from './snapshot.ts';

/** Settings of a member from its bootstrap or join, and from the node's environment. */
export interface MemberSettings {
  readonly electionTimer: number;
  /** Called when the node has left the cluster. Exits this process, after which runit starts a new one. */
  readonly onRemoved: () => void;
}

/** The interface through which the MicroOVN daemon's background tasks and peer server use this node's `NodeMember`. */
export interface LocalMember {
  readonly paths: Paths;
  readonly identity: Identity;
  readonly settings: MemberSettings;
  readonly server: ClusterServer;
  readonly database: ClusterDatabase;
  readonly trusted: readonly Trusted[];
  readonly isForgotten: boolean;
  self(snapshot: Snapshot): Member;
  callMember(address: string, call: PeerRequest): Promise<unknown>;
  answers(member: Member, timeoutMs: number): Promise<boolean>;
  enable(service: Service): Promise<ServiceChange>;
  disable(service: Service, allowLastCentral: boolean): Promise<ServiceChange>;
  adoptAuthority(): Promise<void>;
  leave(): Promise<void>;
}
