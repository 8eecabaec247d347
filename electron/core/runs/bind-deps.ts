import { fetchLabId, readLabId } from '../../engines/lab-id.ts';
import { withOverrides } from '../../lib/with-overrides.ts';
import { bindEngine, type LabBinding } from '../labs/lab-binding.ts';
import type { RunsDeps } from './deps.ts';

/**
 * Returns services that refuse to show or change any lab of the binding's name but the bound one. Every run and trial
 * gets its services from here, so no step, rollback, retry or undo needs a check of its own.
 * @param newLabId see {@link bindEngine}
 */
export function bindDeps(deps: RunsDeps, binding: LabBinding, newLabId?: string): RunsDeps {
  const { engine, labs, images } = deps;
  const boundEngine = bindEngine(engine, binding, newLabId);
  const waitFor: RunsDeps['labs']['waitFor'] = async (lab, unmet, options) => {
    const replaced = new AbortController();
    const unmetInOwnLab: typeof unmet = (view) => {
      if (!binding.isOther(view.labId)) return unmet(view);
      // A view can lag behind and still show an earlier lab, so the engine decides.
      fetchLabId(engine, lab)
        .then((id) => binding.check(id))
        .catch((error: unknown) => replaced.abort(error));
      return `another lab named ${lab} is listed`;
    };
    try {
      await labs.waitFor(lab, unmetInOwnLab, {
        ...options,
        signal: AbortSignal.any([options.signal, replaced.signal]),
      });
    } catch (error) {
      throw replaced.signal.reason ?? error;
    }
  };
  return {
    ...deps,
    engine: boundEngine,
    labs: withOverrides(labs, {
      waitFor,
      requireResources: async (lab) => {
        const resources = await labs.requireResources(lab);
        binding.check(readLabId(resources));
        return resources;
      },
      inspect: async (lab, options) => {
        const view = await labs.inspect(lab, options);
        binding.check(view.labId);
        return view;
      },
    }),
    // Builds are shared among the callers that pass the same engine object.
    images: withOverrides(images, {
      ensure: (name, onLine, signal, target) =>
        images.ensure(name, onLine, signal, target === boundEngine ? engine : target),
    }),
  };
}
