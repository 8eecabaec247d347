import { expect, it } from 'vitest';
import { buildViewWithLinkFaults, linkFaultBetween } from '../../test/fakes/shared/linked.ts';
import { cluster } from '../../test/fakes/shared/replicas.ts';
import { buildWritingView } from '../../test/fakes/shared/writing.ts';
import type { LinkState } from '../model/link.ts';
import type { WritingClient } from '../model/writing.ts';
import { FailingClient } from './failing-client.ts';

const client = { node: 'node-3', writes: 'failed', error: 'locked', server: 'node-1' } as WritingClient;
const writing = buildWritingView({ state: 'writing', lastPause: { from: 0, to: null }, clients: [client] });

it('quotes a client that goes on failing in a lab that has seemed healthy for a while', () => {
  const failingClient = new FailingClient();
  const listAt = (at: number, links: readonly LinkState[] = []) =>
    failingClient.listWarnings(
      { ...buildViewWithLinkFaults([cluster(['up', 'up', 'up'])], links), at },
      writing,
      () => at,
    );
  expect([listAt(30_000, linkFaultBetween(1, 2)), listAt(31_000), listAt(40_000)]).toEqual([[], [], []]);
  expect(listAt(41_000)).toMatchObject([{ node: 'node-1', quote: { node: 'node-3', text: 'locked' } }]);
});
