import type { LabView } from '../model/lab.ts';
import type { LabLink } from '../model/link.ts';
import { compareNames } from '../text/name-order.ts';
import { isFaultFree, isWholeCut, listNetworkLinks, withNetworkLinks } from './reach.ts';
import { omitKeys } from '../omit-keys.ts';

/**
 * Returns the link faults that result from applying `requested` to `before`.
 * - A fault replaces an earlier fault of the same direction, network and port. The exception is a timed fault, which
 *   leaves a permanent fault in place.
 * - A fault-free link repairs its port, or all ports if it names none.
 */
export function applyLinkFaults(before: readonly LabLink[], requested: readonly LabLink[]): LabLink[] {
  const keyOf = ({ network, from, to }: LabLink) => JSON.stringify([network, from, to]);
  const directions = new Map<string, readonly LabLink[]>();
  for (const link of before) directions.set(keyOf(link), [...(directions.get(keyOf(link)) ?? []), link]);
  for (const link of requested) {
    const kept = (directions.get(keyOf(link)) ?? []).filter((old) => !replaces(link, old));
    directions.set(keyOf(link), isFaultFree(link) ? kept : [...kept, link]);
  }
  return [...directions.values()].flat();
}

/** Whether a requested link replaces an old fault of the same direction and network. A fault with `until` is timed. */
function replaces(link: LabLink, old: LabLink): boolean {
  if (isFaultFree(link)) return link.port === undefined || link.port === old.port;
  return link.port === old.port && (link.until === undefined || old.until !== undefined);
}

/**
 * Returns the link faults after a partition. The partition replaces the earlier cuts in its networks, so that the lab
 * has exactly this shape. A timed partition leaves permanent cuts in place.
 */
export function applyPartition(before: readonly LabLink[], cuts: readonly LabLink[]): LabLink[] {
  const networks = new Set(cuts.map(({ network }) => network));
  const isPermanent = cuts.every(({ until }) => until === undefined);
  const isReplaced = (old: LabLink) =>
    isWholeCut(old) && networks.has(old.network) && (isPermanent || old.until !== undefined);
  return applyLinkFaults(
    before.filter((old) => !isReplaced(old)),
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
