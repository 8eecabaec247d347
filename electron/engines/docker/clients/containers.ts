import type { ContainerCreateOptions } from 'dockerode';
import { formatShellLine } from '../../../../shared/text/shell-line.ts';
import type { ClientProxy, ClientSpec } from '../../clients.ts';
import type { FoundNode } from '../../found-resources.ts';
import { clientPurpose, labelKeys } from '../../labels.ts';
import { buildCapabilityConfig, buildUlimit } from '../needs.ts';
import type { EngineSystem } from '../system.ts';

// A client node is one container, unless it has a proxy. The proxy must listen before the application starts, and only
// a running container has a network. So the proxy's container is then the client node, and the application joins it.

type EngineKind = 'docker' | 'podman';

/** The properties of an engine that a client's containers depend on. */
export type ClientEngine = Pick<EngineSystem, 'kind' | 'hasSelinux'>;

/** Returns the name of a client node's container. */
export const getClientContainerName = ({ lab, node }: Pick<ClientSpec, 'lab' | 'node'>): string =>
  `${lab}-client-${node}`;

/** Returns the name of the container in which a client node's application runs. */
export const getApplicationContainerName = ({ name, labels }: Pick<FoundNode, 'name' | 'labels'>): string =>
  labels[labelKeys.proxy] === undefined ? name : `${name}.application`;

/** Builds the body of `POST /containers/create` for the container that has a client node's addresses. */
export function buildClientBody(spec: ClientSpec, engine: ClientEngine): ContainerCreateOptions {
  const { lab, node, networks, proxy } = spec;
  const body = proxy === undefined ? buildApplicationPart(spec, engine) : buildProxyPart(proxy, engine.kind);
  const [firstNetwork] = networks;
  return {
    ...body,
    name: getClientContainerName(spec),
    Hostname: node,
    Labels: {
      ...buildOwnerLabels(lab, node, clientPurpose),
      [labelKeys.addresses]: JSON.stringify(Object.fromEntries(networks.map(({ name, address }) => [name, address]))),
      [labelKeys.applicationImage]: spec.image,
      ...(proxy === undefined ? {} : { [labelKeys.proxy]: proxy.title }),
      ...spec.labels,
    },
    HostConfig: { ...body.HostConfig, NetworkMode: firstNetwork?.name ?? 'none' },
    NetworkingConfig: {
      EndpointsConfig: Object.fromEntries(
        networks.slice(0, 1).map(({ name, address }) => [name, { IPAMConfig: { IPv4Address: address } }]),
      ),
    },
  };
}

/** Builds the body for the application of a client node that has a proxy. */
export function buildProxiedApplicationBody(
  spec: ClientSpec,
  client: FoundNode,
  engine: ClientEngine,
): ContainerCreateOptions {
  const body = buildApplicationPart(spec, engine);
  return {
    ...body,
    name: getApplicationContainerName(client),
    Labels: buildOwnerLabels(spec.lab, spec.node, 'application'),
    HostConfig: { ...body.HostConfig, NetworkMode: `container:${client.id}` },
  };
}

/** The label `lab` is emptied, because the container would inherit it from an image that was saved from a node. */
const buildOwnerLabels = (lab: string, node: string, purpose: string) => ({
  [labelKeys.lab]: '',
  [labelKeys.sidecar]: purpose,
  [labelKeys.sidecarLab]: lab,
  [labelKeys.node]: node,
});

const formatEnvironment = (variables: Readonly<Record<string, string>>) =>
  Object.entries(variables).map(([name, value]) => `${name}=${value}`);

/** Podman's default limits are higher than its service may set. */
const listUlimits = (engineKind: EngineKind) =>
  engineKind === 'podman' ? [buildUlimit('nofile'), buildUlimit('nproc')] : [];

/**
 * SELinux does not let a labelled container read the user's folders (Podman's troubleshooting.md, section 2). The other
 * remedy, the option `z`, would relabel the user's files for good.
 */
const listSecurityOptions = ({ mounts }: ClientSpec, { hasSelinux }: ClientEngine) =>
  hasSelinux && mounts.length > 0 ? ['no-new-privileges', 'label=disable'] : ['no-new-privileges'];

/** The application keeps the engine's default capabilities, because images rely on them, e.g. to switch users. */
function buildApplicationPart(spec: ClientSpec, engine: ClientEngine): ContainerCreateOptions {
  return {
    Image: spec.image,
    ...(spec.command.length === 0 ? {} : { Cmd: [...spec.command] }),
    ...(spec.workingFolder === undefined ? {} : { WorkingDir: spec.workingFolder }),
    Env: formatEnvironment(spec.environment),
    OpenStdin: true,
    StdinOnce: true,
    AttachStdin: true,
    // Podman removes a container with this signal. After SIGTERM, the application could exit with 0, and seem to pass.
    StopSignal: 'SIGKILL',
    HostConfig: {
      Init: true,
      SecurityOpt: listSecurityOptions(spec, engine),
      Mounts: spec.mounts.map(({ folder, path, isReadOnly }) => ({
        Type: 'bind',
        Source: folder,
        Target: path,
        ReadOnly: isReadOnly,
      })),
      Ulimits: listUlimits(engine.kind),
      RestartPolicy: { Name: 'no' },
      LogConfig: { Type: 'json-file', Config: { 'max-size': '5m' } },
    },
  };
}

function buildProxyPart({ image, command, environment }: ClientProxy, engineKind: EngineKind): ContainerCreateOptions {
  return {
    Image: image,
    Entrypoint: [...command],
    Env: formatEnvironment(environment),
    HostConfig: {
      ...buildCapabilityConfig([], engineKind),
      Init: true,
      Ulimits: [buildUlimit('nofile'), ...(engineKind === 'podman' ? [buildUlimit('nproc')] : [])],
      LogConfig: { Type: 'json-file', Config: { 'max-size': '5m' } },
    },
  };
}

/** Formats the shell command that runs a client node's application. It names the variables without their values. */
export function formatClientCommand(cli: string, spec: ClientSpec, engine: ClientEngine): string {
  const { networks, mounts, workingFolder, proxy } = spec;
  const networkArguments =
    proxy === undefined
      ? networks.flatMap(({ name, address }) => ['--network', name, '--ip', address])
      : ['--network', `container:${getClientContainerName(spec)}`];
  return `${cli} ${formatShellLine([
    ...['run', '--rm', '--interactive', '--init'],
    ...listSecurityOptions(spec, engine).flatMap((option) => ['--security-opt', option]),
    ...networkArguments,
    ...mounts.flatMap(({ folder, path, isReadOnly }) => ['--volume', `${folder}:${path}${isReadOnly ? ':ro' : ''}`]),
    ...(workingFolder === undefined ? [] : ['--workdir', workingFolder]),
    ...Object.keys(spec.environment).flatMap((name) => ['--env', name]),
    spec.image,
    ...spec.command,
  ])}`;
}
