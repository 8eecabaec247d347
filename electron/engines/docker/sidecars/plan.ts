import { normaliseLinks } from '../../../../shared/links/change.ts';
import type { LabLink } from '../../../../shared/model/link.ts';
import type { FoundResources, FoundNode } from '../../found-resources.ts';
import { labelKeys } from '../../labels.ts';
import type { ListedSidecar, NamedSidecar } from './containers.ts';
import type { SidecarFaults } from './sidecar-faults.ts';
import { getFaultHolder, filterUnexpiredLinks, buildLinkProgram, linksPurpose } from '../../link-program.ts';

/** A lab's nodes and networks, together with the sidecars that apply its link faults. */
export interface LabFaults extends Omit<FoundResources, 'missing'> {
  readonly kind: 'docker' | 'podman';
  /** All link fault sidecars, including stale ones. */
  readonly sidecars: readonly ListedSidecar[];
  readonly held: readonly SidecarFaults[];
}

/** The change for one node: start the sidecar `next` with the faults `links`, then remove the sidecars in `old`. */
export interface SidecarReplacement {
  /** The new sidecar, or null if the node needs none. */
  readonly next: NamedSidecar | null;
  readonly links: readonly LabLink[];
  readonly old: readonly ListedSidecar[];
}

/** Finds the current sidecar of a node, with its faults. */
export const findNodeFaults = ({ held }: LabFaults, node: string) => held.find(({ sidecar }) => sidecar.node === node);

/** Lists the lab's unexpired faults, both those in effect and those waiting for their node to start. */
export const listLabFaults = ({ held }: LabFaults) => filterUnexpiredLinks(held.flatMap(({ links }) => links));

/**
 * Plans which sidecars to start and remove so that exactly the desired faults are in effect. Faults that involve a node
 * without a container are dropped.
 * @param image the sidecar image. If undefined, no new faults are being added, and the image of an existing sidecar is
 *   used
 * @param only restricts the plan to this node
 */
export function planSidecarReplacements(
  lab: LabFaults,
  desired: readonly LabLink[],
  image: string | undefined,
  only?: string,
): SidecarReplacement[] {
  const exists = (name: string) => lab.nodes.some(({ node }) => node === name);
  const names =
    only === undefined ? new Set([...desired.map(getFaultHolder), ...lab.sidecars.map(({ node }) => node)]) : [only];
  return [...names].flatMap((name): SidecarReplacement[] => {
    const links = desired.filter((link) => getFaultHolder(link) === name && exists(link.from) && exists(link.to));
    const held = findNodeFaults(lab, name);
    const existing = lab.sidecars.filter(({ node }) => node === name);
    const node = lab.nodes.find((one) => one.node === name);
    const tag = image ?? held?.image ?? lab.held[0]?.image;
    if (node === undefined || links.length === 0 || tag === undefined) return [{ next: null, links, old: existing }];
    const isSame =
      JSON.stringify(normaliseLinks(links)) === JSON.stringify(normaliseLinks(filterUnexpiredLinks(held?.links ?? [])));
    if (isSame) return [{ next: null, links, old: existing.filter(({ id }) => id !== held?.sidecar.id) }];
    return [{ next: buildLinkSidecar(lab, node, links, tag), links, old: existing }];
  });
}

/**
 * Builds the specification of a node's next sidecar, numbered after its existing ones.
 * @throws LabError 'input/invalid' if a peer has no address
 */
export function buildLinkSidecar(
  lab: LabFaults,
  node: FoundNode,
  links: readonly LabLink[],
  image: string,
): NamedSidecar {
  const numbers = lab.sidecars
    .filter((one) => one.node === node.node)
    .map(({ name }) => Number(/\d+$/.exec(name) ?? 0));
  return {
    name: `${node.name}-${linksPurpose}-${Math.max(0, ...numbers) + 1}`,
    node,
    purpose: linksPurpose,
    image,
    ...buildLinkProgram(links, lab),
    labels: { [labelKeys.links]: JSON.stringify(links) },
    isIsolated: node.state !== 'running' && node.state !== 'paused',
    joinsByPath: lab.kind === 'podman' && node.state === 'paused',
  };
}
