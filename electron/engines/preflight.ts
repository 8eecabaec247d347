import type { EngineHealth, PreflightResult } from '../../shared/model/engine.ts';

/**
 * The *preflight check* of a container engine, which tries what labs need in a container with the settings of a node.
 * Its result is stored until the engine's version or kernel changes, and its failures are unsupported features.
 */
export interface EnginePreflight {
  /** Returns the result that was stored at the last health check, or null if the check is due. */
  getResult(): PreflightResult | null;
  /**
   * Runs the check. An error that says nothing about labs becomes the result's `whyNotRun`.
   * @param image the tag of any image with `sh` and `timeout`. Link faults are only tried in the sidecar image
   * @throws LabError 'cancelled'
   */
  run(image: string, signal?: AbortSignal): Promise<PreflightResult>;
  /** Runs the check in the image of the stored result. If that image is gone, the check becomes due instead. */
  repeat(): Promise<void>;
  /** Calls the listener with the engine's health after each result. */
  onResult(listener: (health: EngineHealth) => void): void;
}

/** Whether nodes have started in a check, but it could not try link faults because it lacked the sidecar image. */
export const lacksLinkChecks = ({ checks }: PreflightResult): boolean =>
  checks.some(({ ability, works }) => ability === 'start' && works) &&
  checks.every(({ ability }) => ability !== 'drop');
