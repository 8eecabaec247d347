/**
 * The REST interface between the `microovn` command and the daemon of the same node: HTTP/1.1 over the unix socket
 * `control.socket` in the state directory, JSON bodies, one request per connection. The socket's mode (0660, root) is
 * the only authentication. Paths follow MicroOVN and microcluster; bodies are our own.
 *
 * Success is status 200 with the endpoint's response as the body (`null` if it has none).
 * Failure is any other status with {@link ApiError}. The daemon sends only the cause, with MicroOVN's message. The
 * command adds its own prefix, e.g. `failed to enable service 'switch': '<cause>'`.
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
   * The cause in MicroOVN's wording, without a prefix and without `Error: `, e.g. `Database is not yet initialized`.
   */
  readonly error: string;
  /**
   * The HTTP status again: 400 bad input, 404 unknown name or path, 409 conflict, 500 failed, 503 {@link
   * DATABASE_TEXT}.
   */
  readonly code: number;
}

/**
 * State of the node's cluster database.
 * `uninitialised` until bootstrap or join; `starting` while the database server or its first connection comes up;
 * `online` if it responds; `offline` if it does not (also without quorum); `waiting` while other members have not
 * yet received an update.
 */
export type DatabaseState = 'uninitialised' | 'starting' | 'online' | 'offline' | 'waiting';

/**
 * The error (503) of endpoints that need the database, by the state of the database.
 * `waiting` reads `Database is waiting for an upgrade: N cluster members have not yet received the update`.
 */
export const DATABASE_TEXT = {
  uninitialised: 'Database is not yet initialized',
  starting: 'Database is still starting',
  offline: 'Database is offline',
} as const satisfies Partial<Record<DatabaseState, string>>;

/** Services of a member. The command also knows `bgp`, but refuses it, because the image does not include BIRD. */
export type MicroOvnService = 'central' | 'chassis' | 'switch';

/** Names under which certificates are issued, in the order `certificates reissue all` and the lists use. */
export const CERTIFICATE_NAMES = ['ovnnb', 'ovnsb', 'ovn-northd', 'ovn-controller', 'client'] as const;

/** One of {@link CERTIFICATE_NAMES}. */
export type CertificateName = (typeof CERTIFICATE_NAMES)[number];

/** Role of a member of the cluster database; `PENDING` from the join to the next heartbeat round. */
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
  /** False if the CA was rejected or is already in use. Then `hosts` is empty, and the daemon logs the reason. */
  readonly issued: boolean;
  /** The reissued certificates of each member, in any order. */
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
 * Every endpoint as `METHOD path`; `:x` in a path is a parameter, percent-encoded by the client. A query parameter that
 * is not given is left out of the URL. In endpoints about a member, 404 means that there is no such member.
 * By default, an endpoint needs the database, and responds with 503 and {@link DATABASE_TEXT} without it.
 */
export interface MicroOvnApi {
  /**
   * Forms a new cluster on this node, or joins one. Responds when the services are running. Must be called
   * without a database; if there is one: 503 `Unable to initialize cluster: Database is online`. The daemon
   * checks name and address (`Cluster member name "my_host" is not a valid FQDN: <why>`) and, for a join, the
   * token (e.g. `illegal base64 data at input byte N`). If a service does not start: 500 `Failed to run
   * post-bootstrap actions: <cause>`, and the node is reset.
   */
  'POST /core/control': { params: NoParameters; query: NoParameters; body: ControlRequest; response: null };

  /** Responds with 200 as soon as the daemon accepts requests, even before a bootstrap. */
  'GET /core/1.0/ready': { params: NoParameters; query: NoParameters; body: null; response: ReadyResponse };

  /** All members in the order of the database, with their current status. Without quorum: 500 after at most 30 s. */
  'GET /core/1.0/cluster': {
    params: NoParameters;
    query: NoParameters;
    body: null;
    response: readonly ClusterMember[];
  };

  /**
   * Removes a member, which can be this one. With `force=true` it does so even if the member is unresponsive, in which
   * case only its records are removed. 404 `No remote exists with the given name "x"`, 400
   * `Cannot leave a cluster with 1 members`.
   */
  'DELETE /core/1.0/cluster/:name': { params: { name: string }; query: { force?: 'true' }; body: null; response: null };

  /**
   * Issues a join token for a name. `expireAfterSeconds` may be a fraction; 0 means it never expires.
   * 400 `Token name "a_b" is not a valid FQDN: <why>`; 409
   * `Failed to create "core_token_records" entry: UNIQUE constraint failed: core_token_records.name`.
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
   * Enables a service on the member `target` (default: this one). 409 `this service is already enabled`, 404
   * `Failed to get cluster member for request target name "zzz": CoreClusterMember not found`.
   */
  'PUT /1.0/service/:name': {
    params: { name: MicroOvnService };
    query: { target?: string };
    body: null;
    response: ServiceChange;
  };

  /**
   * Disables a service on the member `target` (default: this one). 409 `this service is not enabled`, 409
   * `cannot disable last central node without explicit confirmation` unless `allowDisableLastCentral=true`.
   */
  'DELETE /1.0/service/:name': {
    params: { name: MicroOvnService };
    query: { target?: string; allowDisableLastCentral?: 'true' };
    body: null;
    response: ServiceChange;
  };

  /** Certificates of this member. 500 `open <path of cacert.pem>: no such file or directory` without a CA file. */
  'GET /1.0/certificates': { params: NoParameters; query: NoParameters; body: null; response: MemberCertificates };

  /**
   * Reissues one certificate of this member, or all. 400 `can't issue certificate for service 'ovnnb', service
   * is not enabled on this member, enabled services: ovn-controller, client`.
   */
  'PUT /1.0/certificates/:name': {
    params: { name: CertificateName | 'all' };
    query: NoParameters;
    body: null;
    response: ReissueResult;
  };

  /** Replaces the CA of the whole cluster by a new one (`null`) or by the user's own. */
  'PUT /1.0/ca': { params: NoParameters; query: NoParameters; body: CertificateAuthority | null; response: CaResult };

  /** Value of a key, or `null` if it is not set. 400 `config key 'foo' is not a recognized config option`. */
  'GET /1.0/config': {
    params: NoParameters;
    query: { key: string };
    body: null;
    response: { readonly value: string | null };
  };

  /** Sets a key. 400 as above, or `configuration for key 'ovn.central-ips' not valid: <why>`. */
  'PUT /1.0/config': {
    params: NoParameters;
    query: NoParameters;
    body: { readonly key: string; readonly value: string };
    response: null;
  };

  /** Removes a key. Succeeds if it is not set. 400 as for `GET`. */
  'DELETE /1.0/config': { params: NoParameters; query: { key: string }; body: null; response: null };

  /**
   * Schema version of the running database. 500 `failed to get OVN Northbound active schema version` (or
   * Southbound).
   */
  'GET /1.0/ovsdb/schema/:database/active': {
    params: { database: OvnDatabase };
    query: NoParameters;
    body: null;
    response: { readonly version: string };
  };

  /**
   * Schema versions that the members expect, by member name. A member that does not respond is included with its
   * problem.
   */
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
