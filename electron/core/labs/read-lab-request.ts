import { LabError } from '../../../shared/errors.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { labelKeys } from '../../engines/labels.ts';
import { tryParseJson } from '../../lib/state/state-file.ts';
import { withLayer } from '../../../shared/model/layer.ts';
import { readLabLayer } from '../layers/lab-layer.ts';
import { withInheritedOpenNetwork } from './formerly-open.ts';
import { parseLabelledRequest } from '../../engines/request-label.ts';

/**
 * Reads the request that a lab was deployed with from its labels, but with its current layer. It has markers in
 * place of secrets.
 * @throws LabError 'source/unreadable'
 */
export function readLabRequest(lab: string, resources: FoundResources | null): LabRequest {
  const labelled = [...(resources?.nodes ?? []), ...(resources?.networks ?? [])].find(
    ({ labels }) => labels[labelKeys.request],
  );
  const request = labelled && parseLabelledRequest(labelled)?.request;
  if (resources !== null && request !== undefined) return toCurrentRequest(request, resources);
  throw new LabError('source/unreadable', `The settings of ${lab} cannot be read from its labels.`, {
    fix: `Destroy ${lab}. This still works.`,
  });
}

/** Adds to a request from a label what the label may not say: the layer after an upgrade, and an open network. */
export function toCurrentRequest(
  labelled: LabRequest,
  resources: Pick<FoundResources, 'nodes' | 'networks'>,
): LabRequest {
  const request = withInheritedOpenNetwork(labelled, resources);
  const layer = readLabLayer(resources);
  return layer.layerVersion === request.layerVersion ? request : withLayer(request, layer);
}

/** Parses the request in one container's or network's labels, with any secrets. Null if it cannot be read. */
export function parseRequestLabel(labels: Readonly<Record<string, string>>): LabRequest | null {
  const value = tryParseJson(labels[labelKeys.request] ?? '');
  return typeof value === 'object' ? (value as LabRequest | null) : null;
}
