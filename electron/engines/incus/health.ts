import type { EngineHealth } from '../../../shared/model/engine.ts';
import { LabError } from '../../../shared/errors.ts';
import { listed, plural } from '../../../shared/text/sentences.ts';
import { notesOf } from '../lacks.ts';
import type { Lack } from '../specs.ts';
import { listHosts, type ClusterHost } from './hosts.ts';
import type { IncusApi } from './api.ts';

/** Part of `Server` of Incus (shared/api/server.go). */
interface ServerAnswer {
  /** `trusted` or `untrusted`. */
  readonly auth: string;
  readonly api_version: string;
  readonly environment?: { readonly server_version?: string };
}

/** Milliseconds for each request. */
const timeout = 6000;

/** Each lack is also a note of the health. */
export interface ClusterFacts {
  readonly health: EngineHealth;
  readonly lacks: readonly Lack[];
}

/**
 * Whether labs can run in the project, and what an administrator has to change for that.
 * @throws LabError 'engine/*'
 */
export async function readHealth(api: IncusApi): Promise<ClusterFacts> {
  const what = 'read the version of Incus';
  const server = await api.json<ServerAnswer>({ method: 'GET', path: '', timeout, what });
  if (server.auth !== 'trusted')
    throw new LabError('engine/denied', 'The Incus cluster does not know the certificate of this computer any more.', {
      fix: 'Remove the remote, and add it again with a new token.',
    });
  const [hosts, project] = await Promise.all([
    listHosts(api),
    api.json<{ readonly config: Readonly<Record<string, string>> }>({
      method: 'GET',
      path: `/projects/${encodeURIComponent(api.project)}`,
      timeout,
      what: 'read the project',
    }),
  ]);
  api.timeoutFactor = Math.min(Math.max(Number(project.config['user.time-factor']) || 1, 1), 20);
  const online = hosts.filter(({ isOnline }) => isOnline);
  const version = server.environment?.server_version ?? null;
  const lacks = [...hostLacks(hosts), ...projectLacks(api.project, project.config)];
  const health: EngineHealth = {
    state: 'ready',
    engine: 'incus',
    version,
    apiVersion: server.api_version,
    cores: null,
    memoryMiB: null,
    tried: [`${api.addresses[0]}: responds`],
    message: `Incus ${version} is ready: ${online.length} of ${hosts.length} ${plural(hosts.length, 'host', 'hosts')}, project ${api.project}.`,
    fix: '',
    ...notesOf(lacks),
  };
  return { health, lacks };
}

/** New nodes go to the other hosts. */
function hostLacks(hosts: readonly ClusterHost[]): readonly Lack[] {
  const away = hosts.filter(({ isOnline }) => !isOnline);
  if (away.length === 0) return [];
  const message = `${listed(away.map(({ name }) => name))} ${plural(away.length, 'does', 'do')} not respond.`;
  const abilities = away.length === hosts.length ? (['nodes'] as const) : [];
  return [{ abilities, message, why: away.map((host) => `${host.name}: ${host.message}`).join('\n'), fix: '' }];
}

/** What is missing in the configuration of the project. */
function projectLacks(project: string, config: Readonly<Record<string, string>>): readonly Lack[] {
  const bridges = (config['restricted.networks.access'] ?? '').split(',').filter((name) => name.trim() !== '');
  const isRestricted = config['restricted'] === 'true';
  const set = (key: string, value: string) => `incus project set ${project} ${key}=${value}`;
  return [
    ...(bridges.length > 0
      ? []
      : [
          {
            abilities: ['networks' as const],
            message: `The project ${project} has no networks for labs.`,
            why: 'Each network of a lab needs one that spans all hosts. An administrator of the cluster makes them.',
            fix: set('restricted.networks.access', 'NETWORK,NETWORK'),
          },
        ]),
    ...(!isRestricted || config['restricted.cluster.target'] === 'allow'
      ? []
      : [
          {
            abilities: ['nodes' as const],
            message: `In the project ${project}, Quorate cannot choose the hosts of nodes.`,
            why: 'Without this, all nodes of a lab could be on one host. An administrator of the cluster can allow it.',
            fix: set('restricted.cluster.target', 'allow'),
          },
        ]),
  ];
}
