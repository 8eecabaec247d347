/**
 * The REST interface between the `microovn` command and the daemon of the same node: HTTP/1.1 over a unix socket, with
 * JSON bodies and one request per connection. The socket's mode (0660, root) is the only authentication. The paths
 * follow MicroOVN and microcluster, but the bodies are Quorate's own.
 *
 * A success has the status 200, and the endpoint's response as its body. A failure has any other status, and an
 * {@link ApiError} as its body.
 */

/** Default state directory of the daemon. `--state-dir` and the variable `STATE_DIR` override it. */
export const DEFAULT_STATE_DIR = '/var/snap/microovn/common/state';

/** Name of the control socket inside the state directory. */
export const CONTROL_SOCKET = 'control.socket';

/** TCP port of the daemon (HTTPS, mutual TLS between members). */
export const DAEMON_PORT = 6686;

/** Default lifetime of a join token in seconds: 3 hours. */
export const DEFAULT_TOKEN_SECONDS = 10800;

/** The only key of `microovn config`. */
export const CONFIG_KEYS = ['ovn.central-ips'] as const;

/** Body of every response with an error. */
export interface ApiError {
  /**
   * The cause in MicroOVN's wording, e.g. `Database is not yet initialized`. The command adds a prefix, e.g.
   * `failed to enable service 'switch':`.
   */
  readonly error: string;
  /**
   * The HTTP status: 400 for bad input, 404 for an unknown name or path, 409 for a conflict, 500 for a failure, and 503
   * if the database is not online.
   */
  readonly code: number;
}

/**
 * The state of the node's cluster database.
 * - `uninitialised`: the node has not bootstrapped or joined.
 * - `starting`: the database server or its first connection is coming up.
 * - `online`: it responds.
 * - `offline`: it does not respond, e.g. without quorum.
 * - `waiting`: other members have not been upgraded yet.
 */
export type DatabaseState = 'uninitialised' | 'starting' | 'online' | 'offline' | 'waiting';

/**
 * The error messages of endpoints that need the database while it is not online. The message for `waiting` is not here,
 * because it includes the number of members that have not been upgraded.
 */
export const DATABASE_ERROR_MESSAGES = {
  uninitialised: 'Database is not yet initialized',
  starting: 'Database is still starting',
  offline: 'Database is offline',
} as const satisfies Partial<Record<DatabaseState, string>>;

/** Services of a member. The command also knows `bgp`, but refuses it, because the image does not include BIRD. */
export type MicroOvnService = 'central' | 'chassis' | 'switch';

/** The names under which certificates are issued, in the order in which they are listed and reissued. */
export const CERTIFICATE_NAMES = ['ovnnb', 'ovnsb', 'ovn-northd', 'ovn-controller', 'client'] as const;

/** One of {@link CERTIFICATE_NAMES}. */
export type CertificateName = (typeof CERTIFICATE_NAMES)[number];

/**
 * The role of a member in the cluster database. A member that has just joined is `PENDING` until the next round of
 * heartbeats.
 */
export type MemberRole = 'PENDING' | 'voter' | 'stand-by' | 'spare';

/** The current status of a member; see {@link ClusterMember}. */
export type MemberStatus = 'ONLINE' | 'UNREACHABLE' | 'UPGRADING' | 'NEEDS UPGRADE' | 'NOT TRUSTED' | 'NOT FOUND';

/** Response to `GET /core/1.0/ready`. */
export interface ReadyResponse {
  readonly database: DatabaseState;
  /** Name and address (`ip:6686`) of this member; `null` while `uninitialised`. */
  readonly name: string | null;
  readonly address: string | null;
}

/** Optional settings of a bootstrap or join. Only `microovn init` uses them. */
export interface ControlOptions {
  /**
   * The services to start on this node. Default: all on the first member. Later ones get `central` only while
   * fewer than three members have it.
   */
  readonly services?: readonly MicroOvnService[];
  /** `ovn-encap-ip` of this member. The daemon has a default. */
  readonly encapsulationAddress?: string;
}

/** Body of `POST /core/control`. `name` is the host name, `address` is `ip:port`, IPv6 in brackets. */
export type ControlRequest =
  | (ControlOptions & {
      readonly action: 'bootstrap';
      readonly name: string;
      readonly address: string;
      /** The user's own CA for the OVN certificates. By default, the daemon creates one. */
      readonly ca?: CertificateAuthority;
    })
  | (ControlOptions & {
      readonly action: 'join';
      readonly name: string;
      readonly address: string;
      /** The token as `cluster add` printed it. The daemon decodes it, and reports errors in it. */
      readonly token: string;
    });

/** A certificate authority: both PEM, the key unencrypted. */
export interface CertificateAuthority {
  readonly certificate: string;
  readonly key: string;
}

/** One member in the response to `GET /core/1.0/cluster`. */
export interface ClusterMember {
  readonly name: string;
  /** `ip:port`, IPv6 in brackets. */
  readonly address: string;
  /** PEM of the member's server certificate, ending in a newline. */
  readonly certificate: string;
  readonly role: MemberRole;
  readonly schemaInternalVersion: number;
  readonly schemaExternalVersion: number;
  /** Time of the last heartbeat that the leader could deliver, in milliseconds since 1970. 0 if there was none. */
  readonly lastHeartbeat: number;
  /** The member's status, which is queried each time the list is requested. */
  readonly status: MemberStatus;
  /** Names of API extensions, e.g. `custom_encapsulation_ip`. */
  readonly extensions: readonly string[];
}

/** One member in the response to `GET /1.0/services`. */
export interface MemberServices {
  readonly name: string;
  /** `ip:port`, IPv6 in brackets. */
  readonly address: string;
  /** In any order. The command sorts them. */
  readonly services: readonly MicroOvnService[];
}

/** Response to enabling or disabling a service. The command derives its warnings from this response. */
export interface ServiceChange {
  /** Number of members with `central` after the change. */
  readonly centrals: number;
  /** Whether the target member has written a new environment file. */
  readonly environmentGenerated: boolean;
}

/** A file of the PKI directory. */
export interface PkiFile {
  /** Absolute path, e.g. `/var/snap/microovn/common/data/pki/ovnnb-cert.pem`. */
  readonly path: string;
  readonly present: boolean;
}

/** A service certificate of this member. */
export interface ServiceCertificate {
  readonly cert: PkiFile;
  readonly key: PkiFile;
  /** End of validity in milliseconds since 1970. `null` if the certificate file is missing or unreadable. */
  readonly expires: number | null;
}

/** Response to `GET /1.0/certificates`: the certificates of this member. */
export interface MemberCertificates {
  readonly ca: {
    readonly cert: PkiFile;
    /** Whether the daemon renews the CA automatically. It never renews the user's own CA. */
    readonly autoRenew: boolean;
    readonly expires: number | null;
  };
  /** `null` for a service that is not enabled on this member. Every member has `client`. */
  readonly services: { readonly [N in CertificateName]: ServiceCertificate | null };
}

/** Response to `PUT /1.0/certificates/NAME`. Both lists are in the order of {@link CERTIFICATE_NAMES}. */
export interface ReissueResult {
  readonly reissued: readonly CertificateName[];
  readonly failed: readonly CertificateName[];
}

/** Response to `PUT /1.0/ca`. */
export interface CaResult {
  /**
   * Whether the new CA was installed. If it was rejected or is already in use, `hosts` is empty, and the daemon logs
   * the reason.
   */
  readonly issued: boolean;
  /** The reissued certificates of each member (`host`), in any order. */
  readonly hosts: readonly {
    readonly host: string;
    readonly services: readonly { readonly name: CertificateName; readonly success: boolean }[];
  }[];
  /** One sentence for each member that could not be reached or failed completely. */
  readonly errors: readonly string[];
}

/** The schema version that one member expects, in the response to `GET /1.0/ovsdb/schema/DB/expected/all`. */
export interface ExpectedSchema {
  readonly member: string;
  /** E.g. `7.3.0`. `null` if unknown; `problem` has the reason. */
  readonly version: string | null;
  /** `unreachable`: the member did not respond. `missing-api`: its version does not have this request. */
  readonly problem: 'unreachable' | 'missing-api' | null;
}

/** The two OVN databases, as named in paths. */
export type OvnDatabase = 'nb' | 'sb';

/**
 * All endpoints, as `METHOD path`. In a path, `:x` is a parameter, which the client percent-encodes.
 *
 * Unless its comment says otherwise, an endpoint needs the database, and fails with 503 while that is not online. An
 * endpoint that names a member fails with 404 if there is no such member. The comments list further errors by status
 * and message.
 */
export interface MicroOvnApi {
  /**
   * Forms a new cluster on this node, or joins one. Responds when the services are running. The node must not have a
   * database yet. The daemon validates the name, the address and, for a join, the token. Errors:
   * - 503 `Unable to initialize cluster: Database is online`
   * - 500 `Failed to run post-bootstrap actions: <cause>`, after which the node is reset
   */
  'POST /core/control': { params: NoParameters; query: NoParameters; body: ControlRequest; response: null };

  /** Responds with 200 as soon as the daemon accepts requests, even before a bootstrap. */
  'GET /core/1.0/ready': { params: NoParameters; query: NoParameters; body: null; response: ReadyResponse };

  /**
   * Lists all members in the order of the database, with their current status. Without quorum, it fails with 500 after
   * at most 30 s.
   */
  'GET /core/1.0/cluster': {
    params: NoParameters;
    query: NoParameters;
    body: null;
    response: readonly ClusterMember[];
  };

  /**
   * Removes a member, which can be this one. With `force=true`, it removes the records of an unresponsive member.
   * Errors:
   * - 404 `No remote exists with the given name "x"`
   * - 400 `Cannot leave a cluster with 1 members`
   */
  'DELETE /core/1.0/cluster/:name': { params: { name: string }; query: { force?: 'true' }; body: null; response: null };

  /**
   * Issues a join token for a name. `expireAfterSeconds` may be a fraction; 0 means it never expires. Errors:
   * - 400 `Token name "a_b" is not a valid FQDN: <why>`
   * - 409 `Failed to create "core_token_records" entry: UNIQUE constraint failed: core_token_records.name`
   */
  'POST /core/1.0/tokens': {
    params: NoParameters;
    query: NoParameters;
    body: { readonly name: string; readonly expireAfterSeconds: number };
    response: { readonly token: string };
  };

  /** Services of every member, in the order of the database. */
  'GET /1.0/services': { params: NoParameters; query: NoParameters; body: null; response: readonly MemberServices[] };

  /**
   * Enables a service on the member `target` (default: this one). Errors:
   * - 409 `this service is already enabled`
   * - 404 `Failed to get cluster member for request target name "zzz": CoreClusterMember not found`
   */
  'PUT /1.0/service/:name': {
    params: { name: MicroOvnService };
    query: { target?: string };
    body: null;
    response: ServiceChange;
  };

  /**
   * Disables a service on the member `target` (default: this one). Errors:
   * - 409 `this service is not enabled`
   * - 409 `cannot disable last central node without explicit confirmation`, unless `allowDisableLastCentral=true`
   */
  'DELETE /1.0/service/:name': {
    params: { name: MicroOvnService };
    query: { target?: string; allowDisableLastCentral?: 'true' };
    body: null;
    response: ServiceChange;
  };

  /** Lists the certificates of this member. Error: 500 `open <path of cacert.pem>: no such file or directory`. */
  'GET /1.0/certificates': { params: NoParameters; query: NoParameters; body: null; response: MemberCertificates };

  /**
   * Reissues one certificate of this member, or all. Error: 400 `can't issue certificate for service 'ovnnb', service
   * is not enabled on this member, enabled services: ovn-controller, client`.
   */
  'PUT /1.0/certificates/:name': {
    params: { name: CertificateName | 'all' };
    query: NoParameters;
    body: null;
    response: ReissueResult;
  };

  /** Replaces the CA of the whole cluster with the one in the body. If the body is `null`, the daemon generates one. */
  'PUT /1.0/ca': { params: NoParameters; query: NoParameters; body: CertificateAuthority | null; response: CaResult };

  /**
   * Returns the value of a key, or `null` if it is not set. Error: 400
   * `config key 'foo' is not a recognized config option`.
   */
  'GET /1.0/config': {
    params: NoParameters;
    query: { key: string };
    body: null;
    response: { readonly value: string | null };
  };

  /**
   * Sets a key. Fails with 400 if the key is unknown, or the value is invalid
   * (`configuration for key 'ovn.central-ips' not valid: <why>`).
   */
  'PUT /1.0/config': {
    params: NoParameters;
    query: NoParameters;
    body: { readonly key: string; readonly value: string };
    response: null;
  };

  /** Removes a key. Succeeds if it is not set, but fails with 400 if it is unknown. */
  'DELETE /1.0/config': { params: NoParameters; query: { key: string }; body: null; response: null };

  /**
   * Returns the schema version of the running database. Error: 500 `failed to get OVN Northbound active schema version`
   * (or Southbound).
   */
  'GET /1.0/ovsdb/schema/:database/active': {
    params: { database: OvnDatabase };
    query: NoParameters;
    body: null;
    response: { readonly version: string };
  };

  /** Lists the schema version that each member expects, including members that do not respond. */
  'GET /1.0/ovsdb/schema/:database/expected/all': {
    params: { database: OvnDatabase };
    query: NoParameters;
    body: null;
    response: readonly ExpectedSchema[];
  };
}

/** No parameters. */
export type NoParameters = Readonly<Record<never, never>>;

/** An endpoint by its name in {@link MicroOvnApi}. */
export type Endpoint = keyof MicroOvnApi;

/** The input of an endpoint. */
export interface ApiInput<E extends Endpoint> {
  readonly params: MicroOvnApi[E]['params'];
  readonly query: MicroOvnApi[E]['query'];
  readonly body: MicroOvnApi[E]['body'];
}

/** One handler for each endpoint. The daemon implements them (a missing one does not compile), and tests have fakes. */
export type ApiHandlers = { readonly [E in Endpoint]: (input: ApiInput<E>) => Promise<MicroOvnApi[E]['response']> };
