import { existsSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { listLayerPaths, pickLayer } from '../../../shared/model/layer.ts';
import type { RequestInput } from '../../../shared/model/request.ts';
import { omitKeys } from '../../../shared/omit-keys.ts';
import { formatDataNames } from '../../core/requests/lab-changes.ts';
import type { DeployedLabState } from './deployed-lab-state.ts';

type ReadLab = (lab: string) => Promise<DeployedLabState | null>;

/** Removes from a lab file the files that the existing lab was made from, since it does not need them any more. */
export const withoutUsedFiles = async (input: RequestInput, readLab: ReadLab): Promise<RequestInput> =>
  withoutGoneLayer(await withoutLoadedData(input, readLab), readLab);

async function withoutLoadedData(input: RequestInput, readLab: ReadLab): Promise<RequestInput> {
  if (input.name === undefined || input.data === undefined) return input;
  const lab = await readLab(input.name);
  return lab !== null && formatDataNames(lab.request.data) === formatDataNames(input.data)
    ? omitKeys(input, 'data')
    : input;
}

/** Replaces the lab's own layer by its hash if its files are gone. Files that exist are compared by their content. */
async function withoutGoneLayer(input: RequestInput, readLab: ReadLab): Promise<RequestInput> {
  const fileLayer = pickLayer(input);
  if (input.name === undefined || listLayerPaths(fileLayer).length === 0) return input;
  const { layerVersion, ...labLayer } = pickLayer((await readLab(input.name))?.request ?? {});
  const isGone = isDeepStrictEqual(labLayer, fileLayer) && !listLayerPaths(labLayer).every((path) => existsSync(path));
  return isGone ? { ...omitKeys(input, 'packages', 'layer'), layerVersion } : input;
}
