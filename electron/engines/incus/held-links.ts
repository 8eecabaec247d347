import type { LabLink } from '../../../shared/model/link.ts';
import type { FoundNode } from '../found.ts';
import { label } from '../labels.ts';
import { readStoredLinks } from '../link-program.ts';
import type { IncusApi } from './api.ts';
import { createRecord, findRecord, removeRecord, setFacts, type ObjectRecord } from './records.ts';

/** The faults that the program in a node applies, or that wait until the node runs. */
export interface Held {
  /** Including those that have ended since. */
  readonly links: readonly LabLink[];
  /** Tag of the image `net`. */
  readonly image: string;
}

type Holder = Pick<FoundNode, 'id' | 'name' | 'lab' | 'state' | 'since'>;

/**
 * It is apart from the record of the node, because Incus passes a change of that one to the node's host, which can be
 * away.
 */
const recordName = ({ name }: Pick<Holder, 'name'>): string => `${name}-links`;

/** The program ends with its node. So if that was restarted by hand, the faults in its record are over. */
export function heldBy(node: Holder, records: readonly ObjectRecord[]): Held | null {
  const { facts } = records.find(({ kind, name }) => kind === 'links' && name === recordName(node)) ?? {};
  const links = readStoredLinks(facts?.['links']);
  if (facts === undefined || links === null || facts['id'] !== node.id) return null;
  const isOver = node.state === 'running' && facts['since'] !== String(node.since);
  return isOver ? null : { links, image: facts['image'] ?? '' };
}

/**
 * Writes the record of a node. It stays while the node is paused without faults, since its program still has to end.
 */
export async function keepHeld(api: IncusApi, node: Holder, { links, image }: Held): Promise<void> {
  const name = recordName(node);
  if (links.length === 0 && node.state !== 'paused') return removeRecord(api, name);
  const since = node.state === 'running' ? { since: String(node.since) } : {};
  const facts = { id: node.id, links: JSON.stringify(links), image, ...since };
  if ((await findRecord(api, name)) !== null) return setFacts(api, name, facts);
  return createRecord(api, { name, kind: 'links', facts, labels: { [label.lab]: node.lab } });
}

export const forgetHeld = (api: IncusApi, node: Pick<Holder, 'name'>): Promise<void> =>
  removeRecord(api, recordName(node));
