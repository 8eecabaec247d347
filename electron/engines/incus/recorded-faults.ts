import type { LabLink } from '../../../shared/model/link.ts';
import type { FoundNode } from '../found-resources.ts';
import { labelKeys } from '../labels.ts';
import { parseStoredLinks } from '../link-program.ts';
import type { IncusApi } from './api.ts';
import { createRecord, findRecord, removeRecord, updateRecordFacts, type IncusRecord } from './records.ts';

/**
 * The link faults of an Incus node. The program `quorate-links` applies them in the node. They are pending while the
 * node does not run.
 */
export interface RecordedFaults {
  /** The recorded faults, including those that have expired. */
  readonly faults: readonly LabLink[];
  /** The tag of Quorate's `net` image, which provides `quorate-links`. */
  readonly netImageTag: string;
}

type FaultedNode = Pick<FoundNode, 'id' | 'name' | 'lab' | 'state' | 'since'>;

/**
 * Returns the name of the record (an Incus profile) that stores a node's faults. The record that describes the node
 * itself cannot hold them, because Incus sends each change of that record to the node's host, which may be offline.
 */
const getRecordName = ({ name }: Pick<FaultedNode, 'name'>): string => `${name}-links`;

/**
 * Reads a node's faults from its record. Returns null if there is no record, or if the record is out of date: it
 * belongs to an earlier node with the same name, or the node has since been restarted outside Quorate, which ended
 * `quorate-links`.
 */
export function readRecordedFaults(node: FaultedNode, records: readonly IncusRecord[]): RecordedFaults | null {
  const { facts } = records.find(({ kind, name }) => kind === 'links' && name === getRecordName(node)) ?? {};
  const links = parseStoredLinks(facts?.['links']);
  if (facts === undefined || links === null || facts['id'] !== node.id) return null;
  const { since: startedAt } = node;
  const wasRestarted = node.state === 'running' && facts['since'] !== String(startedAt);
  return wasRestarted ? null : { faults: links, netImageTag: facts['image'] ?? '' };
}

/**
 * Stores a node's faults in its record, or removes the record if there are none. A paused node keeps an empty record,
 * because its `quorate-links` still has to be stopped when it resumes.
 */
export async function storeRecordedFaults(
  api: IncusApi,
  node: FaultedNode,
  { faults, netImageTag }: RecordedFaults,
): Promise<void> {
  const name = getRecordName(node);
  if (faults.length === 0 && node.state !== 'paused') return removeRecord(api, name);
  const startTimeFact = node.state === 'running' ? { since: String(node.since) } : {};
  const facts = { id: node.id, links: JSON.stringify(faults), image: netImageTag, ...startTimeFact };
  if ((await findRecord(api, name)) !== null) return updateRecordFacts(api, name, facts);
  return createRecord(api, { name, kind: 'links', facts, labels: { [labelKeys.lab]: node.lab } });
}

/** Removes the record of a node's faults. */
export const removeRecordedFaults = (api: IncusApi, node: Pick<FaultedNode, 'name'>): Promise<void> =>
  removeRecord(api, getRecordName(node));
