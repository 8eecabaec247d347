import { hostname } from 'node:os';
import { readFile } from 'node:fs/promises';
import type { EngineHealth } from '../../../shared/model/engine.ts';
import type { DockerApi } from './api.ts';
import { ipv6Lacks, lacksOf, tunProblem, type EngineSetUp } from './lacks.ts';
import { forwardingLacks } from './forwarding.ts';
import { notesOf } from '../lacks.ts';
import type { Lack } from '../specs.ts';

interface VersionAnswer {
  readonly Version: string;
  readonly ApiVersion: string;
  readonly MinAPIVersion?: string;
  readonly Components?: readonly { readonly Name: string }[];
}

interface InfoAnswer {
  /** Docker's is stable, Podman's is new in each response. */
  readonly ID?: string;
  /** Host name. */
  readonly Name?: string;
  readonly DockerRootDir?: string;
  readonly NCPU: number;
  readonly MemTotal: number;
  /** E.g. `name=apparmor`, `name=seccomp,profile=default`, `name=rootless`. */
  readonly SecurityOptions?: readonly string[] | null;
  /** Only Podman has this. Version 4.3 has no `name=rootless`. */
  readonly Rootless?: boolean;
  /** These three are only true of Docker. `none` if containers get no cgroups. */
  readonly CgroupDriver?: string;
  readonly MemoryLimit?: boolean;
  readonly PidsLimit?: boolean;
}

/** Part of the response to Podman's own `GET /libpod/info` (4.3, 5.4, 5.8). */
interface PodmanAnswer {
  readonly host?: {
    readonly cgroupVersion: string;
    /** Those that its user may use. */
    readonly cgroupControllers: readonly string[] | null;
    readonly ociRuntime: { readonly version: string };
  };
}

export interface EngineFacts {
  readonly health: EngineHealth;
  /** Each is also a note of `health`. */
  readonly lacks: readonly Lack[];
  /** The same for each socket of this engine. */
  readonly identity: string;
  /** The API version to use, e.g. `1.41`. */
  readonly apiVersion: string | undefined;
}

/** Quorate was written for the API of Docker 20.10 (1.41) to 25 (1.44). Later engines still have the last one. */
const newestKnown = '1.44';

const selinuxSetting = 'container_use_devices';

/**
 * Version, size and kind of the engine.
 * @param options `isLocal`: whether it runs on this machine, so that problems of this machine affect its nodes
 * @throws LabError 'engine/unreachable' | 'engine/denied', within 12 s
 */
export async function readEngine(
  api: Pick<DockerApi, 'json'>,
  { tried, isLocal }: { readonly tried: readonly string[]; readonly isLocal: boolean },
): Promise<EngineFacts> {
  // dockerode's `version` and `info` cannot choose the version of the API, and their types lack Podman's fields.
  const version = await api.json<VersionAnswer>({
    method: 'GET',
    path: '/version',
    what: 'read its version',
    timeout: 6000,
  });
  const apiVersion = chooseVersion(version);
  const path = apiVersion === undefined ? '/info' : `/v${apiVersion}/info`;
  const podman = (version.Components ?? []).some(({ Name: name }) => /podman/i.test(name));
  const call = { method: 'GET', what: 'read its properties', timeout: 6000 } as const;
  const [info, own] = await Promise.all([
    api.json<InfoAnswer>({ ...call, path }),
    podman ? api.json<PodmanAnswer>({ ...call, path: '/v4.0.0/libpod/info', accept: [404] }) : null,
  ]);
  const has = (name: string) => (info.SecurityOptions ?? []).some((option) => option.split(',')[0] === `name=${name}`);
  const rootless = has('rootless') || info.Rootless === true;
  const affectsNodes = isLocal && process.platform === 'linux';
  const title = podman ? 'Podman' : 'Docker';
  const tun = affectsNodes && rootless ? await tunProblem() : null;
  // A socket here can also lead into a virtual machine or a container, which has a packet filter and a policy of its
  // own.
  const sharesRules = affectsNodes && info.Name === hostname();
  const lacks = [
    ...(sharesRules && podman && !rootless ? await forwardingLacks() : []),
    ...(sharesRules && has('selinux') ? await selinuxLacks() : []),
    ...(sharesRules ? await ipv6Lacks() : []),
    ...lacksOf({ title, rootless, tun, ...(own === null ? dockerSetUp(info) : podmanSetUp(own, rootless)) }),
  ];
  const identity = podman ? `podman ${info.Name} ${info.DockerRootDir}` : `docker ${info.ID}`;
  const health: EngineHealth = {
    state: 'ready',
    engine: podman ? 'podman' : 'docker',
    version: version.Version,
    apiVersion: version.ApiVersion,
    cores: info.NCPU,
    memoryMiB: Math.round(info.MemTotal / (1024 * 1024)),
    ...(has('apparmor') ? { appArmor: true as const } : {}),
    tried,
    message: `${title} ${version.Version} is ready.`,
    fix: '',
    ...notesOf(lacks),
  };
  return { health, lacks, identity, apiVersion };
}

type OwnSetUp = Omit<EngineSetUp, 'title' | 'rootless' | 'tun'>;

const dockerSetUp = (info: InfoAnswer): OwnSetUp => ({
  hasCgroups: info.CgroupDriver !== 'none',
  limitsMemory: info.MemoryLimit !== false,
  limitsProcesses: info.PidsLimit !== false,
  runtime: '',
});

const podmanSetUp = ({ host }: PodmanAnswer, rootless: boolean): OwnSetUp => ({
  hasCgroups: !rootless || host?.cgroupVersion !== 'v1',
  limitsMemory: host?.cgroupControllers?.includes('memory') ?? true,
  limitsProcesses: host?.cgroupControllers?.includes('pids') ?? true,
  runtime: host?.ociRuntime.version ?? '',
});

/** The newest version that both sides know. Paths without a version are deprecated (Engine API, "Versioning"). */
function chooseVersion({ ApiVersion: newest, MinAPIVersion: oldest }: VersionAnswer): string | undefined {
  const minor = (version: string | undefined) => Number(/^1\.(\d+)$/.exec(version ?? '')?.[1]);
  if (Number.isNaN(minor(newest))) return undefined;
  if (minor(newest) <= minor(newestKnown)) return newest;
  return minor(oldest) > minor(newestKnown) ? oldest : newestKnown;
}

/**
 * With SELinux, containers cannot open devices, even if the engine gives them one. Nodes with Open vSwitch need
 * `/dev/net/tun`.
 * @param read a file of `/sys/fs/selinux`; null if it is missing. `enforce` is `0` if denials are only logged, and a
 *   boolean is `CURRENT PENDING`
 */
export async function selinuxLacks(
  read: (file: string) => Promise<string | null> = (file) =>
    readFile(`/sys/fs/selinux/${file}`, 'utf8').catch(() => null),
): Promise<readonly Lack[]> {
  const [enforce, allowed] = await Promise.all([read('enforce'), read(`booleans/${selinuxSetting}`)]);
  if (enforce?.startsWith('0') === true || allowed?.startsWith('0') !== true) return [];
  return [
    {
      abilities: ['tun'],
      message: 'SELinux does not let nodes use network devices.',
      why: 'The virtual switch in a node needs /dev/net/tun. Without it, the node has no chassis and no tunnels.',
      fix: `sudo setsebool -P ${selinuxSetting}=true`,
    },
  ];
}
