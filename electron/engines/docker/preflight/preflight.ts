import { LabError } from '../../../../shared/errors.ts';
import type { EngineHealth, PreflightResult } from '../../../../shared/model/engine.ts';
import { withProcessLock } from '../../../lib/state/process-lock.mjs';
import type { EnginePreflight } from '../../preflight.ts';
import type { EngineFacts } from '../health.ts';
import { hasImage } from '../images.ts';
import { omitUnsupportedLimits } from '../unsupported-features.ts';
import type { PreflightStore } from './store.ts';
import { tryAbilities, type PreflightContext } from './try-abilities.ts';

interface DockerPreflightDependencies extends Pick<PreflightContext, 'api' | 'kind' | 'exec'> {
  readonly store: PreflightStore;
  /** Returns the facts of the last health check that succeeded. */
  readonly getFacts: () => EngineFacts;
  /** Checks the engine's health, which includes the stored result. */
  readonly checkHealth: () => Promise<EngineHealth>;
}

/** How long to wait for the check of another process. */
const lockTimeoutMs = 180_000;

/** The `EnginePreflight` of Docker and Podman. */
export class DockerPreflight implements EnginePreflight {
  readonly #listeners = new Set<(health: EngineHealth) => void>();
  #repetition: Promise<void> | null = null;

  constructor(private readonly dependencies: DockerPreflightDependencies) {}

  getResult(): PreflightResult | null {
    return this.dependencies.getFacts().preflight;
  }

  async run(image: string, signal = new AbortController().signal): Promise<PreflightResult> {
    const result = await this.#tryAbilities(image, signal).then(
      (checks) => ({ checks }),
      (error: unknown) => {
        if (!(error instanceof LabError) || error.code === 'cancelled') throw error;
        const { message, detail = '' } = error;
        return { checks: [], whyNotRun: message.includes(detail) ? message : `${message} ${detail}` };
      },
    );
    if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
    await this.#publish({ ...result, image });
    return result;
  }

  /** Concurrent calls share one check, because all nodes of a lab can ask at once. */
  repeat(): Promise<void> {
    const { api, getFacts } = this.dependencies;
    const runAgain = async () => {
      const image = getFacts().preflight?.image;
      await (image !== undefined && (await hasImage(api, image)) ? this.run(image) : this.#publish(null));
    };
    return (this.#repetition ??= runAgain().finally(() => (this.#repetition = null)));
  }

  onResult(listener: (health: EngineHealth) => void): void {
    this.#listeners.add(listener);
  }

  #tryAbilities(image: string, signal: AbortSignal): ReturnType<typeof tryAbilities> {
    const { api, kind, exec, store, getFacts } = this.dependencies;
    const { identity, system, unsupportedFeatures } = getFacts();
    const containerName = store.getContainerName();
    const limits = omitUnsupportedLimits({ memoryMiB: 128, pids: 128 }, unsupportedFeatures);
    const context = { api, kind, exec, hasAppArmor: system.hasAppArmor, limits, containerName, image, signal };
    const tooLong = () => new LabError('lab/busy', 'Another test of the engine does not end.');
    return withProcessLock(`${containerName} ${identity}`, () => tryAbilities(context), {
      limit: lockTimeoutMs,
      tooLong,
    });
  }

  async #publish(result: Parameters<PreflightStore['write']>[1]): Promise<void> {
    const { store, getFacts, checkHealth } = this.dependencies;
    await store.write(getFacts(), result);
    const health = await checkHealth();
    for (const listener of this.#listeners) listener(health);
  }
}
