import type { EngineNote } from '../../shared/model/engine.ts';
import type { FoundNode } from './found-resources.ts';

/**
 * What a node needs, named by purpose. Engines translate it to capabilities, devices and writable paths
 * (`docker/needs.ts`).
 * - `net-admin`: create bridges, set addresses. `net-settings`: write `/proc/sys/net` of its own network.
 * - `net-raw`: raw and packet sockets. `tun`: tun devices. `low-ports`: listen on ports below 1024.
 * - `all-files`: change owners, and read and write files of other users. `file-modes`: change modes of other users'
 *   files.
 * - `become-users`: run programs as other users. `other-users`: also send signals to them.
 * - `shared-memory`: more `/dev/shm` than an engine gives by default.
 * - `namespaces`: create network namespaces, as `ip netns` does. Root in such a node can take over the host.
 * - `containers`: run containers inside the node. Root in such a node can take over the host.
 * - `other-roots`: map root to a user of a container. LXC does that if it can write cgroups.
 */
export type NodeCapability =
  | 'net-admin'
  | 'net-raw'
  | 'tun'
  | 'net-settings'
  | 'low-ports'
  | 'all-files'
  | 'become-users'
  | 'other-users'
  | 'file-modes'
  | 'shared-memory'
  | 'namespaces'
  | 'containers'
  | 'other-roots';

/**
 * What Quorate expects of every engine: granting each `NodeCapability`, and the following.
 * - `networks`, `nodes`: create networks and nodes at all.
 * - `traffic`, `internal-traffic`: forward packets between nodes, in networks with and without an external route.
 * - `downloads`: let an image build reach package servers.
 */
export type EngineAbility =
  | NodeCapability
  | 'networks'
  | 'nodes'
  | 'traffic'
  | 'internal-traffic'
  | 'downloads'
  | 'ipv6'
  | 'pause'
  | 'memory-limit'
  | 'process-limit';

/**
 * A feature that an engine does not support in its present configuration. Its text serves both as a note in the
 * engine's health and as the error when the feature is needed.
 */
export interface UnsupportedFeature extends EngineNote {
  /** The abilities that are affected. Empty if nothing is certain to fail. */
  readonly abilities: readonly EngineAbility[];
}

/** The description from which an engine creates a network. */
export interface NetworkSpec {
  /** Full name, unique in the engine, e.g. `microovn-1-mgmt`. */
  readonly name: string;
  readonly lab: string;
  /** `mgmt`, `underlay`. */
  readonly role: string;
  /** CIDR, e.g. `172.28.31.0/24`. */
  readonly subnet: string;
  /** Whether the network has no external route. */
  readonly internal: boolean;
  readonly labels: Readonly<Record<string, string>>;
}

/** The description from which an engine creates a node. */
export interface NodeSpec {
  /** Container name, unique in the engine, e.g. `microovn-1-node-1`. */
  readonly name: string;
  readonly lab: string;
  /** Short name and host name, e.g. `node-1`. */
  readonly node: string;
  /** The host name, if it differs from `node`, e.g. `openattic01.yourdomain.com`. */
  readonly hostname?: string;
  /** Addresses of other hosts by name, for `/etc/hosts`. */
  readonly hosts?: Readonly<Record<string, string>>;
  readonly image: string;
  /** The node's networks in the order of its interfaces (eth0, eth1). Every address is static. */
  readonly networks: readonly { readonly name: string; readonly address: string }[];
  readonly needs: readonly NodeCapability[];
  /** Enables IPv6 on interfaces that the node creates, if the kernel supports it. */
  readonly ipv6?: boolean;
  readonly memoryMiB: number;
  /** The maximum number of processes. */
  readonly pids: number;
  /** Runs the node as a virtual machine instead of a container. */
  readonly vm?: true;
  /**
   * Folders that outlive the container, e.g. `/var/lib/lxd`, so that the node's image can be replaced and its data
   * kept.
   */
  readonly volumes?: readonly VolumeSpec[];
  /**
   * Reuses the volumes of this node's previous container with their data, and that container's label `added`. Otherwise
   * leftover volumes are deleted and created empty.
   */
  readonly takesOver?: boolean;
  /** Name of a snapshot of this lab. The node starts from the disk and volumes saved there instead of from `image`. */
  readonly snapshot?: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly labels: Readonly<Record<string, string>>;
}

/** A named volume that is mounted in a node. */
export interface VolumeSpec {
  /** Full name, unique in the engine, e.g. `lxd-1-node-1-data`. */
  readonly name: string;
  /** Mount point in the node. */
  readonly path: string;
}

/** A container in the network namespace of a node. */
export interface SidecarSpec {
  readonly node: Pick<FoundNode, 'id' | 'name' | 'lab' | 'node'>;
  /**
   * The sidecar's purpose, e.g. `capture`. Its container name consists of the node's name, the purpose and a random
   * suffix.
   */
  readonly purpose: string;
  /** Tag of the image `net`. */
  readonly image: string;
  readonly command: readonly string[];
  readonly needs: readonly Extract<NodeCapability, 'net-admin' | 'net-raw' | 'tun'>[];
  readonly labels?: Readonly<Record<string, string>>;
}
