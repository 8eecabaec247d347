import { querySocket } from '../../electron/engines/nodes/query-socket.ts';
import { getNodeAddresses } from '../../electron/core/recipes/lab-objects.ts';
import {
  groupBySeries,
  clientTimeoutsMs,
  type ClientNode,
  type TestClient,
} from '../../electron/core/recipes/test-client.ts';
import { LabError } from '../../shared/errors.ts';

/**
 * Creates the toy product's canary client, which trials use to write and read back numbered records. It knows the
 * addresses of all servers, and stores write N of a series as the key `SERIES/N`.
 */
export function toyClient({ node: from, replicaNodes, subnets, sockets }: ClientNode): TestClient {
  return {
    addresses: replicaNodes.map((node) => ({
      node,
      address: `tcp:${getNodeAddresses(node, subnets).addressByRole['mgmt']}:7000`,
    })),
    connect: ({ address }, events) => {
      const query = async (line: string) => {
        const request = { node: from, socketPath: `peer:${address}`, line, timeoutMs: clientTimeoutsMs.request };
        const response = await querySocket(sockets, request);
        if (response === 'not the leader') throw new LabError('source/unreadable', response);
        return response;
      };
      const keys = async () => (await query('keys')).split(' ').slice(1);
      query('leader').then(() => events.onRole('standalone'), events.onEnded);
      return {
        registerSeries: async (series) => void (await query(`put ${series}/mark`)),
        write: async (series, n) => (await query(`put ${series}/${n} ${series}/mark`)) === 'ok',
        hasWrite: async (series, n) => (await keys()).includes(`${series}/${n}`),
        readAllRows: async () =>
          groupBySeries((await keys()).map((key) => [key.split('/')[0] ?? '', key.split('/')[1]])),
        cleanUp: async (seriesIds) => void (await query(`drop ${seriesIds.map((series) => `${series}/`).join(' ')}`)),
        close: () => {},
      };
    },
  };
}
