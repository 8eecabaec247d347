import { normaliseLinks } from '../../../../shared/links/change.ts';
import type { LabLink } from '../../../../shared/model/link.ts';
import type { FoundResources, FoundNode } from '../../found-resources.ts';
import { labelKeys } from '../../labels.ts';
import type { ListedSidecar, NamedSidecar } from './containers.ts';
import type { SidecarFaults } from './sidecar-faults.ts';
import {
  getNodeApplyingFault,
  filterUnexpiredLinks,
  buildLinkProgram,
  linkSidecarPurpose,
} from '../../link-program.ts';

/** A lab's nodes and networks, together with the sidecars that apply its link faults. */
export interface LabSidecarState extends Omit<FoundResources, 'listingErrors'> {
  readonly engineKind: 'docker' | 'podman';
  /** All link fault sidecars, including stale ones. */
  readonly sidecars: readonly ListedSidecar[];
  /** For each node with faults, its current sidecar and the faults. */
  readonly faultsByNode: readonly SidecarFaults[];
}

/** The change for one node: start `newSidecar` with these faults, then remove `obsoleteSidecars`. */
export interface SidecarReplacement {
  /** Null if the node needs no sidecar, or keeps its current one. */
  readonly newSidecar: NamedSidecar | null;
  readonly faults: readonly LabLink[];
  readonly obsoleteSidecars: readonly ListedSidecar[];
}

/** Finds the current sidecar of a node, with its faults. */
export const findNodeFaults = ({ faultsByNode }: LabSidecarState, node: string) =>
  faultsByNode.find(({ sidecar }) => sidecar.node === node);

/** Lists the lab's unexpired faults, both those in effect and those waiting for their node to start. */
export const listLabFaults = ({ faultsByNode }: LabSidecarState) =>
  filterUnexpiredLinks(faultsByNode.flatMap(({ links }) => links));

/**
 * Plans which sidecars to start and remove so that exactly the desired faults are in effect. Each fault is applied by
 * the sidecar of one of its two nodes, the "holder". Faults that involve a node without a container are dropped. For
 * each node there are three cases:
 * - It needs no sidecar: all its sidecars are removed.
 * - Its faults are unchanged: the current sidecar stays, and stale ones are removed.
 * - Its faults have changed: a new sidecar replaces all existing ones.
 * @param image the sidecar image. The caller omits it if it adds no faults, and the image of an existing sidecar is
 *   then used
 * @param onlyNode restricts the plan to this node
 */
export function planSidecarReplacements(
  labFaults: LabSidecarState,
  desiredFaults: readonly LabLink[],
  image: string | undefined,
  onlyNode?: string,
): SidecarReplacement[] {
  const hasContainer = (name: string) => labFaults.nodes.some(({ node }) => node === name);
  const nodeNames =
    onlyNode === undefined
      ? new Set([...desiredFaults.map(getNodeApplyingFault), ...labFaults.sidecars.map(({ node }) => node)])
      : [onlyNode];
  return [...nodeNames].flatMap((name): SidecarReplacement[] => {
    const links = desiredFaults.filter(
      (link) => getNodeApplyingFault(link) === name && hasContainer(link.from) && hasContainer(link.to),
    );
    const currentFaults = findNodeFaults(labFaults, name);
    const existingSidecars = labFaults.sidecars.filter(({ node }) => node === name);
    const node = labFaults.nodes.find((candidate) => candidate.node === name);
    const imageTag = image ?? currentFaults?.image ?? labFaults.faultsByNode[0]?.image;
    const needsNoSidecar = node === undefined || links.length === 0 || imageTag === undefined;
    if (needsNoSidecar) return [{ newSidecar: null, faults: links, obsoleteSidecars: existingSidecars }];
    const isUnchanged =
      JSON.stringify(normaliseLinks(links)) ===
      JSON.stringify(normaliseLinks(filterUnexpiredLinks(currentFaults?.links ?? [])));
    if (isUnchanged)
      return [
        {
          newSidecar: null,
          faults: links,
          obsoleteSidecars: existingSidecars.filter(({ id }) => id !== currentFaults?.sidecar.id),
        },
      ];
    return [
      {
        newSidecar: buildLinkSidecar(labFaults, node, links, imageTag),
        faults: links,
        obsoleteSidecars: existingSidecars,
      },
    ];
  });
}

/**
 * Builds the specification of a node's next sidecar, numbered after its existing ones.
 * @throws LabError 'input/invalid' if a peer has no address
 */
export function buildLinkSidecar(
  labFaults: LabSidecarState,
  node: FoundNode,
  links: readonly LabLink[],
  image: string,
): NamedSidecar {
  // The names end in a number, e.g. `a-node-1-links-2`.
  const sidecarNumbers = labFaults.sidecars
    .filter((candidate) => candidate.node === node.node)
    .map(({ name }) => Number(/\d+$/.exec(name) ?? 0));
  return {
    name: `${node.name}-${linkSidecarPurpose}-${Math.max(0, ...sidecarNumbers) + 1}`,
    node,
    purpose: linkSidecarPurpose,
    image,
    ...buildLinkProgram(links, labFaults),
    labels: { [labelKeys.linkFaults]: JSON.stringify(links) },
    // A stopped node has no network namespace to join, so its sidecar only stores the faults.
    isIsolated: node.state !== 'running' && node.state !== 'paused',
    joinsNamespaceByPath: labFaults.engineKind === 'podman' && node.state === 'paused',
  };
}
