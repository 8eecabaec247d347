import { cpus, totalmem } from 'node:os';
import type { OwnerVersion } from '../owner-program.ts';
import type { ExecRegistry, ExecCreateBody } from './commands.ts';
import type { OwnerEventStream } from './events.ts';
import type { MachineFileAccess } from './files.ts';
import type { OwnerApiRequest, OwnerApiRoutes } from './http-server.ts';
import { readProcessUsage } from './machine-process.ts';
import type { QemuMachine } from './machine.ts';
import type { NetworkBody, MachineNetworks } from './networks.ts';
import type { NodeBody } from './node-body.ts';
import type { MachineNodes } from './nodes.ts';
import { OwnerApiError } from './api-error.ts';
import { saveNode } from './save-node.ts';
import type { SavedNodes } from './saved-nodes.ts';
import type { MachineVolumes } from './volumes.ts';
import { captureSwitchFrames } from './wiretap.ts';
import type { MachineNode } from './node.ts';

export interface OwnerRoutesDependencies {
  readonly commands: ExecRegistry;
  readonly events: OwnerEventStream;
  readonly files: MachineFileAccess;
  readonly networks: MachineNetworks;
  readonly nodes: MachineNodes;
  readonly saved: SavedNodes;
  readonly volumes: MachineVolumes;
  /** Lists the tags of the container images that have been converted to a disk for virtual machines. */
  readonly imageTags: () => Promise<readonly string[]>;
  readonly version: OwnerVersion;
  /** Exits this process. The machines keep running. */
  readonly quit: () => void;
}

/** The newest API version that the client in `docker/*.ts` is written for. */
const apiVersion = '1.41';

/** The time that a node gets to stop if the request has no `t` parameter, as in Docker. */
const defaultStopGraceSeconds = 10;

/** The time that the API reports for a container that has never started or exited. */
const zeroTime = '0001-01-01T00:00:00Z';

/**
 * Builds the routes of the owner process: the subset of the Docker API that `docker/*.ts` uses. A "container" is a
 * virtual machine node. An "image" is either the disk of a container image, or a saved node, which `/commit` creates
 * for a snapshot.
 * In a path, `:id` matches one segment and `*id` one or more. A handler's result is sent as JSON, and `void` gives an
 * empty response.
 */
export function buildOwnerRoutes({
  commands,
  events,
  files,
  networks,
  nodes,
  saved,
  volumes,
  imageTags,
  version,
  quit,
}: OwnerRoutesDependencies): OwnerApiRoutes {
  const requireNode = ({ id = '' }: OwnerApiRequest['parameters']) => nodes.require(id);
  return {
    // The Docker CLI requests the API version first.
    'GET /_ping': ({ response }) => void response.setHeader('api-version', apiVersion),
    'GET /events': ({ response }) => events.follow(response),
    'GET /info': () => ({ NCPU: cpus().length, MemTotal: totalmem(), BuiltAt: version.builtAt, Build: version.build }),
    'POST /quit': ({ response }) => void response.on('finish', quit),

    'GET /containers/json': ({ query }) =>
      nodes.all
        .filter(({ stored }) => matchesLabelFilter(stored.labels, query))
        .map(({ stored: { id, name, image, labels }, status }) => ({
          Id: id,
          Names: [`/${name}`],
          Image: image,
          ImageID: image,
          State: status,
          Labels: labels,
        })),
    'POST /containers/create': async ({ query, body }) => ({
      Id: (await nodes.create(query.get('name') ?? '', body<NodeBody>())).id,
    }),
    'GET /containers/:id/json': ({ parameters }) => describeContainer(requireNode(parameters)),
    'POST /containers/:id/start': ({ parameters }) => requireNode(parameters).start(),
    'POST /containers/:id/stop': ({ parameters, query }) =>
      requireNode(parameters).stop(Number(query.get('t') ?? defaultStopGraceSeconds)),
    'POST /containers/:id/kill': ({ parameters }) => requireNode(parameters).kill(),
    'POST /containers/:id/pause': ({ parameters }) => requireNode(parameters).pause(),
    'POST /containers/:id/unpause': ({ parameters }) => requireNode(parameters).unpause(),
    'DELETE /containers/:id': ({ parameters: { id = '' } }) => nodes.remove(id),
    'GET /containers/:id/stats': ({ parameters }) => readStats(requireNode(parameters).machine),
    'PUT /containers/:id/archive': ({ parameters, query, content }) =>
      files.write(requireNode(parameters), query.get('path') ?? '/', content),
    'GET /containers/:id/archive': ({ parameters, query, response }) =>
      files.read(requireNode(parameters), query.get('path') ?? '/', response),
    'POST /containers/:id/exec': ({ parameters, body }) =>
      commands.create(requireNode(parameters), body<ExecCreateBody>()),
    'GET /exec/:id/json': ({ parameters: { id = '' } }) => commands.get(id),
    'POST /exec/:id/resize': ({ parameters: { id = '' }, query }) =>
      commands.resize(id, Number(query.get('h')), Number(query.get('w'))),

    'GET /networks': ({ query }) => networks.list().filter(({ Labels: labels }) => matchesLabelFilter(labels, query)),
    'POST /networks/create': ({ body }) => networks.create(body<NetworkBody>()),
    'DELETE /networks/:id': ({ parameters: { id = '' } }) => networks.remove(id),
    'POST /networks/:id/connect': ({ parameters: { id = '' }, body }) => {
      const { Container: nodeName, EndpointConfig: config } = body<ConnectBody>();
      return nodes.require(nodeName).connect(id, config?.IPAMConfig?.IPv4Address ?? '');
    },
    'POST /networks/:id/disconnect': ({ parameters: { id = '' }, body }) =>
      nodes.require(body<ConnectBody>().Container).disconnect(id),

    // The next two routes are extensions of Docker's API.
    'GET /networks/:id/frames': ({ parameters: { id = '' }, query, response }) =>
      captureSwitchFrames(networks.require(id).switch, query.get('node') ?? '', response),
    'POST /networks/:id/links': ({ parameters: { id = '' }, body }) => networks.setLinks(id, body()),

    'GET /volumes': ({ query }) => ({
      Volumes: volumes.list().filter(({ Labels: labels }) => matchesLabelFilter(labels, query)),
    }),
    'POST /volumes/create': ({ body }) => volumes.create(body()),
    'GET /volumes/:id': ({ parameters: { id = '' } }) => volumes.get(id),
    'DELETE /volumes/:id': ({ parameters: { id = '' } }) => volumes.remove(id),

    'POST /commit': async ({ query }) => {
      const sourceNode = nodes.require(query.get('container') ?? '');
      const tag = `${query.get('repo')}:${query.get('tag')}`;
      // `changes` has one Dockerfile line per label: `LABEL name="value"`.
      const labelMatches = [...(query.get('changes') ?? '').matchAll(/^LABEL ([^=\s]+)="(.*)"$/gm)];
      const labels = Object.fromEntries(labelMatches.map(([, name = '', value = '']) => [name, value]));
      const id = await saved.save({ tag, labels, node: sourceNode.stored }, (folder) => saveNode(sourceNode, folder));
      return { Id: id };
    },
    'GET /images/json': async ({ query }) => {
      const diskImages = (await imageTags()).map((tag) => ({ Id: tag, RepoTags: [tag], Labels: {} }));
      return [...diskImages, ...saved.list()].filter(({ Labels: labels }) => matchesLabelFilter(labels, query));
    },
    'GET /images/*id/json': ({ parameters: { id = '' } }) => saved.get(id),
    'GET /images/*id/history': ({ parameters: { id = '' } }) => saved.history(id),
    'DELETE /images/*id': ({ parameters: { id = '' } }) => saved.remove(id),
  };
}

interface ConnectBody {
  readonly Container: string;
  readonly EndpointConfig?: { readonly IPAMConfig?: { readonly IPv4Address?: string } };
}

/**
 * Checks whether labels satisfy a request's label filter: `{"label":["name=value","name"]}`, or as the Docker CLI
 * writes it, `{"label":{"name":true}}`.
 */
function matchesLabelFilter(labels: Readonly<Record<string, string>>, query: URLSearchParams): boolean {
  const { label: filters = [] } = JSON.parse(query.get('filters') || '{}') as { readonly label?: object };
  const filterList = Array.isArray(filters) ? (filters as readonly string[]) : Object.keys(filters);
  return filterList.every((filter) => {
    const equalsIndex = filter.indexOf('=');
    return equalsIndex === -1
      ? labels[filter] !== undefined
      : labels[filter.slice(0, equalsIndex)] === filter.slice(equalsIndex + 1);
  });
}

async function readStats(machine: QemuMachine | null): Promise<object> {
  const usage = machine === null ? null : readProcessUsage(machine.pid);
  if (machine === null || usage === null) throw new OwnerApiError(409, 'The container is not running');
  return {
    read: new Date().toISOString(),
    cpu_stats: { cpu_usage: { total_usage: usage.nanos } },
    memory_stats: { usage: await machine.usedMemory() },
  };
}

/** Describes a node in the format of `GET /containers/{id}/json`, with the fields that `docker/*.ts` reads. */
function describeContainer({ stored, status }: MachineNode): object {
  const { cut: disconnectedNetworks } = stored;
  const connectedInterfaces = stored.interfaces.filter(({ network }) => !disconnectedNetworks.includes(network));
  return {
    Id: stored.id,
    Name: `/${stored.name}`,
    Created: stored.created,
    State: {
      Status: status,
      Running: status === 'running' || status === 'paused',
      Paused: status === 'paused',
      ExitCode: stored.exitCode ?? 0,
      StartedAt: stored.started ?? zeroTime,
      FinishedAt: stored.finished ?? zeroTime,
    },
    Config: { Image: stored.image, Labels: stored.labels },
    HostConfig: { Memory: stored.memoryMiB * 1024 * 1024 },
    NetworkSettings: {
      Networks: Object.fromEntries(
        connectedInterfaces.map(({ network, cidr }) => {
          const address = cidr.replace(/\/.*/, '');
          return [network, { IPAddress: address, IPAMConfig: { IPv4Address: address } }];
        }),
      ),
    },
  };
}
