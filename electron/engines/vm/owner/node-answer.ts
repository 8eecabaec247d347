import type { Node } from './node.ts';

/** When a container has never started or ended, the API has this time. */
const never = '0001-01-01T00:00:00Z';

/** A node as `GET /containers/{id}/json` describes it, as far as `docker/*.ts` read it. */
export function nodeAnswer({ stored, status }: Node): object {
  const networks = stored.interfaces.filter(({ network }) => !stored.cut.includes(network));
  return {
    Id: stored.id,
    Name: `/${stored.name}`,
    Created: stored.created,
    State: {
      Status: status,
      Running: status === 'running' || status === 'paused',
      Paused: status === 'paused',
      ExitCode: stored.exitCode ?? 0,
      StartedAt: stored.started ?? never,
      FinishedAt: stored.finished ?? never,
    },
    Config: { Image: stored.image, Labels: stored.labels },
    HostConfig: { Memory: stored.memoryMiB * 1024 * 1024 },
    NetworkSettings: {
      Networks: Object.fromEntries(
        networks.map(({ network, cidr }) => {
          const address = cidr.replace(/\/.*/, '');
          return [network, { IPAddress: address, IPAMConfig: { IPv4Address: address } }];
        }),
      ),
    },
  };
}
