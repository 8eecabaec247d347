import * as v from 'valibot';
import type { EngineHealth, EngineTargetInfo, PreflightResult } from '../../model/engine.ts';
import type { ImageCleanup, StoredImage } from '../../model/stored-image.ts';
import type { UserShell } from '../../shell/user-shell.ts';

/** The input schemas of the RPC calls for engines, node images and damaged state files. */
export const engineCalls = {
  /** Checks the health of the engine now. */
  'engine.look': v.strictObject({}),
  /**
   * Lists the engine targets on which labs can run. With `check`, it also checks the state of each engine, which can
   * take some seconds.
   */
  'engine.places': v.strictObject({ check: v.optional(v.boolean()) }),
  /**
   * Runs the preflight check of the engine target `on`, and returns the target's health after it. The result is null if
   * the engine has no image to run it in, unless `build` allows building the sidecar's.
   */
  'engine.preflight': v.strictObject({ on: v.optional(v.string()), build: v.optional(v.boolean()) }),
  /** Forgets the labs of engines that were removed from this machine, and returns their names. */
  'engine.forget': v.strictObject({}),
  /** Returns the shell for which commands are shown. */
  'host.shell': v.strictObject({}),
  /** Deletes a state file that was damaged, and that Quorate has set aside. */
  'damaged.remove': v.strictObject({ path: v.string() }),
  /** Lists the node images in all engines that respond, with their disk space. */
  'image.list': v.strictObject({}),
  /** Removes the images in `only` that nothing uses, or by default the old images that nothing uses. */
  'image.removeUnused': v.strictObject({
    only: v.optional(v.array(v.strictObject({ tag: v.string(), place: v.exactOptional(v.string()) }))),
  }),
} as const;

/** The results of {@link engineCalls}. */
export interface EngineOutputs {
  'engine.look': EngineHealth;
  'engine.places': readonly EngineTargetInfo[];
  'engine.preflight': { readonly result: PreflightResult | null; readonly health: EngineHealth };
  'engine.forget': readonly string[];
  'host.shell': UserShell;
  'damaged.remove': void;
  'image.list': readonly StoredImage[];
  'image.removeUnused': ImageCleanup;
}
