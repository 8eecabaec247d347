import type { Engine } from '../../electron/engines/engine.ts';

/** Lists the names of all containers, networks, volumes and sidecars of a lab. */
export async function listLabObjectNames(engine: Engine, lab: string): Promise<readonly string[]> {
  const { nodes, networks } = await engine.list(lab);
  return [
    ...nodes.map(({ name }) => name),
    ...networks.map(({ name }) => name),
    ...(await engine.volumes.list(lab)),
    ...(await engine.sidecars.list(lab)),
  ];
}

/** Removes what a failed test has left of a lab. */
export async function removeLabObjects(engine: Engine, lab: string): Promise<void> {
  const { nodes, networks } = await engine.list(lab);
  for (const sidecar of await engine.sidecars.list(lab)) await engine.sidecars.remove(sidecar);
  for (const { id } of nodes) await engine.nodes.remove(id);
  for (const volume of await engine.volumes.list(lab)) await engine.volumes.remove(volume);
  for (const { name } of networks) await engine.networks.remove(name);
}
