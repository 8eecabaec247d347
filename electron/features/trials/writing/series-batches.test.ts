import { expect, it } from 'vitest';
import { LabError } from '../../../../shared/errors.ts';
import type { ConnectionEvents, TestConnection } from '../../../core/recipes/test-client.ts';
import { SeriesBatches } from './series-batches.ts';

it.each([[[0, 1]], [[1, 0]]])(
  "quotes the primary's refusal instead of the standby's, in the order %j",
  async (order) => {
    const batches = new SeriesBatches('a', () => true);
    const addresses = ['locked', 'read-only'].map((address) => ({ address, node: address }));
    const client = batches.wrapClient({
      addresses,
      connect: ({ address }) =>
        ({
          registerSeries: () => Promise.resolve(),
          write: async (_series, n) => n === 1 || Promise.reject(new LabError('source/unreadable', address)),
        }) satisfies Partial<TestConnection> as unknown as TestConnection,
    });
    const connections = addresses.map((server) => client.connect(server, {} as ConnectionEvents));
    await connections[0]?.write('a', 1);
    for (const index of order) await expect(connections[index]?.write('a', 2)).rejects.toThrow(LabError);
    expect(batches.lastRefusal).toEqual({ writeNumber: 2, message: 'locked' });
  },
);
