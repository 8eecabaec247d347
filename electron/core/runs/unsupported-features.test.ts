import { describe, expect, it } from 'vitest';
import { createDockerCommandLines } from '../../engines/docker/command-lines.ts';
import type { RequestInput } from '../../../shared/model/request.ts';
import type { EngineAbility } from '../../engines/specs.ts';
import { RunsOnFake } from '../../../test/fakes/runs/runs-on-fake.ts';
import { FakeEngine } from '../../../test/fakes/engines/fake-engine.ts';
import { ToyRuns } from '../../../test/fakes/runs/toy-runs.ts';

function toyWithout(...abilities: readonly EngineAbility[]): ToyRuns {
  const toy = new ToyRuns();
  const lacks = [{ missingAbilities: abilities, message: 'It cannot.', why: 'No way.', fix: '' }];
  Object.assign(toy.engine.traits, {
    unsupportedFeatures: lacks,
    commandLines: createDockerCommandLines('docker', lacks),
  });
  return toy;
}

it('refuses a deploy before its first step if the engine cannot do it', async () => {
  const toy = toyWithout('networks');
  await expect(toy.deploy()).rejects.toMatchObject({ code: 'engine/refused', message: 'It cannot. No way.' });
  expect(toy.events).toEqual([]);
});

it('shows no limit in a command that the engine cannot set', async () => {
  const { steps } = await toyWithout('memory-limit').deploy();
  const line = steps.find(({ id }) => id === 'nodes')?.commands[0]?.line;
  expect(line).toContain('--pids-limit');
  expect(line).not.toContain('--memory');
});

describe('a note about the engine', () => {
  const ovn = { recipe: 'microovn', name: 'a' };
  const refusal = { code: 'engine/refused', message: 'It cannot. No way.', fix: '`mend it`' };

  function fakeWithout(...abilities: readonly EngineAbility[]): RunsOnFake {
    const fake = new RunsOnFake();
    Object.assign(fake.engine.traits, {
      unsupportedFeatures: [{ missingAbilities: abilities, message: 'It cannot.', why: 'No way.', fix: 'mend it' }],
    });
    return fake;
  }

  it.each<[EngineAbility, RequestInput]>([
    ['internal-traffic', ovn],
    ['internal-traffic', { recipe: 'ovn-raft', settings: { demo: false } }],
    ['internal-traffic', { recipe: 'lxd' }],
    ['internal-traffic', { recipe: 'postgres' }],
    ['traffic', { recipe: 'postgres', settings: { 'open-network': true } }],
    ['tun', { recipe: 'ovn-pacemaker' }],
    ['downloads', { recipe: 'postgres' }],
    ['nodes', { recipe: 'postgres', nodes: 1 }],
    ['signals', { recipe: 'lxd' }],
    ['confined-signals', ovn],
    ['confined-signals', { recipe: 'postgres' }],
    ['containers', { recipe: 'lxd', settings: { instances: true } }],
  ])('without %s refuses the check and the deploy of %j', async (ability, input) => {
    const fake = fakeWithout(ability);
    await expect(fake.runs.validateDeploy(input)).rejects.toMatchObject(refusal);
    await expect(fake.runs.deploy(input)).rejects.toMatchObject(refusal);
    expect([fake.events, await fake.countResources()]).toEqual([[], 0]);
  });

  it.each<[EngineAbility, RequestInput]>([
    ['traffic', { recipe: 'postgres' }],
    ['traffic', { recipe: 'ovn-active-backup' }],
    ['internal-traffic', { ...ovn, nodes: 1 }],
    ['internal-traffic', { ...ovn, settings: { form: false } }],
    ['tun', { recipe: 'postgres' }],
    ['downloads', ovn],
    ['containers', { recipe: 'lxd' }],
    ['pause', ovn],
    ['confined-signals', { recipe: 'lxd' }],
    ['drop', ovn],
    ['delay', ovn],
  ])('without %s does not refuse %j', async (ability, input) => {
    await expect(fakeWithout(ability).runs.validateDeploy(input)).resolves.toMatchObject({ recipe: input.recipe });
  });

  it('is read again, so that a deploy works after the fix', async () => {
    const fake = fakeWithout('internal-traffic');
    const health = await fake.engine.health();
    fake.engine.health = () => {
      Object.assign(fake.engine.traits, { unsupportedFeatures: [] });
      return Promise.resolve(health);
    };
    expect((await fake.deploy('microovn')).state).toBe('done');
  });

  it('sends the lab to another engine that can run it, unless the request names the engine', async () => {
    const fake = fakeWithout('internal-traffic');
    const others = [fakeWithout('tun').engine, new FakeEngine()] as const;
    others[1].imageTags.add('quorate/microovn:1');
    others[1].onExec = fake.engine.onExec;
    fake.engine.findAlternatives = () => Promise.resolve({ respondingEngines: others, dockerFix: null });
    await expect(fake.runs.deploy({ ...ovn, on: 'podman' })).rejects.toMatchObject(refusal);
    await fake.deploy('microovn');
    const labs = await Promise.all([fake.engine, ...others].map((engine) => engine.list('a')));
    expect(labs.map(({ nodes }) => nodes.length)).toEqual([0, 0, 3]);
  });

  it('also says how to start an installed Docker', async () => {
    const fake = fakeWithout('internal-traffic');
    fake.engine.findAlternatives = () =>
      Promise.resolve({ respondingEngines: [], dockerFix: '`service docker start`' });
    await expect(fake.runs.deploy(ovn)).rejects.toMatchObject({
      fix: '`mend it`, or to use Docker instead: `service docker start`',
    });
  });
});
