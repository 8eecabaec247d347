import type { NodeAccess } from '../node-access.ts';

/**
 * An object whose calls go to the one that `target` returns at that moment, apart from those in `own`. All methods must
 * be asynchronous, so that an error of `target` is a rejection. An optional method that the target lacks does nothing.
 */
export function forward<Job extends object>(target: () => Job, own: Partial<Job> = {}): Job {
  const call = async (name: string, words: readonly unknown[]): Promise<unknown> => {
    const job = target();
    const method: unknown = Reflect.get(job, name);
    return typeof method === 'function' ? Reflect.apply(method, job, words) : undefined;
  };
  return new Proxy(own, {
    // With a method `then`, it would be taken for a promise.
    get: (_own, name) =>
      name in own || name === 'then' || typeof name === 'symbol'
        ? Reflect.get(own, name)
        : (...words: readonly unknown[]) => call(name, words),
  }) as Job;
}

/** The way into each node through the engine that has it at that moment. */
export const accessThrough = (engineOf: (id: string) => NodeAccess | Promise<NodeAccess>): NodeAccess => ({
  exec: async (id, command, options) => (await engineOf(id)).exec(id, command, options),
  attach: async (id, command, options) => (await engineOf(id)).attach(id, command, options),
  copyInto: async (id, files) => (await engineOf(id)).copyInto(id, files),
  copyLargeInto: async (id, file, signal) => (await engineOf(id)).copyLargeInto(id, file, signal),
  copyFrom: async (id, path) => (await engineOf(id)).copyFrom(id, path),
  copyEndFrom: async (id, path, most) => (await engineOf(id)).copyEndFrom(id, path, most),
  namesIn: async (id, path) => (await engineOf(id)).namesIn(id, path),
  copyFolderFrom: async (id, path) => (await engineOf(id)).copyFolderFrom(id, path),
  stats: async (id) => (await engineOf(id)).stats(id),
});
