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
  /** Called when the node is not a member any more. Ends this process; runit starts a new one. */
  readonly onRemoved: () => void;
}

/** What the background tasks and the peer server use of the `NodeMember` that starts them. */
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
  answers(member: Member, limit: number): Promise<boolean>;
  enable(service: Service): Promise<ServiceChange>;
  disable(service: Service, allowLastCentral: boolean): Promise<ServiceChange>;
  adoptAuthority(): Promise<void>;
  leave(): Promise<void>;
}
