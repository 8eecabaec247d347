import { hostname } from 'node:os';
import { readFile } from 'node:fs/promises';
import type { EngineHealth } from '../../../shared/model/engine.ts';
import type { DockerApi } from './api.ts';
import {
  detectIpv6Problems,
  listUnsupportedFeatures,
  findTunProblem,
  type ContainerEngineSetup,
} from './unsupported-features.ts';
import { detectForwardingProblems } from './forwarding.ts';
import { buildHealthNotes } from '../unsupported-features.ts';
import type { UnsupportedFeature } from '../specs.ts';
import { compareEngineClock } from './clock-offset.ts';

interface VersionResponse {
  readonly Version: string;
  readonly ApiVersion: string;
  readonly MinAPIVersion?: string;
  readonly Components?: readonly { readonly Name: string }[];
}

interface InfoResponse {
  /** Docker's id is stable, whereas Podman generates a new one for each response. */
  readonly ID?: string;
  /** Host name. */
  readonly Name?: string;
  readonly DockerRootDir?: string;
  readonly SystemTime?: string;
  readonly NCPU: number;
  readonly MemTotal: number;
  /** E.g. `name=apparmor`, `name=seccomp,profile=default`, `name=rootless`. */
  readonly SecurityOptions?: readonly string[] | null;
  /** Only Podman has this. Version 4.3 has no `name=rootless`. */
  readonly Rootless?: boolean;
  /**
   * This field and the next two are only reliable for Docker. `CgroupDriver` is `none` if containers get no cgroups.
   */
  readonly CgroupDriver?: string;
  readonly MemoryLimit?: boolean;
  readonly PidsLimit?: boolean;
}

/** Part of the response to Podman's own `GET /libpod/info` (4.3, 5.4, 5.8). */
interface PodmanInfoResponse {
  readonly host?: {
    readonly cgroupVersion: string;
    /** The cgroup controllers that Podman's user may use. */
    readonly cgroupControllers: readonly string[] | null;
    readonly ociRuntime: { readonly version: string };
  };
}

/** What a health check learns about a Docker or Podman engine. */
export interface EngineFacts {
  readonly health: EngineHealth;
  /** The unsupported features, each of which is also a note in `health`. */
  readonly unsupportedFeatures: readonly UnsupportedFeature[];
  /** Identifies the engine, whichever socket it is reached through. */
  readonly identity: string;
  /** The API version to use, e.g. `1.41`. */
  readonly apiVersion: string | undefined;
}

/** Quorate targets the API of Docker 20.10 (1.41) to 25 (1.44). */
const newestKnownApiVersion = '1.44';

const selinuxDeviceBoolean = 'container_use_devices';

/**
 * Returns how long an engine may take to respond to a health check. A local socket can belong to Docker Desktop, whose
 * Resource Saver needs 3 to 10 s to wake the engine (Docker's manual, "Resource Saver mode").
 */
export const getResponseTimeoutMs = (isLocal: boolean): number => (isLocal ? 15_000 : 6000);

export interface EngineFactsOptions {
  readonly triedAddresses: readonly string[];
  readonly isLocal: boolean;
  readonly signal?: AbortSignal;
}

/**
 * Queries an engine for its version, kind (Docker or Podman), resources and unsupported features. For an engine on this
 * machine, it also checks what could hinder nodes there: the tun device, the firewall, SELinux and IPv6.
 * @throws LabError 'engine/unreachable' | 'engine/denied' | 'cancelled', within twice {@link getResponseTimeoutMs}
 */
export async function readEngineFacts(
  api: Pick<DockerApi, 'json'>,
  { triedAddresses, isLocal, signal }: EngineFactsOptions,
): Promise<EngineFacts> {
  const request = { method: 'GET', timeout: getResponseTimeoutMs(isLocal), ...(signal && { signal }) };
  // dockerode's `version` and `info` cannot choose the API version, and their types lack Podman's fields.
  const versionResponse = await api.json<VersionResponse>({
    ...request,
    path: '/version',
    purpose: 'read its version',
  });
  const apiVersion = chooseApiVersion(versionResponse);
  const infoPath = apiVersion === undefined ? '/info' : `/v${apiVersion}/info`;
  const isPodman = (versionResponse.Components ?? []).some(({ Name: name }) => /podman/i.test(name));
  const infoRequestOptions = { ...request, purpose: 'read its properties' };
  const sentAt = Date.now();
  const [info, podmanInfo] = await Promise.all([
    api.json<InfoResponse>({ ...infoRequestOptions, path: infoPath }),
    isPodman
      ? api.json<PodmanInfoResponse>({ ...infoRequestOptions, path: '/v4.0.0/libpod/info', acceptedStatuses: [404] })
      : null,
  ]);
  const hasSecurityOption = (name: string) =>
    (info.SecurityOptions ?? []).some((option) => option.split(',')[0] === `name=${name}`);
  const rootless = hasSecurityOption('rootless') || info.Rootless === true;
  const isOnThisLinuxMachine = isLocal && process.platform === 'linux';
  const engineTitle = isPodman ? 'Podman' : 'Docker';
  const { notes: clockNotes = [], ...clock } = compareEngineClock(engineTitle, info.SystemTime, {
    sentAt,
    endedAt: Date.now(),
  });
  const tunProblem = isOnThisLinuxMachine && rootless ? await findTunProblem() : null;
  // An engine behind a local socket can still run in a virtual machine or a container, with another firewall and
  // SELinux policy. If it has this machine's host name, it does not.
  const sharesHostPolicies = isOnThisLinuxMachine && info.Name === hostname();
  const allUnsupportedFeatures = [
    ...(sharesHostPolicies && isPodman && !rootless ? await detectForwardingProblems() : []),
    ...(sharesHostPolicies && hasSecurityOption('selinux') ? await detectSelinuxProblems() : []),
    ...(sharesHostPolicies ? await detectIpv6Problems() : []),
    ...listUnsupportedFeatures({
      engineTitle,
      rootless,
      tunProblem,
      ...(podmanInfo === null ? readDockerSetup(info) : readPodmanSetup(podmanInfo, rootless)),
    }),
  ];
  const identity = isPodman ? `podman ${info.Name} ${info.DockerRootDir}` : `docker ${info.ID}`;
  const notes = [...(buildHealthNotes(allUnsupportedFeatures).notes ?? []), ...clockNotes];
  const health: EngineHealth = {
    state: 'ready',
    engine: isPodman ? 'podman' : 'docker',
    version: versionResponse.Version,
    apiVersion: versionResponse.ApiVersion,
    cores: info.NCPU,
    memoryMiB: Math.round(info.MemTotal / (1024 * 1024)),
    ...(hasSecurityOption('apparmor') ? { appArmor: true as const } : {}),
    tried: triedAddresses,
    message: `${engineTitle} ${versionResponse.Version} is ready.`,
    fix: '',
    ...clock,
    ...(notes.length === 0 ? {} : { notes }),
  };
  return { health, unsupportedFeatures: allUnsupportedFeatures, identity, apiVersion };
}

type EngineSpecificSetup = Omit<ContainerEngineSetup, 'engineTitle' | 'rootless' | 'tunProblem'>;

const readDockerSetup = (info: InfoResponse): EngineSpecificSetup => ({
  hasCgroups: info.CgroupDriver !== 'none',
  limitsMemory: info.MemoryLimit !== false,
  limitsProcesses: info.PidsLimit !== false,
  runtimeVersion: '',
});

/**
 * Rootless Podman gets no cgroups under cgroup v1. If Podman does not list its controllers, limits are assumed to work.
 */
const readPodmanSetup = ({ host }: PodmanInfoResponse, rootless: boolean): EngineSpecificSetup => ({
  hasCgroups: !rootless || host?.cgroupVersion !== 'v1',
  limitsMemory: host?.cgroupControllers?.includes('memory') ?? true,
  limitsProcesses: host?.cgroupControllers?.includes('pids') ?? true,
  runtimeVersion: host?.ociRuntime.version ?? '',
});

/**
 * Chooses the newest API version that both the engine and Quorate support, or undefined if the engine's version cannot
 * be parsed. A version is needed because paths without one are deprecated (Engine API, "Versioning").
 */
function chooseApiVersion({
  ApiVersion: engineNewestVersion,
  MinAPIVersion: engineOldestVersion,
}: VersionResponse): string | undefined {
  const parseMinor = (version: string | undefined) => Number(/^1\.(\d+)$/.exec(version ?? '')?.[1]);
  if (Number.isNaN(parseMinor(engineNewestVersion))) return undefined;
  if (parseMinor(engineNewestVersion) <= parseMinor(newestKnownApiVersion)) return engineNewestVersion;
  // The engine is newer than Quorate knows. If it no longer supports `newestKnownApiVersion`, use the oldest version
  // that it does support.
  return parseMinor(engineOldestVersion) > parseMinor(newestKnownApiVersion)
    ? engineOldestVersion
    : newestKnownApiVersion;
}

/**
 * Detects whether SELinux prevents containers from opening devices, even those that the engine grants. Nodes with Open
 * vSwitch need `/dev/net/tun`.
 * @param readSelinuxFile reads a file in `/sys/fs/selinux`, or returns null if it is missing
 */
export async function detectSelinuxProblems(
  readSelinuxFile: (file: string) => Promise<string | null> = (file) =>
    readFile(`/sys/fs/selinux/${file}`, 'utf8').catch(() => null),
): Promise<readonly UnsupportedFeature[]> {
  const [enforceFile, deviceBooleanFile] = await Promise.all([
    readSelinuxFile('enforce'),
    readSelinuxFile(`booleans/${selinuxDeviceBoolean}`),
  ]);
  const onlyLogsDenials = enforceFile?.startsWith('0') === true;
  // The file of an SELinux boolean holds its current and its pending value, e.g. `0 0`.
  const forbidsDevices = deviceBooleanFile?.startsWith('0') === true;
  if (onlyLogsDenials || !forbidsDevices) return [];
  return [
    {
      missingAbilities: ['tun'],
      message: 'SELinux does not let nodes use network devices.',
      why: 'The virtual switch in a node needs /dev/net/tun. Without it, the node has no chassis and no tunnels.',
      fix: `sudo setsebool -P ${selinuxDeviceBoolean}=true`,
    },
  ];
}
