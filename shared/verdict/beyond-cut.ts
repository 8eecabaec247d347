import type { LabView } from '../model/lab.ts';
import { KnownLinks } from './known-links.ts';

/**
 * The nodes on which an operator on this one cannot log in, not even through other members. A fault of one port does
 * not prevent that.
 */
export function beyondCut(view: LabView | null, node: string): readonly string[] {
  if (view === null || view.networks.every(({ links }) => links === undefined)) return [];
  const links = new KnownLinks(view);
  const near = new Set([node]);
  const passesOn = (name: string) =>
    view.nodes.some((one) => one.name === name && one.state === 'running' && !one.cut && one.auxiliary === undefined);
  for (const one of near)
    if (one === node || passesOn(one)) for (const { name } of view.nodes) if (!links.isCut(one, name)) near.add(name);
  return view.nodes.map(({ name }) => name).filter((name) => !near.has(name));
}
