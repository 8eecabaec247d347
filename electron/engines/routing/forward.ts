import type { NodeAccess } from '../node-access.ts';

/**
 * Creates a proxy that forwards each method call to the object that `getTarget` returns at that moment, except for the
 * methods in `overrides`. All methods must be asynchronous, because an error thrown by `getTarget` becomes a rejection.
 * Calling an optional method that the target lacks does nothing.
 */
export function createForwardingProxy<Service extends object>(
  getTarget: () => Service,
  overrides: Partial<Service> = {},
): Service {
  const forwardCall = async (name: string, args: readonly unknown[]): Promise<unknown> => {
    const service = getTarget();
    const method: unknown = Reflect.get(service, name);
    return typeof method === 'function' ? Reflect.apply(method, service, args) : undefined;
  };
  return new Proxy(overrides, {
    // `then` is not forwarded, or the proxy would be mistaken for a promise.
    get: (_overrides, name) =>
      name in overrides || name === 'then' || typeof name === 'symbol'
        ? Reflect.get(overrides, name)
        : (...args: readonly unknown[]) => forwardCall(name, args),
  }) as Service;
}

/** Creates a `NodeAccess` that routes each call to the engine that `getEngine` returns for the node's id. */
export const createRoutedNodeAccess = (getEngine: (id: string) => NodeAccess | Promise<NodeAccess>): NodeAccess => ({
  exec: async (id, command, options) => (await getEngine(id)).exec(id, command, options),
  execInImage: async (id, command, options) =>
    (await (await getEngine(id)).execInImage?.(id, command, options)) ?? null,
  attach: async (id, command, options) => (await getEngine(id)).attach(id, command, options),
  copyInto: async (id, files) => (await getEngine(id)).copyInto(id, files),
  copyLargeInto: async (id, file, signal) => (await getEngine(id)).copyLargeInto(id, file, signal),
  copyFrom: async (id, path) => (await getEngine(id)).copyFrom(id, path),
  copyTailFrom: async (id, path, maxBytes) => (await getEngine(id)).copyTailFrom(id, path, maxBytes),
  listFolder: async (id, path) => (await getEngine(id)).listFolder(id, path),
  copyFolderFrom: async (id, path) => (await getEngine(id)).copyFolderFrom(id, path),
  stats: async (id) => (await getEngine(id)).stats(id),
});
