import { randomUUID } from 'node:crypto';
import type { Engines } from './engine.ts';
import type { FoundNetwork, FoundResources } from './found-resources.ts';
import { labelKeys } from './labels.ts';
import type { NetworkSpec } from './specs.ts';

// A name can be used again, so whatever remembers a lab also remembers its *lab id*. The id is a label of the lab's
// networks, which come first, go last, and stay when nodes are added, replaced or restored. Snapshots save it.

const derivedIdPrefix = 'network-';
const temporaryIdPrefix = 'temporary-';

/** Creates the id of a new lab. @param isTemporary whether a later process may remove the lab if it is abandoned */
export const createLabId = (isTemporary = false): string => `${isTemporary ? temporaryIdPrefix : ''}${randomUUID()}`;

/** Whether a lab with the name of a temporary lab is one. Earlier releases said so only by the name. */
export const mayBeTemporaryLab = (id: string | null): boolean =>
  id === null || id.startsWith(temporaryIdPrefix) || id.startsWith(derivedIdPrefix);

/** Creates an id for a lab of an earlier release that is restored, so that its records without an id stay its own. */
export const createRestoredLabId = (): string => `${derivedIdPrefix}${randomUUID()}`;

/**
 * Returns a lab's id, or null if it has no network. A lab from an earlier release or from `quorate script` has no such
 * label, so its id is derived from the engine's id of its first network.
 */
export function readLabId({ networks }: Pick<FoundResources, 'networks'>): string | null {
  const labelledId = networks.map(({ labels }) => labels[labelKeys.labId]).find(Boolean);
  const firstNetwork = networks.find(({ labels }) => labels[labelKeys.role] === 'mgmt') ?? networks[0];
  return labelledId ?? (firstNetwork === undefined ? null : `${derivedIdPrefix}${firstNetwork.id}`);
}

/**
 * Queries an engine for the id of the lab that has this name now. Null if there is none. @throws LabError 'engine/*'
 */
export async function fetchLabId(engine: Pick<Engines, 'networks'>, lab: string): Promise<string | null> {
  return readLabId({ networks: (await engine.networks.list()).filter((network) => network.lab === lab) });
}

/** Whether a network is the one that a specification describes, and not that of another lab with the same name. */
export const isSameNetwork = (found: FoundNetwork, { name, subnet, labels }: NetworkSpec): boolean =>
  found.name === name && found.subnet === subnet && readLabId({ networks: [found] }) === labels[labelKeys.labId];

/** Returns the field `labId` of a lab's view or summary. */
export function toLabIdField(resources: Pick<FoundResources, 'networks'>): { readonly labId?: string } {
  const labId = readLabId(resources);
  return labId === null ? {} : { labId };
}

/**
 * Whether a stored record belongs to an earlier lab than the one that has its name now.
 * @param storedId undefined in the records of earlier releases, whose labs have no labelled id
 * @param currentId null or undefined if it is unknown, or if there is no lab
 */
export function isOfEarlierLab(storedId: string | undefined, currentId: string | null | undefined): boolean {
  if (currentId === null || currentId === undefined) return false;
  return storedId === undefined ? !currentId.startsWith(derivedIdPrefix) : storedId !== currentId;
}
