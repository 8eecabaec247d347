import { expect, it } from 'vitest';
import { FakeEngine } from '../../test/fakes/fake-engine.ts';
import { engineNames } from './engine-names.ts';

it('names the cause if an engine is ready but cannot list its labs', async () => {
  const engine = new FakeEngine();
  engine.list = () => Promise.resolve({ nodes: [], networks: [], missing: ['docker: no response'] });
  await expect(engineNames(engine)).rejects.toMatchObject({
    message: 'The engine is running, but could not list its labs.',
    detail: 'docker: no response',
  });
});
