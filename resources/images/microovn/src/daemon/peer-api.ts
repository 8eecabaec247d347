import type { CertificateName, MicroOvnService } from '../api.ts';
import type { KeyPair } from './x509.ts';
import type { TrustedMember } from './identity.ts';

/** The REST interface between members, on port 6686. All requests except the join need a member's certificate. */

/** Body of `POST /core/internal/cluster`, sent with the joiner's own new server certificate. */
export interface JoinRequest {
  readonly name: string;
  readonly address: string;
  /** The secret from the join token. */
  readonly secret: string;
  /** The services of the new member. `null` for the default ones. */
  readonly services: readonly MicroOvnService[] | null;
  /** The address of the new member's Geneve tunnels. */
  readonly encapIp: string;
  readonly extensions: readonly string[];
}

/** Response to `POST /core/internal/cluster`: everything that a new member needs. */
export interface JoinResponse {
  /** The certificate and key that all members of the cluster share. */
  readonly cluster: KeyPair;
  /** The certificate authority that signs the certificates of OVN's services. */
  readonly authority: KeyPair;
  readonly members: readonly TrustedMember[];
  readonly services: readonly MicroOvnService[];
  /** The addresses, without a port, of the members that run the service `central`. */
  readonly centrals: readonly string[];
}

/** Response to `PUT /core/internal/certificates`: the results for this member's service certificates. */
export interface PeerReissueResponse {
  readonly services: readonly { readonly name: CertificateName; readonly success: boolean }[];
}

/** API extensions of this version. All members of a cluster have the same. */
export const EXTENSIONS: readonly string[] = ['internal:runtime_extension_v1', 'custom_encapsulation_ip'];
/** The versions of the two schemas of MicroOVN's cluster database, which MicroOVN calls internal and external. */
export const SCHEMA_VERSIONS = { internal: 1, external: 1 } as const;
