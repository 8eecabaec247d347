import { expect, it, onTestFinished } from 'vitest';
import { localNode } from '../../../test/fakes/engines/local-node.ts';
import { lostCommand, runningNodeOf } from './running-node.ts';

it('says that a node has stopped only if it has', async () => {
  const { engine, id, remove } = await localNode();
  onTestFinished(remove);
  const node = await runningNodeOf(engine, 'a', 'node-1');
  const said = async () => (await lostCommand(engine, node, 'during the copy')).message;
  expect(await said()).toBe('The connection to node-1 broke during the copy. The node is still running.');
  await engine.nodes.kill(id);
  expect(await said()).toBe('node-1 stopped during the copy.');
});
