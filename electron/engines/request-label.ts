import type { LabRequest } from '../../shared/model/request.ts';
import { separateSecrets, type SeparatedSecrets } from '../lib/secrets/separate-secrets.ts';
import { tryParseJson } from '../lib/state/state-file.ts';
import { labelKeys } from './labels.ts';

/** A node or network, or its specification. */
export interface Labelled {
  readonly labels: Readonly<Record<string, string>>;
}

/** Every view of a lab parses its label, and the search for secrets in a preseed takes much longer than that. */
const parsedByLabel = new Map<string, SeparatedSecrets<LabRequest> | null>();
const maxParsedLabels = 100;

/**
 * Parses the request in the labels of a node or network, or returns null if it cannot be read. Releases up to 0.6.0
 * stored secrets there, which the request has markers for.
 */
export function parseLabelledRequest({ labels }: Labelled): SeparatedSecrets<LabRequest> | null {
  const label = labels[labelKeys.request] ?? '';
  if (!parsedByLabel.has(label)) {
    if (parsedByLabel.size === maxParsedLabels) parsedByLabel.clear();
    const request = tryParseJson(label) as LabRequest | null | undefined;
    const isReadable = typeof request === 'object' && request !== null && Array.isArray(request.then ?? []);
    parsedByLabel.set(label, isReadable ? separateSecrets(request, request.plainFields) : null);
  }
  return parsedByLabel.get(label) ?? null;
}

/** Returns the labels of a node or network with markers in place of any secrets. */
export function getLabelsWithoutSecrets({ labels }: Labelled): Labelled['labels'] {
  const { request, secrets = {} } = parseLabelledRequest({ labels }) ?? {};
  return Object.keys(secrets).length === 0 ? labels : { ...labels, [labelKeys.request]: JSON.stringify(request) };
}
