import type { ContainerCreateOptions } from 'dockerode';
import { LabError } from '../../../../shared/errors.ts';
import type { ClientProxy, ClientSpec, EngineClients } from '../../clients.ts';
import type { FoundNode } from '../../found-resources.ts';
import type { AttachedProcess, NodeAccess } from '../../node-access.ts';
import type { DockerApi } from '../api.ts';
import { removeHelperContainer, startAttachedContainer } from '../attached-container.ts';
import { copyIntoContainer } from '../files.ts';
import { hasImage, hasOwnCommand } from '../images.ts';
import { inspectNodeOrClient, listClients } from '../list.ts';
import { connectContainer } from '../networks.ts';
import { killDockerNode, startDockerNode } from '../nodes.ts';
import { listSidecars } from '../sidecars/containers.ts';
import type { SidecarLinks } from '../sidecars/links.ts';
import {
  buildClientBody,
  buildProxiedApplicationBody,
  formatClientCommand,
  getApplicationContainerName,
  type ClientEngine,
} from './containers.ts';
import { readContainerLog } from './log.ts';
import { assertMountsAreShared } from './mounts.ts';

const proxyReadyTimeoutMs = 30_000;

interface DockerClientsDependencies extends Pick<NodeAccess, 'exec'> {
  readonly api: DockerApi;
  readonly kind: 'docker' | 'podman';
  readonly cli: string;
  /** False for an engine on another machine. */
  readonly isLocal: boolean;
  readonly links: SidecarLinks;
  readonly hasSelinux: () => boolean;
}

/** The `EngineClients` of Docker and Podman. */
export class DockerClients implements EngineClients {
  /** Closes the streams of an application that this process has started. The key is `LAB/NODE`. */
  readonly #detachByClient = new Map<string, () => void>();

  constructor(private readonly dependencies: DockerClientsDependencies) {}

  async check({ image, command, mounts }: Pick<ClientSpec, 'image' | 'command' | 'mounts'>): Promise<void> {
    const { api, kind, cli, isLocal } = this.dependencies;
    if (mounts.length > 0 && !isLocal)
      throw new LabError('input/invalid', 'The lab runs on another machine, which cannot mount a folder of this one.', {
        field: 'mount',
        fix: 'Copy the files into the image.',
      });
    const isPresent = await hasImage(api, image).catch((error: unknown) => {
      // The engine refuses to look for a name that no image can have.
      if (error instanceof LabError && error.code === 'engine/refused') return false;
      throw error;
    });
    if (!isPresent)
      throw new LabError('input/unknown', `${kind === 'docker' ? 'Docker' : 'Podman'} has no image "${image}".`, {
        field: 'image',
        fix: `Build or pull it first. \`${cli} images\` lists the images that it has.`,
      });
    if (command.length === 0 && !(await hasOwnCommand(api, image)))
      throw new LabError('input/invalid', `The image "${image}" has no command of its own.`, {
        field: 'command',
        fix: 'Name the command to run.',
      });
  }

  async create(spec: ClientSpec): Promise<FoundNode> {
    const { api } = this.dependencies;
    const id = await this.#createContainer(buildClientBody(spec, this.#engine));
    try {
      for (const { name, address } of spec.networks.slice(1)) await connectContainer(api, id, name, address);
      const client = await inspectNodeOrClient(api, id);
      if (client === null) throw new LabError('engine/not-found', `${spec.node} was removed while it was created.`);
      return client;
    } catch (error) {
      await removeHelperContainer(api, id);
      throw error;
    }
  }

  async start(client: FoundNode, spec: ClientSpec, signal: AbortSignal): Promise<AttachedProcess> {
    const { api, links } = this.dependencies;
    if (spec.proxy === undefined) return this.#startWithLinkFaults(client.id, spec);
    await links.startNode(client.id, () => startDockerNode(api, client.id));
    await this.#waitForProxy(client, spec.proxy, signal);
    return this.#startApplication(
      await this.#createContainer(buildProxiedApplicationBody(spec, client, this.#engine)),
      spec,
    );
  }

  async list(lab?: string): Promise<readonly FoundNode[]> {
    const { api } = this.dependencies;
    return listClients(api, await listSidecars(api, lab));
  }

  readonly readLog: EngineClients['readLog'] = (client, options) =>
    readContainerLog(this.dependencies.api, getApplicationContainerName(client), options);

  readonly signal: EngineClients['signal'] = (client, signal) =>
    killDockerNode(this.dependencies.api, getApplicationContainerName(client), signal);

  async remove({ id, lab, node }: FoundNode): Promise<void> {
    const { api, links } = this.dependencies;
    // The engine does not remove a container while its output waits for a slow reader.
    this.#detachByClient.get(`${lab}/${node}`)?.();
    this.#detachByClient.delete(`${lab}/${node}`);
    await links.releaseNode(id, /* keepsFaults */ false);
    // Otherwise the next client with this name or address would inherit the faults. They go before the container, which
    // lets a later run complete the removal if this process is killed.
    await links.change(lab, (faults) => faults.filter(({ from, to }) => from !== node && to !== node), {
      signal: new AbortController().signal,
    });
    await removeHelperContainer(api, id);
  }

  formatCommand(spec: ClientSpec): Promise<string> {
    return Promise.resolve(formatClientCommand(this.dependencies.cli, spec, this.#engine));
  }

  get #engine(): ClientEngine {
    return { kind: this.dependencies.kind, hasSelinux: this.dependencies.hasSelinux() };
  }

  /** This call cannot be cancelled, because the engine would create the container anyway. */
  async #createContainer(body: ContainerCreateOptions): Promise<string> {
    const options = { purpose: `create ${body.name ?? 'a client'}`, timeout: 120_000 };
    return (await this.dependencies.api.withClient(options, (docker) => docker.createContainer(body))).id;
  }

  async #startWithLinkFaults(id: string, spec: ClientSpec): Promise<AttachedProcess> {
    const started: AttachedProcess[] = [];
    const start = async () => void started.push(await this.#startApplication(id, spec));
    await this.dependencies.links.startNode(id, start).catch((error: unknown) => {
      // A short command can exit before its faults are in place.
      const hasExited = started.length > 0 && error instanceof LabError && error.code === 'node/not-running';
      if (!hasExited) throw error;
    });
    return started[0] as AttachedProcess;
  }

  async #startApplication(id: string, { files, mounts, lab, node }: ClientSpec): Promise<AttachedProcess> {
    const { api, kind } = this.dependencies;
    if (kind === 'podman') await assertMountsAreShared(api, id, mounts);
    if (files.length > 0)
      await copyIntoContainer(
        api,
        id,
        files.map((file) => ({ ...file, mode: 0o644 })),
      );
    const { attached, detach } = await startAttachedContainer(api, id, `start ${node}`, { isKeptOnFailure: true });
    this.#detachByClient.set(`${lab}/${node}`, detach);
    return attached;
  }

  async #waitForProxy(client: FoundNode, { title, readyCommand }: ClientProxy, signal: AbortSignal): Promise<void> {
    const { api, exec } = this.dependencies;
    const result = await exec(client.id, readyCommand, { timeoutMs: proxyReadyTimeoutMs, signal }).catch(
      (error: unknown) => {
        // The proxy has exited, and its log says why.
        if (error instanceof LabError && error.code === 'node/not-running') return null;
        throw error;
      },
    );
    if (result?.exitCode === 0) return;
    const log = await readContainerLog(api, client.id, { maxLines: 20 });
    const problem =
      result?.timedOut === true ? `was not ready within ${proxyReadyTimeoutMs / 1000} s` : 'did not start';
    throw new LabError('command/failed', `${title} ${problem}.`, {
      detail: [...log.map(({ text }) => text), result?.stderr ?? ''].join('\n').trim(),
    });
  }
}
