import { askSocket } from '../../electron/engines/nodes/ask-socket.ts';
import { placeOf } from '../../electron/core/recipes/lab-objects.ts';
import { bySeries, clientTimeouts, type ClientNode, type TestClient } from '../../electron/core/recipes/test-client.ts';
import { LabError } from '../../shared/errors.ts';

/** Knows all servers. A write is the key `SERIES/N`. */
export function toyClient({ node: from, nodes, subnets, sockets }: ClientNode): TestClient {
  return {
    remotes: nodes.map((node) => ({ node, address: `tcp:${placeOf(node, subnets).address['mgmt']}:7000` })),
    connect: ({ address }, events) => {
      const ask = async (line: string) => {
        const question = { node: from, socket: `peer:${address}`, line, timeout: clientTimeouts.request };
        const answer = await askSocket(sockets, question);
        if (answer === 'not the leader') throw new LabError('source/unreadable', answer);
        return answer;
      };
      const keys = async () => (await ask('keys')).split(' ').slice(1);
      ask('leader').then(() => events.serves('standalone'), events.ended);
      return {
        mark: async (series) => void (await ask(`put ${series}/mark`)),
        write: async (series, n) => (await ask(`put ${series}/${n} ${series}/mark`)) === 'ok',
        read: async (series, n) => (await keys()).includes(`${series}/${n}`),
        list: async () => bySeries((await keys()).map((key) => [key.split('/')[0] ?? '', key.split('/')[1]])),
        cleanUp: async (all) => void (await ask(`drop ${all.map((series) => `${series}/`).join(' ')}`)),
        close: () => {},
      };
    },
  };
}
