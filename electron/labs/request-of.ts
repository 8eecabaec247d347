import { LabError } from '../../shared/errors.ts';
import type { LabRequest } from '../../shared/model/request.ts';
import type { Found } from '../engines/found.ts';
import { label } from '../engines/labels.ts';

/** The request that a lab was deployed with, from its labels. @throws LabError 'source/unreadable' */
export function requestOf(lab: string, found: Found | null): LabRequest {
  const spec = [...(found?.nodes ?? []), ...(found?.networks ?? [])]
    .map(({ labels }) => labels[label.spec])
    .find(Boolean);
  try {
    return JSON.parse(spec ?? '') as LabRequest;
  } catch (cause) {
    throw new LabError('source/unreadable', `The settings of ${lab} cannot be read from its labels.`, {
      cause,
      fix: `Destroy ${lab}. This still works.`,
    });
  }
}
