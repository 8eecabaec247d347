import { expect, it, onTestFinished } from 'vitest';
import { startLocalNode } from '../../../test/fakes/engines/local-node.ts';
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
