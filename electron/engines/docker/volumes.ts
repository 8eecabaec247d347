import { compareNames } from '../../../shared/text/name-order.ts';
import type { DockerApi } from './api.ts';
import { removeHelperContainer } from './attached-container.ts';
import { inspectNode } from './list.ts';
import type { NodeSpec } from '../specs.ts';
import { labelKeys } from '../labels.ts';
import { LabError } from '../../../shared/errors.ts';

/** Lists the names of a lab's volumes. */
export async function listLabVolumes(api: DockerApi, lab: string): Promise<readonly string[]> {
  const filters = { label: [`${labelKeys.lab}=${lab}`] };
  const response = await api.withClient({ purpose: 'list volumes' }, (docker) => docker.listVolumes({ filters }));
  return (response.Volumes ?? []).map(({ Name: name }) => name).toSorted(compareNames);
}

export async function createVolume(
  api: DockerApi,
  name: string,
  labels: Readonly<Record<string, string>>,
): Promise<void> {
  await api.withClient({ purpose: `create the volume ${name}` }, (docker) =>
    docker.createVolume({ Name: name, Labels: labels }),
  );
}

/**
 * Removes a volume. Succeeds if there is no such volume. If the volume is in use, removes any leftover helper
 * containers and tries once more.
 */
export async function removeVolume(api: DockerApi, name: string): Promise<void> {
  // The data of a node can have hundreds of thousands of files.
  const options = { purpose: `remove the volume ${name}`, timeout: 300_000, acceptedStatuses: [404] };
  const remove = () => api.withClient(options, (docker) => docker.getVolume(encodeURIComponent(name)).remove());
  try {
    await remove();
  } catch (error) {
    if (!(error instanceof LabError && error.code === 'engine/conflict')) throw error;
    const removedCount = await removeLeftoverHelpers(api, name);
    if (removedCount === 0) throw error;
    await remove();
  }
}

/**
 * Removes the helper containers that were left behind when a backend was killed while copying this volume for a
 * snapshot.
 * @returns how many there were
 */
async function removeLeftoverHelpers(api: DockerApi, volume: string): Promise<number> {
  const containers = await api.withClient({ purpose: `list users of the volume ${volume}` }, (docker) =>
    docker.listContainers({ all: true, filters: { volume: [volume] } }),
  );
  // A helper container has the label of a snapshot but, unlike a restored node, belongs to no lab.
  const leftovers = containers.filter(
    ({ Labels: labels }) => labels?.[labelKeys.snapshotLab] !== undefined && !labels[labelKeys.lab],
  );
  await Promise.all(leftovers.map(({ Id: id }) => removeHelperContainer(api, id)));
  return leftovers.length;
}

/**
 * Creates the volumes of a node. A volume that already exists is reused if the node replaces its previous container,
 * and recreated otherwise. In the first case, the new container inherits labels from the volume.
 * @throws LabError 'engine/conflict' if a volume with that name belongs to another node
 */
export async function createNodeVolumes(
  api: DockerApi,
  spec: NodeSpec,
): Promise<{ readonly createdNames: readonly string[]; readonly inheritedLabels: Readonly<Record<string, string>> }> {
  const createdNames: string[] = [];
  let inheritedLabels = {};
  for (const { name } of spec.volumes ?? []) {
    const existingLabels = await findVolumeLabels(api, name);
    const alreadyExists = existingLabels !== null;
    if (alreadyExists) {
      if (existingLabels[labelKeys.lab] !== spec.lab || existingLabels[labelKeys.node] !== spec.node) {
        throw new LabError(
          'engine/conflict',
          `A volume named ${name} already exists and does not belong to ${spec.name}.`,
        );
      }
      const replacesContainer = spec.takesOver === true;
      if (replacesContainer) {
        // This label marks a node that joined after the deploy.
        const addedLabel = existingLabels[labelKeys.isAddedLater];
        if (addedLabel !== undefined) inheritedLabels = { [labelKeys.isAddedLater]: addedLabel };
        continue;
      }
      await removeVolume(api, name);
    }
    await createVolume(api, name, { ...spec.labels, [labelKeys.lab]: spec.lab, [labelKeys.node]: spec.node });
    createdNames.push(name);
  }
  return { createdNames, inheritedLabels };
}

/** Lists the names of a node's volumes. */
export async function listNodeVolumes(api: DockerApi, id: string): Promise<readonly string[]> {
  const node = await inspectNode(api, id);
  const volumesLabel = node?.labels[labelKeys.volumes];
  if (node === null || volumesLabel === undefined) return [];
  const labVolumes = await listLabVolumes(api, node.lab);
  // The label is a JSON array of names, so a name in quotes matches exactly.
  return labVolumes.filter((name) => volumesLabel.includes(JSON.stringify(name)));
}

async function findVolumeLabels(api: DockerApi, name: string): Promise<Readonly<Record<string, string>> | null> {
  try {
    const response = await api.withClient({ purpose: `inspect the volume ${name}` }, (docker) =>
      docker.getVolume(encodeURIComponent(name)).inspect(),
    );
    return response.Labels ?? {};
  } catch (error) {
    if (error instanceof LabError && error.code === 'engine/not-found') return null;
    throw error;
  }
}
