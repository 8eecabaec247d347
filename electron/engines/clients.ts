import { LabError } from '../../shared/errors.ts';
import { listLabLinks, withNetworkLinks } from '../../shared/links/reach.ts';
import type { StopSignal } from '../../shared/model/application.ts';
import type { NamedClient } from '../../shared/model/client-node.ts';
import type { LabLink } from '../../shared/model/link.ts';
import type { Millis } from '../../shared/model/observed.ts';
import { toZoneField } from '../../shared/model/zone-layout.ts';
import type { FoundNode, FoundResources } from './found-resources.ts';
import { getLabelledZone, labelKeys, parseAddressLabel } from './labels.ts';
import type { AttachedProcess } from './node-access.ts';

/** A folder of the user's computer that is mounted in a client node. */
export interface ClientMount {
  /** Absolute, on the user's computer. */
  readonly folder: string;
  /** Absolute, in the container. */
  readonly path: string;
  readonly isReadOnly: boolean;
}

/** A server that shares the network of a client node, and is ready before the application starts. */
export interface ClientProxy {
  /** E.g. `HAProxy`. */
  readonly title: string;
  /** The tag of an image that the engine has. */
  readonly image: string;
  readonly command: readonly string[];
  /** Exits with 0 once the proxy can take connections. */
  readonly readyCommand: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
}

/** The description from which an engine creates a client node. */
export interface ClientSpec {
  readonly lab: string;
  /** Short name and host name, e.g. `app`. */
  readonly node: string;
  readonly image: string;
  /** Replaces the image's command, but not its entry point. Empty to keep both. */
  readonly command: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly networks: readonly { readonly name: string; readonly address: string }[];
  readonly mounts: readonly ClientMount[];
  /** Default: that of the image. */
  readonly workingFolder?: string;
  /** Files to create before the command starts. Every user of the container can read them. */
  readonly files: readonly { readonly path: string; readonly content: string | Uint8Array }[];
  readonly proxy?: ClientProxy;
  readonly labels: Readonly<Record<string, string>>;
}

/** A line of a client node's output, as the engine has logged it. */
export interface ClientLogLine {
  readonly at: Millis;
  /** The engine's exact time of the line, from which a later read continues. */
  readonly cursor: string;
  readonly text: string;
}

/**
 * Runs *client nodes*: containers from the user's images on a lab's networks. They have the labels of sidecars, so no
 * version of Quorate takes them for nodes, and every version removes them with their lab. Listings report them with the
 * lab's networks, and link faults can name them.
 */
export interface EngineClients {
  /** Checks that the engine can run such a client, without creating anything. @throws LabError 'input/*' */
  check(spec: Pick<ClientSpec, 'image' | 'command' | 'mounts'>): Promise<void>;
  /** Creates a client node without starting it. On failure, nothing is left. @throws LabError 'engine/*' */
  create(spec: ClientSpec): Promise<FoundNode>;
  /**
   * Starts a client node that {@link create} has returned, with the faults that its links already have, and attaches to
   * the streams of its command. Its stdin closes if this process dies.
   * @throws LabError 'command/failed' if its proxy does not get ready | 'engine/*'
   */
  start(client: FoundNode, spec: ClientSpec, signal: AbortSignal): Promise<AttachedProcess>;
  /** Lists the client nodes of one lab or all labs. */
  list(lab?: string): Promise<readonly FoundNode[]>;
  /** Reads the last lines of a client node's output. @param cursor only lines after the one with this cursor */
  readLog(
    client: FoundNode,
    options: { readonly maxLines: number; readonly cursor?: string },
  ): Promise<readonly ClientLogLine[]>;
  /** Sends a signal to a client node's application. Succeeds if that has exited. @throws LabError 'engine/*' */
  signal(client: FoundNode, signal: StopSignal): Promise<void>;
  /** Kills and removes a client node, with its sidecars and the faults of its links. */
  remove(client: FoundNode): Promise<void>;
  /** Formats the equivalent shell command, with the names of the variables but not their values. */
  formatCommand(spec: ClientSpec): Promise<string>;
}

/**
 * Creates the `EngineClients` of an engine that cannot run containers beside its nodes.
 * @param nodeKind names the kind of node in the error message, e.g. `virtual machines`
 */
export function createUnsupportedClients(nodeKind: string): EngineClients {
  const refuse = () =>
    Promise.reject(
      new LabError('input/invalid', `A container from your image cannot join the network of ${nodeKind}.`, {
        field: 'lab',
        fix: 'Deploy the lab on Docker or Podman.',
      }),
    );
  return {
    check: refuse,
    create: refuse,
    start: refuse,
    list: () => Promise.resolve([]),
    readLog: refuse,
    signal: refuse,
    remove: refuse,
    formatCommand: refuse,
  };
}

/** Lists the client nodes in a listing, each once. */
export const listClientNodes = ({ networks }: Pick<FoundResources, 'networks'>): readonly FoundNode[] => [
  ...new Map(networks.flatMap(({ clients = [] }) => clients).map((client) => [client.id, client])).values(),
];

/** Returns the name and the zone of a client node. */
export const toNamedClient = ({ node, labels }: FoundNode): NamedClient => ({
  name: node,
  ...toZoneField(getLabelledZone(labels)),
});

/** Lists the names and zones of a lab's client nodes. */
export const listNamedClients = (resources: FoundResources): readonly NamedClient[] =>
  listClientNodes(resources).map(toNamedClient);

/** Lists the link faults in a listing that have a client node at one end. */
export const listClientLinks = ({ networks }: Pick<FoundResources, 'networks'>): readonly LabLink[] =>
  listLabLinks({
    networks: networks.map(({ labels, clientLinks = [] }) => ({
      role: labels[labelKeys.role] ?? '',
      links: clientLinks,
    })),
  });

/** Returns a listing in which the client nodes count as nodes, and their link faults as those of the networks. */
export const includeClientNodes = (resources: FoundResources): FoundResources => ({
  ...resources,
  nodes: [...resources.nodes, ...listClientNodes(resources)],
  networks: resources.networks.map((network) =>
    withNetworkLinks(network, [...(network.links ?? []), ...(network.clientLinks ?? [])]),
  ),
});

/** Moves the link faults of client nodes from the networks' `links` to their `clientLinks`, and adds the clients. */
export function separateClientNodes(
  networks: FoundResources['networks'],
  allClients: readonly FoundNode[],
): FoundResources['networks'] {
  return networks.map((network) => {
    const clients = allClients.filter(({ labels }) => network.name in parseAddressLabel(labels));
    if (clients.length === 0) return network;
    const { links = [] } = network;
    const clientLinks = links.filter(({ from, to }) => clients.some(({ node }) => node === from || node === to));
    const memberLinks = links.filter((link) => !clientLinks.includes(link));
    return { ...withNetworkLinks(network, memberLinks), clients, clientLinks };
  });
}
