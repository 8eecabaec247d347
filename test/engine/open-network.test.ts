import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { getNodeAddresses, imageAndNetworkSteps, nodeSpec } from '../../electron/core/recipes/lab-objects.ts';
import { readRequest } from '../../electron/core/requests/request.ts';
import { Images } from '../../electron/engines/images/images.ts';
import { packageRoot } from '../../electron/lib/package-root.ts';
import { recipes } from '../../electron/products/index.ts';
import { buildLxdNodeKind } from '../../electron/products/lxd/nodes.ts';
import { expectQuorateSucceeds } from '../endurance/place-suite.ts';
import { describeOnOtherEngine } from '../other-engines/describe-on.ts';
import { openEngine } from './open-engine.ts';
import { startOutsideServer, type RunEngineCli } from './outside-server.ts';
import { buildCli, quorate } from './quorate.ts';
import { runInNode, useOnlyRepositoryScript } from './root-jobs.ts';

// No node here contacts any server but the one that its test starts.
const lab = `root-net-${process.pid}`;
const options = { timeout: 600_000 };
const destroyAfterTest = () => onTestFinished(async () => void (await quorate('destroy', lab, '--yes')), 120_000);
const runDocker: RunEngineCli = async (...args) => (await promisify(execFile)('docker', args)).stdout;
beforeAll(buildCli, 300_000);

/** Asks etcd on node-1 for its version, from the engine's host. The request only goes into the lab's own bridge. */
async function requestFromHost(): Promise<string> {
  const inspect = async (name: string, format: string) => (await runDocker('inspect', '--format', format, name)).trim();
  const bridge = `br-${(await inspect(`${lab}-mgmt`, '{{.Id}}')).slice(0, 12)}`;
  const address = await inspect(`${lab}-node-1`, '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}');
  const image = await inspect(`${lab}-node-1`, '{{.Config.Image}}');
  const script = `ip -4 -o address show ${bridge}; curl -sS -m 5 --interface ${bridge} http://${address}:2379/version 2>&1`;
  return runDocker('run', '--rm', '--network', 'host', '--entrypoint', 'sh', image, '-c', `${script}; :`);
}

function testRecipeFolder(runCli: RunEngineCli): void {
  /** Deploys one node of a recipe folder, and returns the URL of a server outside its network. */
  async function deploy(...args: readonly string[]): Promise<string> {
    destroyAfterTest();
    await expectQuorateSucceeds('deploy', 'etcd', '--name', lab, '--nodes', '1', ...args);
    const image = await runCli('inspect', '--format', '{{.Config.Image}}', `${lab}-node-1`);
    return startOutsideServer(runCli, image.trim());
  }
  const install = (node: string, url: string) =>
    runInNode(
      lab,
      node,
      `${useOnlyRepositoryScript(url)}; su - -c 'apt update && apt install -y --reinstall lab-tool'`,
    );

  it('a closed lab cannot reach a repository, and apt names `packages` and the setting', options, async () => {
    const url = await deploy();
    const { exitCode, stderr } = await install('node-1', url);
    expect([exitCode, stderr]).toEqual([
      100,
      expect.stringMatching(/Failed to fetch[^]*"packages"[^]*--set open-network=true/),
    ]);
    // Podman's name server needs an address on the bridge.
    if (runCli === runDocker) expect(await requestFromHost()).toMatch(/^curl: \((7|28)\)/);
  });

  it('an open lab installs from it, also in a new member and after a restore', options, async () => {
    const url = await deploy('--set', 'open-network=true');
    if (runCli === runDocker) expect(await requestFromHost()).toMatch(/inet [^]*etcdserver/);
    const expectInstalls = async (node: string) => {
      const { exitCode, stdout, stderr } = await install(node, url);
      expect(exitCode, stdout + stderr).toBe(0);
    };
    await expectQuorateSucceeds('snapshot', 'take', lab, 'saved');
    await expectInstalls('node-1');
    await expectQuorateSucceeds('snapshot', 'restore', lab, 'saved', '--yes');
    await expectInstalls('node-1');
    await expectQuorateSucceeds('member', 'add', lab);
    await expectInstalls('node-2');

    const missing = await install('node-1', `${url}/missing`);
    expect(missing.exitCode).toBe(100);
    expect(missing.stderr).not.toContain('open-network');
  });
}

describe("on the machine's Docker", () => {
  testRecipeFolder(runDocker);

  // A daemon with a route contacts its image servers when it starts. So this test creates the recipe's node itself,
  // with a proxy and host entries that keep those requests inside the node.
  for (const isOpen of [false, true])
    it(`the daemon of Incus downloads an image only with the setting: ${isOpen}`, options, async () => {
      const engine = await openEngine();
      onTestFinished(() => engine.close());
      destroyAfterTest();
      const signal = AbortSignal.timeout(500_000);
      const image = await new Images({ engine, imagesFolder: join(packageRoot, 'resources', 'images') }).ensure(
        'incus',
        () => {},
        signal,
      );
      const url = await startOutsideServer(runDocker, image);
      const input = { recipe: 'incus', name: lab, settings: { 'open-network': isOpen } };
      const request = readRequest(input, { recipes, takenNames: [] });
      const [kind, subnets] = [buildLxdNodeKind(request, image), { mgmt: '10.231.87' }];
      for (const step of imageAndNetworkSteps(request, subnets, 'incus', kind))
        if (step.kind === 'networks')
          for (const network of step.networks) await engine.networks.create(network, signal);
      const spec = nodeSpec(request, getNodeAddresses('node-1', subnets), kind);
      const environment = { ...spec.environment, https_proxy: 'http://127.0.0.1:9' };
      const hosts = { 'images.linuxcontainers.org': '127.0.0.1' };
      await engine.nodes.start(await engine.nodes.create({ ...spec, environment, hosts }, signal));

      const body = JSON.stringify({ source: { type: 'url', mode: 'pull', url: `${url}/image.tar.gz` } });
      await expectQuorateSucceeds('exec', '-n', lab, 'node-1', '--', 'incus', 'admin', 'waitready', '--timeout', '120');
      const { stdout, stderr } = await runInNode(
        lab,
        'node-1',
        `timeout 20 incus query --wait -X POST /1.0/images -d '${body}' >&2 || true; incus image list -f csv -c d`,
      );
      expect(stdout.includes('From outside'), stderr).toBe(isOpen);
    });
});

// `DOCKER_HOST` points this machine's `docker` to the newer engine, which has no command line of its own.
await describeOnOtherEngine('docker', ['etcd'], () => testRecipeFolder(runDocker));

await describeOnOtherEngine('podman', ['etcd'], (other) =>
  testRecipeFolder(async (...args) => {
    const { exitCode, stdout, stderr } = await other().machine.run(['podman', ...args]);
    expect(exitCode, stderr).toBe(0);
    return stdout;
  }),
);
