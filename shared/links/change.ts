import type { LabView } from '../model/lab.ts';
import type { LabLink } from '../model/link.ts';
import { compareNames } from '../text/name-order.ts';
import { isFaultFree, isWholeCut, listNetworkLinks, withNetworkLinks } from './reach.ts';
import { omitKeys } from '../omit-keys.ts';

/**
 * Returns the link faults that result from applying `requested` to `before`.
 * - A fault replaces an earlier fault of the same direction, network and port. However, a timed fault does not replace
 *   a permanent one: both are listed.
 * - A requested link without delay, loss or rate limit removes the faults on its port, or on all ports if it names
 *   none.
 */
export function applyLinkFaults(before: readonly LabLink[], requested: readonly LabLink[]): LabLink[] {
  const keyOf = ({ network, from, to }: LabLink) => JSON.stringify([network, from, to]);
  const faultsByDirection = new Map<string, readonly LabLink[]>();
  for (const link of before) faultsByDirection.set(keyOf(link), [...(faultsByDirection.get(keyOf(link)) ?? []), link]);
  for (const link of requested) {
    const remainingFaults = (faultsByDirection.get(keyOf(link)) ?? []).filter(
      (earlierFault) => !replaces(link, earlierFault),
    );
    faultsByDirection.set(keyOf(link), isFaultFree(link) ? remainingFaults : [...remainingFaults, link]);
  }
  return [...faultsByDirection.values()].flat();
}

/**
 * Whether a requested link replaces an earlier fault of the same direction and network. A fault with an expiry time
 * (`until`) is timed, and replaces only other timed faults.
 */
function replaces(link: LabLink, earlierFault: LabLink): boolean {
  if (isFaultFree(link)) return link.port === undefined || link.port === earlierFault.port;
  return link.port === earlierFault.port && (link.until === undefined || earlierFault.until !== undefined);
}

/**
 * Returns the link faults after a partition, which consists of `cuts`. In the networks of these cuts, the earlier cuts
 * of all ports (`isWholeCut`) are removed, so that the lab is split only as requested. A timed partition removes only
 * timed cuts.
 */
export function applyPartition(before: readonly LabLink[], cuts: readonly LabLink[]): LabLink[] {
  const networks = new Set(cuts.map(({ network }) => network));
  const isPermanent = cuts.every(({ until }) => until === undefined);
  const isReplaced = (earlierFault: LabLink) =>
    isWholeCut(earlierFault) && networks.has(earlierFault.network) && (isPermanent || earlierFault.until !== undefined);
  return applyLinkFaults(
    before.filter((earlierFault) => !isReplaced(earlierFault)),
    cuts,
  );
}

/** Returns the faults with all timed ones made permanent. */
export const makeFaultsPermanent = (before: readonly LabLink[]): LabLink[] =>
  before.map((link) => omitKeys(link, 'until'));

/** Sorts faults and their keys, so that equal lists have equal JSON. */
export const normaliseLinks = (links: readonly LabLink[]): LabLink[] =>
  links
    .map(({ from, to, delayMs, loss, network, ...optional }) => ({
      from,
      to,
      delayMs,
      loss,
      ...Object.fromEntries(Object.entries(optional).toSorted(([a], [b]) => compareNames(a, b))),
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
