import { expect, it, onTestFinished } from 'vitest';
import { FakeEngine } from '../../../test/fakes/engines/fake-engine.ts';
import { ScriptedIncus } from '../../../test/fakes/engines/scripted-incus.ts';
import { createIncusEngine } from './incus.ts';

const complete = { restricted: 'true', 'restricted.cluster.target': 'allow', 'restricted.networks.access': 'n1' };

it.each([
  ['nothing', complete, 'Online', []],
  ['networks', { ...complete, 'restricted.networks.access': '' }, 'Online', [['networks']]],
  ['the choice of hosts', { ...complete, 'restricted.cluster.target': 'block' }, 'Online', [['nodes']]],
  ['one of two hosts', complete, 'Offline', [[]]],
])('each note says what it prevents, if a cluster lacks %s', async (_what, config, status, abilities) => {
  const cluster = await ScriptedIncus.open();
  const engine = createIncusEngine(cluster.remote, new FakeEngine().images);
  onTestFinished(async () => {
    engine.close();
    await cluster.close();
  });
  const url = `https://${cluster.remote.addresses[0]}`;
  const members = ['Online', status].map((one, index) => ({ server_name: `m${index}`, url, status: one, message: '' }));
  cluster.answer = ({ line }) => ({ metadata: line.endsWith('/members') ? members : { auth: 'trusted', config } });
  const { state, notes = [] } = await engine.health();
  expect([state, notes.length]).toEqual(['ready', abilities.length]);
  expect(engine.traits.unsupportedFeatures?.map((lack) => lack.missingAbilities)).toEqual(abilities);
});
