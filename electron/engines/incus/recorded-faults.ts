import type { LabLink } from '../../../shared/model/link.ts';
import type { FoundNode } from '../found-resources.ts';
import { labelKeys } from '../labels.ts';
import { parseStoredLinks } from '../link-program.ts';
import type { IncusApi } from './api.ts';
import { createRecord, findRecord, removeRecord, updateRecordFacts, type IncusRecord } from './records.ts';

/**
 * The link faults that the `quorate-links` program in an Incus node applies, or that are pending until the node runs.
 */
export interface RecordedFaults {
  /** The recorded faults, including those that have expired. */
  readonly links: readonly LabLink[];
  /** The tag of the image `net`, which provides the program. */
  readonly image: string;
}

type FaultedNode = Pick<FoundNode, 'id' | 'name' | 'lab' | 'state' | 'since'>;

/**
 * Returns the name of the record (an Incus profile) that stores a node's faults. The node's own record is not used for
 * this, because Incus sends each change of it to the node's host, which may be offline.
 */
const getRecordName = ({ name }: Pick<FaultedNode, 'name'>): string => `${name}-links`;

/**
 * Reads a node's faults from its record, or returns null if it has none. A record is ignored in two cases. Its `id`
 * belongs to an earlier node with the same name. Or its `since`, the start time of the node, shows a restart outside
 * Quorate, which ended `quorate-links`.
 */
export function readRecordedFaults(node: FaultedNode, records: readonly IncusRecord[]): RecordedFaults | null {
  const { facts } = records.find(({ kind, name }) => kind === 'links' && name === getRecordName(node)) ?? {};
  const links = parseStoredLinks(facts?.['links']);
  if (facts === undefined || links === null || facts['id'] !== node.id) return null;
  const wasRestarted = node.state === 'running' && facts['since'] !== String(node.since);
  return wasRestarted ? null : { links, image: facts['image'] ?? '' };
}

/**
 * Stores a node's faults in its record, or removes the record if there are none. A paused node keeps an empty record,
 * because its `quorate-links` still has to be stopped when it resumes.
 */
export async function storeRecordedFaults(
  api: IncusApi,
  node: FaultedNode,
  { links, image }: RecordedFaults,
): Promise<void> {
  const name = getRecordName(node);
  if (links.length === 0 && node.state !== 'paused') return removeRecord(api, name);
  const since = node.state === 'running' ? { since: String(node.since) } : {};
  const facts = { id: node.id, links: JSON.stringify(links), image, ...since };
  if ((await findRecord(api, name)) !== null) return updateRecordFacts(api, name, facts);
  return createRecord(api, { name, kind: 'links', facts, labels: { [labelKeys.lab]: node.lab } });
}

/** Removes the record of a node's faults. */
export const removeRecordedFaults = (api: IncusApi, node: Pick<FaultedNode, 'name'>): Promise<void> =>
  removeRecord(api, getRecordName(node));
