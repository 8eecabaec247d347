import { hostname } from 'node:os';
import { findBlockingNote, type EngineHealth } from '../../../shared/model/engine.ts';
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
import { explainPreflightFailures } from './preflight/explain-failures.ts';
import type { PreflightStore, PreflightSubject, StoredPreflight } from './preflight/store.ts';
import { detectSelinuxProblems, listSystemProblems } from './system-problems.ts';
import type { EngineSystem } from './system.ts';

interface VersionResponse {
  readonly Version: string;
  readonly ApiVersion: string;
  readonly MinAPIVersion?: string;
  readonly Arch?: string;
  /** `Docker Engine - Community` for Docker's own packages. */
  readonly Platform?: { readonly Name?: string };
  readonly Components?: readonly { readonly Name: string; readonly Version?: string }[];
}

interface InfoResponse {
  /** Docker's id is stable, whereas Podman generates a new one for each response. */
  readonly ID?: string;
  /** Host name. */
  readonly Name?: string;
  readonly DockerRootDir?: string;
  readonly KernelVersion?: string;
  readonly OperatingSystem?: string;
  /** The kind of containers: `linux` or `windows`. */
  readonly OSType?: string;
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
export interface EngineFacts extends PreflightSubject {
  readonly health: EngineHealth;
  /** The unsupported features, each of which is also a note in `health`. */
  readonly unsupportedFeatures: readonly UnsupportedFeature[];
  readonly system: EngineSystem;
  /** The stored result of the preflight check, or null if that is due. */
  readonly preflight: StoredPreflight | null;
  /** The API version to use, e.g. `1.41`. */
  readonly apiVersion: string | undefined;
}

/** Quorate targets the API of Docker 20.10 (1.41) to 25 (1.44). */
const newestKnownApiVersion = '1.44';

/**
 * Returns how long an engine may take to respond to a health check. A local socket can belong to Docker Desktop, whose
 * Resource Saver needs 3 to 10 s to wake the engine (Docker's manual, "Resource Saver mode").
 */
export const getResponseTimeoutMs = (isLocal: boolean): number => (isLocal ? 15_000 : 6000);

export interface EngineFactsOptions {
  readonly triedAddresses: readonly string[];
  readonly isLocal: boolean;
  readonly preflightStore?: PreflightStore | undefined;
  readonly signal?: AbortSignal;
}

/**
 * Queries an engine for its version, kind (Docker or Podman), resources and unsupported features. For an engine on this
 * machine, it also checks what could hinder nodes there: the tun device, the firewall, SELinux and IPv6.
 * @throws LabError 'engine/unreachable' | 'engine/denied' | 'cancelled', within twice {@link getResponseTimeoutMs}
 */
export async function readEngineFacts(
  api: Pick<DockerApi, 'json'>,
  { triedAddresses, isLocal, preflightStore, signal }: EngineFactsOptions,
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
  const system = describeSystem(versionResponse, info, { isPodman, isLocal });
  const { notes: clockNotes = [], ...clock } = compareEngineClock(system.title, info.SystemTime, {
    sentAt,
    endedAt: Date.now(),
  });
  const identity = isPodman ? `podman ${info.Name} ${info.DockerRootDir}` : `docker ${info.ID}`;
  const componentVersions = (versionResponse.Components ?? []).map(({ Version: version }) => version);
  const configuration = JSON.stringify([system.version, system.kernel, componentVersions, info.SecurityOptions]);
  const [knownProblems, preflight = null] = await Promise.all([
    findKnownProblems(system, info, podmanInfo),
    preflightStore?.read({ identity, configuration }),
  ]);
  // A problem that is known already would fail the preflight check too.
  const knownAbilities = knownProblems.flatMap(({ missingAbilities }) => missingAbilities);
  const furtherProblems = explainPreflightFailures(preflight?.checks ?? [], system).filter(({ missingAbilities }) =>
    missingAbilities.some((ability) => !knownAbilities.includes(ability)),
  );
  const unsupportedFeatures = [...knownProblems, ...furtherProblems];
  const notes = [...(buildHealthNotes(unsupportedFeatures).notes ?? []), ...clockNotes];
  const status = findBlockingNote({ notes }) === undefined ? 'is ready' : 'responds, but needs a fix';
  const health: EngineHealth = {
    state: 'ready',
    engine: system.kind,
    version: versionResponse.Version,
    apiVersion: versionResponse.ApiVersion,
    cores: info.NCPU,
    memoryMiB: Math.round(info.MemTotal / (1024 * 1024)),
    ...(system.hasAppArmor ? { appArmor: true as const } : {}),
    tried: triedAddresses,
    message: `${system.title} ${system.version} ${status}.`,
    fix: '',
    ...clock,
    ...(notes.length === 0 ? {} : { notes }),
  };
  return { health, unsupportedFeatures, system, identity, configuration, preflight, apiVersion };
}

const hasSecurityOption = ({ SecurityOptions: options }: InfoResponse, name: string) =>
  (options ?? []).some((option) => option.split(',')[0] === `name=${name}`);

const describeSystem = (
  version: VersionResponse,
  info: InfoResponse,
  { isPodman, isLocal }: { readonly isPodman: boolean; readonly isLocal: boolean },
): EngineSystem => ({
  kind: isPodman ? 'podman' : 'docker',
  title: isPodman ? 'Podman' : 'Docker',
  version: version.Version,
  architecture: version.Arch ?? '',
  kernel: info.KernelVersion ?? '',
  operatingSystem: info.OperatingSystem ?? '',
  hostName: info.Name ?? '',
  localPlatform: isLocal ? process.platform : null,
  isDockerCe: version.Platform?.Name?.startsWith('Docker Engine') === true,
  isSnap: info.DockerRootDir?.startsWith('/var/snap/') === true,
  hasAppArmor: hasSecurityOption(info, 'apparmor'),
  hasSelinux: hasSecurityOption(info, 'selinux'),
  runsWindowsContainers: info.OSType === 'windows',
});

/** Finds the problems that show without a container: in the engine's responses, and on this machine if it runs here. */
async function findKnownProblems(
  system: EngineSystem,
  info: InfoResponse,
  podmanInfo: PodmanInfoResponse | null,
): Promise<readonly UnsupportedFeature[]> {
  const systemProblems = listSystemProblems(system);
  // The other checks are about Linux.
  if (system.runsWindowsContainers) return systemProblems;
  const rootless = hasSecurityOption(info, 'rootless') || info.Rootless === true;
  const isOnThisLinuxMachine = system.localPlatform === 'linux';
  // An engine behind a local socket can still run in a virtual machine or a container, with another firewall and
  // SELinux policy. If it has this machine's host name, it does not.
  const sharesHostPolicies = isOnThisLinuxMachine && system.hostName === hostname();
  return [
    ...systemProblems,
    ...(sharesHostPolicies && podmanInfo !== null && !rootless ? await detectForwardingProblems() : []),
    ...(sharesHostPolicies && system.hasSelinux ? await detectSelinuxProblems() : []),
    ...(sharesHostPolicies ? await detectIpv6Problems() : []),
    ...listUnsupportedFeatures({
      engineTitle: system.title,
      rootless,
      tunProblem: isOnThisLinuxMachine && rootless ? await findTunProblem() : null,
      ...(podmanInfo === null ? readDockerSetup(info) : readPodmanSetup(podmanInfo, rootless)),
    }),
  ];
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
