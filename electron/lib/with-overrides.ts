/** Returns an object that behaves like `service`, except for `overrides`. */
export const withOverrides = <Service extends object>(service: Service, overrides: Partial<Service>): Service =>
  new Proxy(overrides, {
    get: (_overrides, name) => {
      if (Object.hasOwn(overrides, name)) return Reflect.get(overrides, name);
      const value: unknown = Reflect.get(service, name);
      return typeof value === 'function' ? value.bind(service) : value;
    },
  }) as Service;
