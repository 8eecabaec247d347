import { expect, it, onTestFinished } from 'vitest';
import { startLocalNode } from '../../../test/fakes/engines/local-node.ts';
import type { LabListing } from '../engine.ts';
import { explainLostCommand, requireRunningNode } from './running-node.ts';

it('says that a node has stopped only if it has', async () => {
  const { engine, id, remove } = await startLocalNode();
  onTestFinished(remove);
  const node = await requireRunningNode(engine, 'a', 'node-1');
  const said = async () => (await explainLostCommand(engine, node, 'during the copy')).message;
  expect(await said()).toBe('The connection to node-1 broke during the copy. The node is still running.');
  await engine.nodes.kill(id);
  expect(await said()).toBe('node-1 stopped during the copy.');
});

it('does not advise starting a node about which the engine says nothing', async () => {
  const nodes = [{ node: 'node-1', state: 'unreachable' }];
  const engine = { list: async () => ({ nodes, networks: [], listingErrors: [] }) } as unknown as LabListing;
  await expect(requireRunningNode(engine, 'a', 'node-1')).rejects.toMatchObject({
    code: 'engine/unreachable',
    fix: 'Try again. This computer or the engine may be busy.',
  });
});
