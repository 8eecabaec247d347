import type { RequestInput } from '../../../shared/model/request.ts';
import { omitKeys } from '../../../shared/omit-keys.ts';
import { formatDataNames } from '../../core/requests/lab-changes.ts';
import type { DeployedLabState } from './deployed-lab-state.ts';

/** Removes `data` from a lab file if the existing lab was deployed with it, since these files may be gone by now. */
export async function withoutLoadedData(
  input: RequestInput,
  readLab: (lab: string) => Promise<DeployedLabState | null>,
): Promise<RequestInput> {
  if (input.name === undefined || input.data === undefined) return input;
  const lab = await readLab(input.name);
  return lab !== null && formatDataNames(lab.request.data) === formatDataNames(input.data)
    ? omitKeys(input, 'data')
    : input;
}
