import type Docker from 'dockerode';
import { memoryLimits } from '../../shared/model/request.ts';

export const members = [1, 2, 3] as const;

/**
 * A node of a reference lab, which a benchmark deploys with direct engine calls as its baseline. `k` is the node's
 * number, from 1.
 */
export interface ReferenceNode {
  readonly image: string;
  /** Name of the lab. */
  readonly name: string;
  /** The first three octets of the lab's management subnet. */
  readonly mgmt: string;
  readonly k: number;
  /** The shell script that the container runs as its entry point. */
  readonly script: string;
  /** Host names of all nodes, if they are not `node-K`. */
  readonly names?: readonly string[];
  readonly capabilities?: readonly string[];
  readonly memoryMiB?: number;
}

/** Creates a container with the same limits as Quorate's nodes, because they also take the engine some time. */
export function createContainer(
  docker: Docker,
  { image, name, mgmt, k, script, names = [], capabilities = [], memoryMiB = memoryLimits.default }: ReferenceNode,
): Promise<Docker.Container> {
  const memory = memoryMiB * 1024 * 1024;
  return docker.createContainer({
    name: `${name}-node-${k}`,
    Image: image,
    Hostname: names[k - 1] ?? `node-${k}`,
    Entrypoint: ['sh', '-c', script],
    HostConfig: {
      Init: true,
      ExtraHosts: names.map((host, index) => `${host}:${mgmt}.${11 + index}`),
      CapDrop: ['ALL'],
      CapAdd: [...capabilities],
      SecurityOpt: ['no-new-privileges'],
      PidsLimit: 256,
      Memory: memory,
      MemorySwap: memory,
      Ulimits: [{ Name: 'nofile', Soft: 4096, Hard: 4096 }],
      LogConfig: { Type: 'json-file', Config: { 'max-size': '5m' } },
      Tmpfs: { '/run': 'rw,nosuid,nodev,noexec,mode=755,size=64m' },
      NetworkMode: `${name}-mgmt`,
    },
    NetworkingConfig: {
      EndpointsConfig: { [`${name}-mgmt`]: { IPAMConfig: { IPv4Address: `${mgmt}.${10 + k}` } } },
    },
  });
}

/** Removes a reference lab's containers by force, and then its network. */
export async function removeLab(docker: Docker, name: string): Promise<void> {
  const all = await docker.listContainers({ all: true, filters: { name: [`^/${name}-node-`] } });
  await Promise.all(all.map(({ Id: id }) => docker.getContainer(id).remove({ force: true, v: true })));
  await docker.getNetwork(`${name}-mgmt`).remove();
}
