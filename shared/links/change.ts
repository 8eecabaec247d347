import type { LabView } from '../model/lab.ts';
import type { LabLink } from '../model/link.ts';
import { compareNames } from '../text/name-order.ts';
import { isFaultFree, cutsAllPorts, listNetworkLinks, withNetworkLinks } from './reach.ts';
import { omitKeys } from '../omit-keys.ts';

/**
 * Returns the link faults that result from applying the requested links to the current faults.
 * - A fault replaces an earlier fault of the same direction, network and port. However, a timed fault does not replace
 *   a permanent one: both are listed.
 * - A requested link without delay, loss or rate limit removes the faults on its port, or on all ports if it names
 *   none.
 */
export function applyLinkFaults(currentFaults: readonly LabLink[], requestedLinks: readonly LabLink[]): LabLink[] {
  const getDirectionKey = ({ network, from, to }: LabLink) => JSON.stringify([network, from, to]);
  const faultsByDirection = new Map<string, readonly LabLink[]>();
  for (const link of currentFaults)
    faultsByDirection.set(getDirectionKey(link), [...(faultsByDirection.get(getDirectionKey(link)) ?? []), link]);
  for (const link of requestedLinks) {
    const remainingFaults = (faultsByDirection.get(getDirectionKey(link)) ?? []).filter(
      (earlierFault) => !replaces(link, earlierFault),
    );
    faultsByDirection.set(getDirectionKey(link), isFaultFree(link) ? remainingFaults : [...remainingFaults, link]);
  }
  return [...faultsByDirection.values()].flat();
}

/** Whether a requested link replaces an earlier fault of the same direction and network. */
function replaces(link: LabLink, earlierFault: LabLink): boolean {
  if (isFaultFree(link)) return link.port === undefined || link.port === earlierFault.port;
  return link.port === earlierFault.port && (!isTimed(link) || isTimed(earlierFault));
}

function isTimed({ until }: LabLink): boolean {
  return until !== undefined;
}

/**
 * Returns the link faults after a partition, which consists of `cuts`. In the networks of these cuts, earlier cuts are
 * removed, so that the lab is split only as requested. Cuts of a single port stay. A timed partition removes only timed
 * cuts.
 */
export function applyPartition(currentFaults: readonly LabLink[], cuts: readonly LabLink[]): LabLink[] {
  const partitionedNetworks = new Set(cuts.map(({ network }) => network));
  const isPermanent = !cuts.some(isTimed);
  const isReplaced = (earlierFault: LabLink) =>
    cutsAllPorts(earlierFault) &&
    partitionedNetworks.has(earlierFault.network) &&
    (isPermanent || isTimed(earlierFault));
  return applyLinkFaults(
    currentFaults.filter((earlierFault) => !isReplaced(earlierFault)),
    cuts,
  );
}

/** Returns the faults with all timed ones made permanent. */
export const makeFaultsPermanent = (currentFaults: readonly LabLink[]): LabLink[] =>
  currentFaults.map((link) => omitKeys(link, 'until'));

/** Sorts faults and their keys, so that equal lists have equal JSON. */
export const normaliseLinks = (links: readonly LabLink[]): LabLink[] =>
  links
    .map(({ from, to, delayMs, loss, network, ...optionalFields }) => ({
      from,
      to,
      delayMs,
      loss,
      ...Object.fromEntries(Object.entries(optionalFields).toSorted(([a], [b]) => compareNames(a, b))),
      network,
    }))
    .toSorted(
      (a: LabLink, b: LabLink) =>
        compareNames(a.network, b.network) ||
        compareNames(a.from, b.from) ||
        compareNames(a.to, b.to) ||
        (a.port ?? 0) - (b.port ?? 0) ||
        (a.until ?? 0) - (b.until ?? 0),
    );

/** Returns a view with exactly these faults, e.g. for a forecast. */
export function viewWithLinks(view: LabView, faults: readonly LabLink[]): LabView {
  const networks = view.networks.map((network) => withNetworkLinks(network, listNetworkLinks(faults, network.role)));
  return { ...view, networks };
}
