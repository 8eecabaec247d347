import type { LabRequest } from '../../../shared/model/request.ts';
import type { SecretValues } from '../../../shared/model/secret-markers.ts';
import { parseLabelledRequest, type Labelled } from '../../engines/request-label.ts';
import type { Step } from './step.ts';

/** Reads a lab's request from the labels of its nodes or networks. Empty if none has a readable one. */
export const readLabelledRequest = (objects: readonly Labelled[]): Partial<LabRequest> =>
  objects.map(parseLabelledRequest).find(Boolean)?.request ?? {};

/** Reads the secrets that releases up to 0.6.0 have stored in the labels of these nodes or networks. */
export const readLabelledSecrets = (objects: readonly Labelled[]): SecretValues =>
  Object.fromEntries(objects.flatMap((one) => Object.entries(parseLabelledRequest(one)?.secrets ?? {})));

/** Lists the nodes and networks that a plan creates. Their commands show the lab's request in a label. */
export const listPlannedObjects = (steps: readonly Step[]): readonly Labelled[] =>
  steps.flatMap((step): readonly Labelled[] =>
    step.kind === 'nodes' ? step.nodes : step.kind === 'networks' ? step.networks : [],
  );

/** Reads a lab's request from the nodes and networks that a plan creates. */
export const readPlannedRequest = (steps: readonly Step[]): Partial<LabRequest> =>
  readLabelledRequest(listPlannedObjects(steps));
