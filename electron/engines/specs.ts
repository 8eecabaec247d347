import type { EngineNote } from '../../shared/model/engine.ts';
import type { KernelCheck } from '../../shared/model/link.ts';
import type { FoundNode } from './found-resources.ts';

/**
 * What a node needs, named by purpose. Engines translate it to Linux capabilities, devices and writable paths
 * (`docker/needs.ts`).
 */
export type NodeCapability =
  /** Create bridges, and set addresses. */
  | 'net-admin'
  /** Open raw sockets and packet sockets. */
  | 'net-raw'
  /** Use tun devices. */
  | 'tun'
  /** Write to `/proc/sys/net` of its own network. */
  | 'net-settings'
  /** Listen on ports below 1024. */
  | 'low-ports'
  /**
   * Be root for the files, processes and packages of the node. Includes `all-files`, `file-modes`, `become-users` and
   * `other-users`, which recipe folders and stored snapshots can have by themselves.
   */
  | 'root'
  /** Change the owners of files, and read and write the files of other users. */
  | 'all-files'
  /** Run programs as other users. */
  | 'become-users'
  /** Run programs as other users, and send signals to them. */
  | 'other-users'
  /** Change the modes of other users' files. */
  | 'file-modes'
  /** Use more `/dev/shm` than an engine gives by default. */
  | 'shared-memory'
  /** Create network namespaces, as `ip netns` does. Root in such a node can take over the host. */
  | 'namespaces'
  /** Run containers inside the node. Root in such a node can take over the host. */
  | 'containers'
  /** Map root to a user of a container. LXC does that if it can write cgroups. */
  | 'other-roots';

/** What Quorate expects of every engine. */
export type EngineAbility =
  | NodeCapability
  /** Create networks. */
  | 'networks'
  /** Create nodes. */
  | 'nodes'
  /** Let the processes in a node signal each other. */
  | 'signals'
  /** The same in a node that runs with the engine's AppArmor profile. */
  | 'confined-signals'
  /** Apply link faults, and capture packets. */
  | KernelCheck['ability']
  /** Forward packets between nodes in a network with an external route. */
  | 'traffic'
  /** Forward packets between nodes in a network without an external route. */
  | 'internal-traffic'
  /** Let an image build, or the nodes of a lab with `open-network`, reach package servers. */
  | 'downloads'
  | 'ipv6'
  | 'pause'
  | 'memory-limit'
  | 'process-limit';

/**
 * A feature that an engine does not support in its present configuration. The note is shown in the engine's health, and
 * as the error when the feature is needed.
 */
export interface UnsupportedFeature extends Omit<EngineNote, 'blocksLabs'> {
  /** The abilities that are affected. Empty if nothing is certain to fail. */
  readonly missingAbilities: readonly EngineAbility[];
  /** What to do, in sentences. An error has them in its fix, and a note after `why`. */
  readonly advice?: string;
}

/** The description from which an engine creates a network. */
export interface NetworkSpec {
  /** Full name, unique in the engine, e.g. `microovn-1-mgmt`. */
  readonly name: string;
  readonly lab: string;
  /** The network's purpose: `mgmt` or `underlay`. */
  readonly role: string;
  /** CIDR, e.g. `172.28.31.0/24`. */
  readonly subnet: string;
  /** Whether the network has no external route. On Docker, the host then has no address in it either. */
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
   * A volume that several nodes of the lab mount at once, with working locks and FIFOs. It exists as long as one of
   * them does, and snapshots leave it out. Only container engines support it.
   */
  readonly sharedVolume?: VolumeSpec;
  /**
   * Whether the node reuses the volumes of its previous container, with their data. It then also inherits that
   * container's label `added`. Otherwise leftover volumes are deleted and created empty.
   */
  readonly takesOver?: boolean;
  /**
   * Name of a snapshot of this lab. The node starts from the disk saved there instead of from `image`, and with the
   * saved volumes, unless it `takesOver`.
   */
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
  /** The image to run, normally the tag of Quorate's image `net`. */
  readonly image: string;
  readonly command: readonly string[];
  readonly needs: readonly Extract<NodeCapability, 'net-admin' | 'net-raw' | 'tun'>[];
  readonly labels?: Readonly<Record<string, string>>;
}
