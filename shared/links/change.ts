import type { LabView } from '../model/lab.ts';
import type { LabLink } from '../model/link.ts';
import { compareNames } from '../text/name-order.ts';
import { isNormal, isWholeCut, linksIn, networkWith } from './reach.ts';
import { without } from '../without.ts';

/**
 * The faults after these were asked for. A fault replaces that of the same direction, network and port, except that one
 * with an end leaves a lasting one in place. A normal link without a port also repairs all ports.
 */
export function withLinks(before: readonly LabLink[], wanted: readonly LabLink[]): LabLink[] {
  const keyOf = ({ network, from, to }: LabLink) => JSON.stringify([network, from, to]);
  const directions = new Map<string, readonly LabLink[]>();
  for (const link of before) directions.set(keyOf(link), [...(directions.get(keyOf(link)) ?? []), link]);
  for (const link of wanted) {
    const kept = (directions.get(keyOf(link)) ?? []).filter((old) => !replaces(link, old));
    directions.set(keyOf(link), isNormal(link) ? kept : [...kept, link]);
  }
  return [...directions.values()].flat();
}

function replaces(link: LabLink, old: LabLink): boolean {
  if (isNormal(link)) return link.port === undefined || link.port === old.port;
  return link.port === old.port && (link.until === undefined || old.until !== undefined);
}

/**
 * The faults after a partition. It replaces the earlier cuts in its networks, so that the lab has exactly this shape.
 * One with an end leaves lasting cuts in place.
 */
export function withPartition(before: readonly LabLink[], cuts: readonly LabLink[]): LabLink[] {
  const networks = new Set(cuts.map(({ network }) => network));
  const isLasting = cuts.every(({ until }) => until === undefined);
  const isReplaced = (old: LabLink) =>
    isWholeCut(old) && networks.has(old.network) && (isLasting || old.until !== undefined);
  return withLinks(
    before.filter((old) => !isReplaced(old)),
    cuts,
  );
}

/** The faults if those with an end last, too. */
export const withoutEnds = (before: readonly LabLink[]): LabLink[] => before.map((link) => without(link, 'until'));

/** In a fixed order, and with their keys in a fixed order, so that equal lists have equal JSON. */
export const sortedLinks = (links: readonly LabLink[]): LabLink[] =>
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

/** A view with exactly these faults, e.g. for a forecast. */
export function viewWithLinks(view: LabView, all: readonly LabLink[]): LabView {
  const networks = view.networks.map((network) => networkWith(network, linksIn(all, network.role)));
  return { ...view, networks };
}
