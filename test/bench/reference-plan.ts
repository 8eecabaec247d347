import type Docker from 'dockerode';
import { resolveArguments, type NodeCommand, type Step, type StepOf } from '../../electron/core/steps/step.ts';
import { buildContainerBody } from '../../electron/engines/docker/nodes.ts';
import type { NodeSpec } from '../../electron/engines/specs.ts';
import { ignoreMissing } from './ignore-missing.ts';
import { run } from './reference-lxd.ts';

/**
 * Runs a deploy's commands without Quorate: the same containers, and one `docker exec` for each command. Nothing is
 * observed, recorded or waited for, so the plan's last commands must themselves show that the lab works.
 * @returns milliseconds from the first call until the last command has ended
 */
export async function deployPlanReference(docker: Docker, steps: readonly Step[]): Promise<number> {
  const begun = performance.now();
  const containers = new Map<string, Docker.Container>();
  const values = new Map<string, string>();
  const execute = async (step: StepOf<'commands'>, command: NodeCommand): Promise<void> => {
    const { node, words, stdin, capture } = command;
    const container = containers.get(node);
    if (container === undefined) throw new Error(`The reference has no ${node}.`);
    const input = resolveArguments(stdin ?? [], values).join('');
    try {
      const output = await run(
        container,
        'text=$1; shift; echo "$text" | "$@"',
        input,
        ...resolveArguments(words, values),
      );
      if (capture !== undefined) values.set(capture.name, output.trim().split('\n').at(-1) ?? '');
    } catch (error) {
      if (step.isTemporaryRefusal?.(String(error)) !== true || performance.now() - begun > 300_000) throw error;
      await execute(step, command);
    }
  };
  for (const step of steps) {
    if (step.kind === 'networks')
      await Promise.all(
        step.networks.map(({ name, subnet, internal }) =>
          docker.createNetwork({ Name: name, Internal: internal, IPAM: { Config: [{ Subnet: subnet }] } }),
        ),
      );
    if (step.kind === 'nodes')
      await Promise.all(step.nodes.map(async (spec) => containers.set(spec.node, await startNode(docker, spec))));
    if (step.kind === 'commands')
      await Promise.all(
        step.chains.map(async (chain) => {
          for (const command of chain) await execute(step, command);
        }),
      );
  }
  return performance.now() - begun;
}

async function startNode(docker: Docker, spec: NodeSpec): Promise<Docker.Container> {
  const body = buildContainerBody({ ...spec, labels: {} }, 'docker') as Docker.ContainerCreateOptions;
  const container = await docker.createContainer({ ...body, Labels: {}, name: spec.name });
  for (const { name, address } of spec.networks.slice(1))
    await docker
      .getNetwork(name)
      .connect({ Container: container.id, EndpointConfig: { IPAMConfig: { IPv4Address: address } } });
  await container.start();
  return container;
}

/** Removes what {@link deployPlanReference} has created. */
export async function removePlanReference(docker: Docker, steps: readonly Step[]): Promise<void> {
  const nodes = steps.flatMap((step) => (step.kind === 'nodes' ? step.nodes : []));
  const networks = steps.flatMap((step) => (step.kind === 'networks' ? step.networks : []));
  await Promise.all(
    nodes.map(({ name }) => docker.getContainer(name).remove({ force: true, v: true }).catch(ignoreMissing)),
  );
  for (const { name } of nodes.flatMap(({ volumes = [] }) => volumes))
    await docker.getVolume(name).remove().catch(ignoreMissing);
  for (const { name } of networks) await docker.getNetwork(name).remove().catch(ignoreMissing);
}
