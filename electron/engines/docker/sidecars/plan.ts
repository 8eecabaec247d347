import { sortedLinks } from '../../../../shared/links/change.ts';
import type { LabLink } from '../../../../shared/model/link.ts';
import type { Found, FoundNode } from '../../found.ts';
import { label } from '../../labels.ts';
import type { ListedSidecar, NamedSidecar } from './containers.ts';
import type { Held } from './held-links.ts';
import { holderOf, lasting, linkProgram, linksPurpose } from '../../link-program.ts';

/** A lab with its faults. */
export interface LabFaults extends Omit<Found, 'missing'> {
  readonly kind: 'docker' | 'podman';
  /** All sidecars for faults, also those that do not count. */
  readonly sidecars: readonly ListedSidecar[];
  readonly held: readonly Held[];
}

/** What has to happen on one node. */
export interface Replacement {
  /** Null if it needs no new sidecar. */
  readonly next: NamedSidecar | null;
  readonly links: readonly LabLink[];
  readonly old: readonly ListedSidecar[];
}

/** The sidecar that counts for a node. */
export const heldBy = ({ held }: LabFaults, node: string) => held.find(({ sidecar }) => sidecar.node === node);

/** All faults that act, or wait for their node to start. */
export const linksOf = ({ held }: LabFaults) => lasting(held.flatMap(({ links }) => links));

/**
 * What each node needs so that exactly the wanted faults act. Faults of a node without a container are dropped.
 * @param image default: that of a sidecar of the lab, since only existing faults are wanted then
 * @param only the one node to look at
 */
export function plan(
  lab: LabFaults,
  wanted: readonly LabLink[],
  image: string | undefined,
  only?: string,
): Replacement[] {
  const exists = (name: string) => lab.nodes.some(({ node }) => node === name);
  const names =
    only === undefined ? new Set([...wanted.map(holderOf), ...lab.sidecars.map(({ node }) => node)]) : [only];
  return [...names].flatMap((name): Replacement[] => {
    const links = wanted.filter((link) => holderOf(link) === name && exists(link.from) && exists(link.to));
    const held = heldBy(lab, name);
    const own = lab.sidecars.filter(({ node }) => node === name);
    const node = lab.nodes.find((one) => one.node === name);
    const tag = image ?? held?.image ?? lab.held[0]?.image;
    if (node === undefined || links.length === 0 || tag === undefined) return [{ next: null, links, old: own }];
    const isSame = JSON.stringify(sortedLinks(links)) === JSON.stringify(sortedLinks(lasting(held?.links ?? [])));
    if (isSame) return [{ next: null, links, old: own.filter(({ id }) => id !== held?.sidecar.id) }];
    return [{ next: sidecarFor(lab, node, links, tag), links, old: own }];
  });
}

/** The next sidecar of a node. @throws LabError 'input/invalid' if a peer has no address */
export function sidecarFor(lab: LabFaults, node: FoundNode, links: readonly LabLink[], image: string): NamedSidecar {
  const numbers = lab.sidecars
    .filter((one) => one.node === node.node)
    .map(({ name }) => Number(/\d+$/.exec(name) ?? 0));
  return {
    name: `${node.name}-${linksPurpose}-${Math.max(0, ...numbers) + 1}`,
    node,
    purpose: linksPurpose,
    image,
    ...linkProgram(links, lab),
    labels: { [label.links]: JSON.stringify(links) },
    isApart: node.state !== 'running' && node.state !== 'paused',
    joinsByPath: lab.kind === 'podman' && node.state === 'paused',
  };
}
