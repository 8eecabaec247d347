import { LabError } from '../../../shared/errors.ts';
import type { Engine } from '../../engines/engine.ts';
import { createLabId, fetchLabId, readLabId } from '../../engines/lab-id.ts';
import { labelKeys } from '../../engines/labels.ts';
import { withOverrides } from '../../lib/with-overrides.ts';

/**
 * Ties work that outlasts a moment to one lab, so that it never acts on a later lab of the same name. A binding without
 * an id takes that of the first lab that it sees.
 */
export class LabBinding {
  /** Set until the deploy of the bound lab has created its first network. */
  isAwaitingLab = false;
  #id: string | null = null;
  /** More than one id only if the work has itself replaced its lab. */
  readonly #ownIds = new Set<string>();

  /** @param isOwnLab recognises further labs that the work has created */
  constructor(
    readonly lab: string,
    id: string | null = null,
    private readonly isOwnLab: (id: string) => boolean = () => false,
  ) {
    if (id !== null) this.adopt(id);
  }

  get id(): string | null {
    return this.#id;
  }

  /** Moves the binding to a lab that its work has created. */
  adopt(id: string): void {
    this.#id = id;
    this.#ownIds.add(id);
  }

  /** Whether the binding has a lab, and `foundId` is the id of another one. */
  isOther(foundId: string | null | undefined): boolean {
    return this.#id !== null && typeof foundId === 'string' && !this.#ownIds.has(foundId) && !this.isOwnLab(foundId);
  }

  /**
   * Checks the id that the engine has just reported for the lab's name. A missing lab passes.
   * @throws LabError 'input/unknown' with the reason `lab-replaced`, since the bound lab no longer exists; or
   *   'input/taken' with that reason if it never did
   */
  check(foundId: string | null | undefined): void {
    const reason = 'lab-replaced';
    if (this.isOther(foundId) && this.isAwaitingLab)
      throw new LabError('input/taken', `A lab named ${this.lab} already exists.`, { field: 'name', reason });
    if (this.isOther(foundId))
      throw new LabError(
        'input/unknown',
        `${this.lab} was destroyed meanwhile. Another lab has its name now, and was not changed.`,
        { field: 'lab', reason },
      );
    if (this.#id === null && typeof foundId === 'string') this.adopt(foundId);
  }
}

/** Whether an error says that another lab has taken the name of a bound lab. */
export const isLabReplacedError = (error: unknown): boolean =>
  error instanceof LabError && error.reason === 'lab-replaced';

/**
 * Returns an engine that checks each listing of the bound lab, which makes calls by a node's id safe too. It also
 * checks before each change that finds its object by name, and labels the networks that it creates with the lab's id.
 * @param newLabId the id for a lab that is created from nothing. By default, it keeps the binding's
 */
export function bindEngine(engine: Engine, binding: LabBinding, newLabId?: string): Engine {
  let pendingId: Promise<string | null> | undefined;
  const verify = async () => {
    // Parallel calls share one request.
    pendingId ??= fetchLabId(engine, binding.lab).finally(() => (pendingId = undefined));
    const currentId = await pendingId;
    binding.check(currentId);
    return currentId;
  };
  const verifyBefore = <Service extends object>(service: Service, ...methods: readonly (keyof Service)[]): Service => {
    const guard =
      (method: keyof Service) =>
      async (...args: readonly unknown[]): Promise<unknown> => {
        await verify();
        return Reflect.apply(service[method] as () => unknown, service, args);
      };
    const guardedMethods = Object.fromEntries(methods.map((method) => [method, guard(method)]));
    return withOverrides(service, guardedMethods as Partial<Service>);
  };
  return withOverrides(engine, {
    list: async (lab) => {
      const resources = await engine.list(lab);
      if (lab === binding.lab) binding.check(readLabId(resources));
      return resources;
    },
    networks: withOverrides(verifyBefore(engine.networks, 'remove'), {
      create: async (spec, signal) => {
        const currentId = await verify();
        // The networks of a snapshot bring their own id.
        const id = spec.labels[labelKeys.labId] ?? currentId ?? newLabId ?? binding.id ?? createLabId();
        binding.adopt(id);
        const network = await engine.networks.create(
          { ...spec, labels: { ...spec.labels, [labelKeys.labId]: id } },
          signal,
        );
        binding.isAwaitingLab = false;
        return network;
      },
    }),
    nodes: verifyBefore(engine.nodes, 'create'),
    links: verifyBefore(engine.links, 'change'),
    sidecars: verifyBefore(engine.sidecars, 'remove'),
    clients: verifyBefore(engine.clients, 'create'),
    volumes: verifyBefore(engine.volumes, 'remove'),
    snapshots: verifyBefore(engine.snapshots, 'begin', 'remove', 'markOperation'),
  });
}
