import type { EntitiesView, EntityView } from '../../../../shared/model/entity.ts';

/** A network of Incus. Its objects in OVN are named by `prefix`, e.g. `incus-net2-ls-int`. */
export interface IncusNetwork {
  readonly entity: EntityView;
  /** E.g. `ovn` or `physical`. */
  readonly type: string;
  readonly prefix: string;
}

/** An instance of Incus. The names of its ports in OVN contain its `uuid`. */
export interface IncusInstance {
  readonly entity: EntityView;
  readonly uuid: string;
  readonly node: string;
  /** The name of its network namespace in its node, which is its name in LXC. */
  readonly namespace: string;
  /** The node's ends of its network interfaces, while it runs. */
  readonly interfaces: readonly string[];
  /** The arguments by which Incus's client finds it. */
  readonly args: readonly string[];
}

const listIdentified = (view: EntitiesView | null | undefined, kind: string) =>
  (view?.entities ?? []).flatMap((entity) => {
    const fact = entity.facts.find(({ id }) => id === 'identifier');
    return entity.kind === kind && fact !== undefined ? [{ entity, id: fact.value, parts: fact.parts ?? {} }] : [];
  });

/** Lists Incus's managed networks. */
export const listNetworks = (view: EntitiesView | null | undefined): readonly IncusNetwork[] =>
  listIdentified(view, 'network').map(({ entity, id, parts: { type = '' } }) => ({
    entity,
    type,
    prefix: `incus-net${id}`,
  }));

/** Lists Incus's instances. */
export const listInstances = (view: EntitiesView | null | undefined): readonly IncusInstance[] =>
  listIdentified(view, 'instance').map(
    ({ entity, id, parts: { name = '', project = 'default', interfaces = '' } }) => ({
      entity,
      uuid: id,
      node: entity.on[0]?.node ?? '',
      namespace: project === 'default' ? name : `${project}_${name}`,
      interfaces: interfaces.split(','),
      args: project === 'default' ? [name] : [name, '--project', project],
    }),
  );

/** Splits the name that Incus 6.0 gives to an instance's port, e.g. `incus-net2-instance-UUID-eth0`. */
export function parseInstancePort(name: string): { prefix: string; uuid: string; device: string } | null {
  const [, prefix, uuid, device] = /^(incus-net\d+)-instance-([\da-f-]{36})-(.+)$/.exec(name) ?? [];
  return prefix === undefined || uuid === undefined || device === undefined ? null : { prefix, uuid, device };
}
