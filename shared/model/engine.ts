/** The state of the container engine. Each failure has a reason and a fix. */
export interface EngineHealth {
  /**
   * `looking`: the first search is running. `missing`: no socket found. `denied`: no permission. `stopped`: the
   * socket exists, but nothing responds.
   */
  readonly state: 'looking' | 'ready' | 'missing' | 'denied' | 'stopped';
  /** `docker` or `podman`. Null if none was found. */
  readonly engine: string | null;
  readonly version: string | null;
  readonly apiVersion: string | null;
  readonly cores: number | null;
  readonly memoryMiB: number | null;
  /** Set if the engine runs containers with an AppArmor profile. The privileges of a recipe list the exceptions. */
  readonly appArmor?: true;
  /** What was tried, one line each, e.g. `/var/run/docker.sock: no such file`. */
  readonly tried: readonly string[];
  readonly message: string;
  /** A command that fixes the problem. Empty if there is none. */
  readonly fix: string;
  /** Known problems for labs although the engine responds. Missing if there are none. */
  readonly notes?: readonly EngineNote[];
}

export interface EngineNote {
  readonly message: string;
  readonly why: string;
  /** A command that fixes the problem. Empty if there is none. */
  readonly fix: string;
}

/** An engine target: a container engine on which labs can run. */
export interface EngineTargetInfo {
  /** What `--on` takes, e.g. `docker`, `podman` or the name of a Docker context. */
  readonly name: string;
  /** The name to display, e.g. `Docker`. */
  readonly title: string;
  /** Whether labs run there if nothing else is chosen. */
  readonly isDefault: boolean;
  /** Only set if it was requested. */
  readonly health?: EngineHealth;
}
