import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { LabError } from '../../../../shared/errors.ts';
import type { LabRequest } from '../../../../shared/model/request.ts';
import { readLabRequest } from '../../labs/read-lab-request.ts';
import { nodeSpec, getNodeAddresses } from '../../recipes/lab-objects.ts';
import { nodeKindWithVolume, upgradableRecipe, UpgradeLab } from '../../../../test/fakes/runs/upgrade-lab.ts';

let lab: UpgradeLab;
beforeEach(async () => {
  lab = await UpgradeLab.deploy();
});

const finish = async (from?: number) => (await lab.done(lab.runs.finish('a', from))).state;

describe('finishing a lab after an upgrade was interrupted', () => {
  it('undoes the upgrade, or completes it if all other nodes are upgraded', async () => {
    const finishWithout = async (node: string) => {
      await lab.removeContainer(node);
      expect(await finish()).toBe('done');
      expect(await lab.data(node)).toBe('yes');
      return lab.nodes();
    };
    expect(await finishWithout('node-2')).toEqual(['node-1 toy running', 'node-2 toy running']);
    await lab.upgrade('node-2');
    await expect(lab.runs.addMember('a')).rejects.toMatchObject({ code: 'input/invalid', field: 'node' });
    expect(await finishWithout('node-1')).toEqual(['node-1 toy-next running', 'node-2 toy-next running']);
    await lab.done(lab.runs.addMember('a'));
    expect(await lab.nodes()).toContain('node-3 toy-next running');
  });

  it('does not recreate nodes whose removal was interrupted, even if all nodes had stopped', async () => {
    const stopAll = async () => {
      for (const { id } of (await lab.engine.list('a')).nodes) await lab.engine.nodes.stop(id, 0);
    };
    await lab.removeContainer('node-2');
    await stopAll();
    lab.members = [];
    await finish();
    expect(await lab.nodes()).toEqual(['node-1 toy running']);
    lab.members = ['node-1'];
    await finish();
    expect(await lab.nodes()).toEqual(['node-1 toy running']);
    await stopAll();
    lab.members = ['node-1', 'node-2'];
    await finish();
    expect(await lab.nodes()).toEqual(['node-1 toy running', 'node-2 toy running']);
  });

  it("recreates no node with SYS_ADMIN in somebody else's lab without consent", async () => {
    await lab.removeContainer('node-2');
    const { planDeploy } = upgradableRecipe;
    const spy = vi
      .spyOn(upgradableRecipe, 'planDeploy')
      .mockImplementation((input) =>
        planDeploy(input).map((step) =>
          step.kind === 'nodes'
            ? { ...step, nodes: step.nodes.map((one) => ({ ...one, needs: ['namespaces'] })) }
            : step,
        ),
      );
    vi.stubEnv('SUDO_USER', 'somebody-else');
    onTestFinished(() => {
      spy.mockRestore();
      vi.unstubAllEnvs();
    });
    await expect(finish()).rejects.toMatchObject({ code: 'input/unapproved' });
    expect(await lab.nodes()).toEqual(['node-1 toy running']);
  });

  it('does not change the request in the labels', async () => {
    const request = readLabRequest('a', await lab.engine.list('a'));
    await lab.removeContainer('node-1');
    expect(await finish()).toBe('done');
    expect(request.nodes).toBe(2);
    expect(readLabRequest('a', await lab.engine.list('a'))).toEqual(request);
  });
});

describe('finishing a lab without containers', () => {
  const removeAll = async () => {
    for (const { node } of (await lab.engine.list('a')).nodes) await lab.removeContainer(node);
  };
  const data = async () => [await lab.data('node-1'), await lab.data('node-2')];

  it('keeps the data if an earlier attempt could not create all containers', async () => {
    for (const nth of [1, 2]) {
      await removeAll();
      lab.engine.fail('createNode', nth);
      await expect(finish(2)).rejects.toThrow('The engine could not createNode.');
      expect(await finish(2)).toBe('done');
      expect(await data()).toEqual(['yes', 'yes']);
    }
  });

  /** Leaves the lab as if a finish had been killed after it had created the first container. */
  async function createFirst(networks: readonly { readonly name: string; readonly address: string }[]): Promise<void> {
    const [first] = (await lab.engine.list('a')).nodes;
    await removeAll();
    const request: LabRequest = { recipe: 'toy', name: 'a', nodes: 2, memoryMiB: 256, settings: {} };
    const spec = nodeSpec(request, getNodeAddresses('node-1', {}), nodeKindWithVolume('quorate/toy:1'));
    const node = { ...spec, networks, labels: first?.labels ?? {}, takesOver: true };
    await lab.engine.nodes.create(node, new AbortController().signal);
    expect(await lab.nodes()).toEqual(['node-1 toy created']);
  }

  it('keeps the data if an earlier attempt was killed after it had created some containers', async () => {
    const [first] = (await lab.engine.list('a')).nodes;
    await createFirst(first?.attachedNetworks.map(({ network: name }) => ({ name, address: '' })) ?? []);
    expect(await finish(2)).toBe('done');
    expect(await lab.nodes()).toEqual(['node-1 toy running', 'node-2 toy running']);
    expect(await data()).toEqual(['yes', 'yes']);
  });

  it('keeps the data if the networks are missing, too', async () => {
    await createFirst([]);
    await lab.engine.networks.remove('a-mgmt');
    expect(await finish(2)).toBe('done');
    expect(await data()).toEqual(['yes', 'yes']);
  });

  it('asks how to continue if an earlier attempt was killed before it could store the states of the actions', async () => {
    await removeAll();
    const create = lab.engine.nodes.create.bind(lab.engine);
    let killed = false;
    lab.engine.nodes.create = async (spec, signal) => {
      if (killed) throw new LabError('engine/refused', 'The backend was killed.');
      killed = true;
      return create(spec, signal);
    };
    lab.engine.nodes.remove = () => Promise.reject(new LabError('engine/refused', 'The backend was killed.'));
    await expect(finish(2)).rejects.toThrow('The backend was killed.');
    expect(await lab.nodes()).toEqual(['node-1 toy created']);
    lab.engine.nodes.create = create;
    await expect(lab.runs.finish('a')).rejects.toMatchObject({ code: 'input/invalid', field: 'from' });
    expect(await finish(2)).toBe('done');
    expect(await data()).toEqual(['yes', 'yes']);
  });
});
