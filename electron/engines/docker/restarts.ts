import type { Millis } from '../../../shared/model/observed.ts';
import type { EngineRestart, FoundNode } from '../found-resources.ts';
import type { DockerApi } from './api.ts';

/** The exit code that Docker gives a container that it finds dead when it starts (moby, daemon.go, `restore`). */
const foundDeadExitCode = 255;
/** Docker gives that code at most this long before it creates its default network. */
const startDurationMs = 60_000;

/**
 * Marks the stopped nodes that have not run since the engine was restarted. The engine is only queried if a lab has no
 * running node, since a restart leaves none.
 * @throws LabError
 */
export async function markEngineRestart(
  api: Pick<DockerApi, 'json'>,
  engineName: string,
  nodes: readonly FoundNode[],
): Promise<readonly FoundNode[]> {
  const activeLabs = new Set(nodes.filter(({ state }) => state !== 'stopped').map(({ lab }) => lab));
  if (nodes.every(({ lab }) => activeLabs.has(lab))) return nodes;
  const findRestart = await (engineName === 'podman' ? readPodmanBoot(api) : readDockerStart(api));
  return nodes.map((node) => {
    const restart = activeLabs.has(node.lab) ? null : findRestart(node);
    return restart === null ? node : { ...node, restart };
  });
}

type FindRestart = (node: FoundNode) => EngineRestart | null;

/**
 * Docker does not report when it started, but it creates its network `bridge` anew at each start (20.10, 28.5). That
 * time and the nodes' are from the same clock. Without that network, nothing is known.
 */
async function readDockerStart(api: Pick<DockerApi, 'json'>): Promise<FindRestart> {
  const { Created: created = '' } = await api.json<{ readonly Created?: string }>({
    method: 'GET',
    path: '/networks/bridge',
    purpose: 'inspect its default network',
    acceptedStatuses: [404],
  });
  const startedAt: Millis = Date.parse(created);
  return ({ since: stoppedAt, exitCode }) => {
    if (stoppedAt === null || !(stoppedAt <= startedAt)) return null;
    return {
      subject: 'Docker',
      hasStoppedNode: exitCode === foundDeadExitCode && startedAt - stoppedAt < startDurationMs,
    };
  };
}

/**
 * Podman has no daemon whose restart would stop nodes, so only a reboot counts. Its `Uptime` looks like
 * `3h 2m 5.00s (Approximately 0.12 days)`, and leaves out the larger units while they are zero (4.3, 5.4).
 */
async function readPodmanBoot(api: Pick<DockerApi, 'json'>): Promise<FindRestart> {
  const info = await api.json<{ readonly Uptime?: string; readonly SystemTime?: string }>({
    method: 'GET',
    path: '/info',
    purpose: 'read its properties',
  });
  const [, hours = 0, minutes = 0, seconds] = /^(?:(\d+)h )?(?:(\d+)m )?([\d.]+)s/.exec(info.Uptime ?? '') ?? [];
  const uptimeMs = (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds)) * 1000;
  const bootedAt: Millis = Date.parse(info.SystemTime ?? '') - uptimeMs;
  return ({ since: stoppedAt, createdAt }) =>
    (stoppedAt ?? createdAt) <= bootedAt ? { subject: "Podman's computer", hasStoppedNode: false } : null;
}
