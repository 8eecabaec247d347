import type { EngineHealth } from '../../../shared/model/engine.ts';
import { LabError } from '../../../shared/errors.ts';
import { formatList, plural } from '../../../shared/text/sentences.ts';
import { buildHealthNotes } from '../unsupported-features.ts';
import type { UnsupportedFeature } from '../specs.ts';
import { listHosts, type ClusterHost } from './hosts.ts';
import type { IncusApi } from './api.ts';

/** Part of `Server` of Incus (shared/api/server.go). */
interface ServerResponse {
  /** `trusted` or `untrusted`. */
  readonly auth: string;
  readonly api_version: string;
  readonly environment?: { readonly server_version?: string };
}

/** The timeout of each request. */
const timeoutMs = 6000;

/**
 * What a health check learns about an Incus cluster. `health` repeats the unsupported features as notes for the user.
 */
export interface ClusterFacts {
  readonly health: EngineHealth;
  readonly unsupportedFeatures: readonly UnsupportedFeature[];
}

/**
 * Checks whether labs can run in the cluster's project, and what an administrator would have to change. Also sets
 * `api.timeoutFactor` from the project's `user.time-factor`.
 * @throws LabError 'engine/*'
 */
export async function readClusterHealth(api: IncusApi): Promise<ClusterFacts> {
  const purpose = 'read the version of Incus';
  const server = await api.requestJson<ServerResponse>({ method: 'GET', path: '', timeout: timeoutMs, purpose });
  if (server.auth !== 'trusted')
    throw new LabError('engine/denied', 'The Incus cluster does not know the certificate of this computer any more.', {
      fix: 'Remove the remote, and add it again with a new token.',
    });
  const [hosts, project] = await Promise.all([
    listHosts(api),
    api.requestJson<{ readonly config: Readonly<Record<string, string>> }>({
      method: 'GET',
      path: `/projects/${encodeURIComponent(api.project)}`,
      timeout: timeoutMs,
      purpose: 'read the project',
    }),
  ]);
  const configuredFactor = Number(project.config['user.time-factor']) || 1;
  const maxTimeoutFactor = 20;
  api.timeoutFactor = Math.min(Math.max(configuredFactor, 1), maxTimeoutFactor);
  const onlineHosts = hosts.filter(({ isOnline }) => isOnline);
  const version = server.environment?.server_version ?? null;
  const unsupportedFeatures = [...checkHosts(hosts), ...checkProject(api.project, project.config)];
  const health: EngineHealth = {
    state: 'ready',
    engine: 'incus',
    version,
    apiVersion: server.api_version,
    cores: null,
    memoryMiB: null,
    tried: [`${api.addresses[0]}: responds`],
    message: `Incus ${version} is ready: ${onlineHosts.length} of ${hosts.length} ${plural(hosts.length, 'host', 'hosts')}, project ${api.project}.`,
    fix: '',
    ...buildHealthNotes(unsupportedFeatures),
  };
  return { health, unsupportedFeatures };
}

/**
 * Reports offline hosts. New nodes go to the other hosts, so the ability to create nodes is lost only if all are
 * offline.
 */
function checkHosts(hosts: readonly ClusterHost[]): readonly UnsupportedFeature[] {
  const offlineHosts = hosts.filter(({ isOnline }) => !isOnline);
  if (offlineHosts.length === 0) return [];
  const message = `${formatList(offlineHosts.map(({ name }) => name))} ${plural(offlineHosts.length, 'does', 'do')} not respond.`;
  const missingAbilities = offlineHosts.length === hosts.length ? (['nodes'] as const) : [];
  return [
    {
      missingAbilities,
      message,
      why: offlineHosts.map((host) => `${host.name}: ${host.message}`).join('\n'),
      fix: '',
    },
  ];
}

/**
 * Reports two possible problems in the project's configuration: it has no networks for labs, or Quorate may not choose
 * the hosts of nodes.
 */
function checkProject(project: string, config: Readonly<Record<string, string>>): readonly UnsupportedFeature[] {
  const allowedNetworks = (config['restricted.networks.access'] ?? '').split(',').filter((name) => name.trim() !== '');
  const canChooseHosts = config['restricted'] !== 'true' || config['restricted.cluster.target'] === 'allow';
  const formatSetCommand = (key: string, value: string) => `incus project set ${project} ${key}=${value}`;
  return [
    ...(allowedNetworks.length > 0
      ? []
      : [
          {
            missingAbilities: ['networks' as const],
            message: `The project ${project} has no networks for labs.`,
            why: 'Each network of a lab needs one that spans all hosts. An administrator of the cluster makes them.',
            fix: formatSetCommand('restricted.networks.access', 'NETWORK,NETWORK'),
          },
        ]),
    ...(canChooseHosts
      ? []
      : [
          {
            missingAbilities: ['nodes' as const],
            message: `In the project ${project}, Quorate cannot choose the hosts of nodes.`,
            why: 'Without this, all nodes of a lab could be on one host. An administrator of the cluster can allow it.',
            fix: formatSetCommand('restricted.cluster.target', 'allow'),
          },
        ]),
  ];
}
