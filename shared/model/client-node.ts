import type { LabLink } from './link.ts';
import type { NodeAddress, NodeState } from './node.ts';
import type { Millis } from './observed.ts';

/**
 * A *client node*: a container that runs the user's application on a lab's networks, for `quorate run`. It is no member
 * of the cluster, so it is kept apart from the lab's nodes and link faults, from which the headline is calculated.
 */
export interface ClientNodeView {
  /** E.g. `app`. */
  readonly name: string;
  readonly image: string;
  readonly state: NodeState;
  /** When this state began. Null if the engine does not report it. */
  readonly since: Millis | null;
  readonly zone?: string;
  readonly addresses: readonly NodeAddress[];
  /** The title of the proxy that runs beside the application, if it has one. */
  readonly proxy?: string;
  /** The faults of its links, in both directions. */
  readonly links: readonly LabLink[];
  /** The established TCP connections that each node has with it. Missing until they have been counted. */
  readonly connections?: readonly { readonly node: string; readonly count: number }[];
}

/** The parts of a client node that are needed to name it in a link fault or a partition. */
export type NamedClient = Pick<ClientNodeView, 'name' | 'zone'>;

/** The name of a client node unless the user chooses one. */
export const defaultClientName = 'app';

/**
 * Returns a lab in which its client nodes count as auxiliary nodes, so that they can be named alone or by their zone.
 */
export function withClientsAsNodes<
  Lab extends { readonly nodes: readonly object[]; readonly clients?: readonly NamedClient[] },
>(
  lab: Lab,
): Omit<Lab, 'nodes' | 'clients'> & {
  readonly nodes: readonly (Lab['nodes'][number] | (NamedClient & { readonly auxiliary: string }))[];
} {
  const { nodes, clients = [], ...rest } = lab;
  const clientNodes = clients.map(({ name, zone }) => ({
    name,
    auxiliary: 'client',
    ...(zone === undefined ? {} : { zone }),
  }));
  return { ...rest, nodes: [...nodes, ...clientNodes] };
}

/** Lists the nodes that a client node cannot connect to, because all packets are lost in at least one direction. */
export const listNodesCutFromClient = ({ name, links }: Pick<ClientNodeView, 'name' | 'links'>): readonly string[] => [
  ...new Set(
    links.flatMap(({ from, to, loss, port }) =>
      loss === 100 && port === undefined ? [from === name ? to : from] : [],
    ),
  ),
];
