import { compareNames } from '../../../shared/text/name-order.ts';
import type { DockerApi } from './api.ts';
import { inspectNode } from './list.ts';
import type { NodeSpec } from '../engine.ts';
import { label } from '../labels.ts';
import { LabError } from '../../../shared/errors.ts';

/** Names of the volumes of a lab. */
export async function volumes(api: DockerApi, lab: string): Promise<readonly string[]> {
  const answer = await api.json<{ readonly Volumes: readonly { readonly Name: string }[] | null }>({
    method: 'GET',
    path: '/volumes',
    query: { filters: { label: [`${label.lab}=${lab}`] } },
    what: 'list volumes',
  });
  return (answer.Volumes ?? []).map(({ Name: name }) => name).toSorted(compareNames);
}

/** Succeeds if there is no such volume. */
export async function removeVolume(api: DockerApi, name: string): Promise<void> {
  const path = `/volumes/${encodeURIComponent(name)}`;
  const remove = () =>
    api.json({
      method: 'DELETE',
      path,
      what: `remove the volume ${name}`,
      // The data of LXD can have hundreds of thousands of files.
      timeout: 300_000,
      accept: [404],
    });
  try {
    await remove();
  } catch (error) {
    if (!(error instanceof LabError && error.code === 'engine/conflict')) throw error;
    if ((await removeLeftovers(api, name)) === 0) throw error;
    await remove();
  }
}

/**
 * Removes containers that were left when a backend was killed while copying this volume for a snapshot.
 * @returns how many there were
 */
async function removeLeftovers(api: DockerApi, volume: string): Promise<number> {
  const users = await api.json<
    readonly { readonly Id: string; readonly Labels: Readonly<Record<string, string>> | null }[]
  >({
    method: 'GET',
    path: '/containers/json',
    query: { all: true, filters: { volume: [volume] } },
    what: `list users of the volume ${volume}`,
  });
  const leftovers = users.filter(({ Labels: of }) => of?.[label.snapshotOf] !== undefined && !of[label.lab]);
  const removals = leftovers.map(({ Id: id }) =>
    api.json({
      method: 'DELETE',
      path: `/containers/${id}`,
      query: { force: true },
      accept: [404, 409],
      what: 'remove a container that copied a volume',
    }),
  );
  await Promise.all(removals);
  return leftovers.length;
}

/**
 * Creates the volumes of a node. Existing ones are reused or recreated, depending on `spec.takesOver`.
 * @returns names of the volumes that were created, and labels of reused volumes that the new container needs
 * @throws LabError 'engine/conflict' if a volume with that name belongs to another node
 */
export async function makeVolumes(
  api: DockerApi,
  spec: NodeSpec,
): Promise<{ readonly made: readonly string[]; readonly labels: Readonly<Record<string, string>> }> {
  const made: string[] = [];
  let inherited = {};
  for (const { name } of spec.volumes ?? []) {
    const labels = await volumeLabels(api, name);
    if (labels !== null) {
      if (labels[label.lab] !== spec.lab || labels[label.node] !== spec.node) {
        throw new LabError(
          'engine/conflict',
          `A volume named ${name} already exists and does not belong to ${spec.name}.`,
        );
      }
      if (spec.takesOver === true) {
        const added = labels[label.added];
        if (added !== undefined) inherited = { [label.added]: added };
        continue;
      }
      await removeVolume(api, name);
    }
    await api.json({
      method: 'POST',
      path: '/volumes/create',
      body: { Name: name, Labels: { ...spec.labels, [label.lab]: spec.lab, [label.node]: spec.node } },
      what: `create the volume ${name}`,
    });
    made.push(name);
  }
  return { made, labels: inherited };
}

/** Names of the volumes of a node. */
export async function volumesOf(api: DockerApi, id: string): Promise<readonly string[]> {
  const node = await inspectNode(api, id);
  const named = node?.labels[label.volumes];
  if (node === null || named === undefined) return [];
  const ours = await volumes(api, node.lab);
  return ours.filter((name) => named.includes(JSON.stringify(name)));
}

async function volumeLabels(api: DockerApi, name: string): Promise<Readonly<Record<string, string>> | null> {
  try {
    const path = `/volumes/${encodeURIComponent(name)}`;
    const what = `inspect the volume ${name}`;
    const answer = await api.json<{ readonly Labels: Readonly<Record<string, string>> | null }>({
      method: 'GET',
      path,
      what,
    });
    return answer.Labels ?? {};
  } catch (error) {
    if (error instanceof LabError && error.code === 'engine/not-found') return null;
    throw error;
  }
}
