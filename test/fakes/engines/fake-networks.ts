import type { FoundNetwork } from '../../../electron/engines/found-resources.ts';
import type { NetworkSpec } from '../../../electron/engines/specs.ts';
import { labelKeys } from '../../../electron/engines/labels.ts';
import { listLinkFaultsOfResources } from '../../../electron/engines/links.ts';
import { LabError } from '../../../shared/errors.ts';
import { listNetworkLinks } from '../../../shared/links/reach.ts';
import type { LabLink } from '../../../shared/model/link.ts';
import type { FakeEvents } from './fake-events.ts';
import { fakeConflictError, type FakeNode } from './fake-node.ts';
import { overlaps } from './overlaps.ts';

/** The networks of a FakeEngine, including those that do not belong to Quorate. */
export class FakeNetworks {
  private readonly networks = new Map<string, FoundNetwork>();

  constructor(
    private readonly events: FakeEvents,
    private readonly newId: () => string,
  ) {}

  get all(): readonly FoundNetwork[] {
    return [...this.networks.values()];
  }

  /** Adds a network that does not belong to Quorate. */
  addForeign(name: string, subnet: string): void {
    this.networks.set(name, { id: this.newId(), name, lab: '', subnet, labels: {} });
  }

  create(spec: NetworkSpec): FoundNetwork {
    if (this.networks.has(spec.name)) throw fakeConflictError(`network ${spec.name} already exists`);
    for (const other of this.networks.values()) {
      if (overlaps(other.subnet, spec.subnet)) {
        throw new LabError('engine/subnet-taken', `The network ${spec.subnet} is taken by another network.`);
      }
    }
    const labels = { [labelKeys.lab]: spec.lab, [labelKeys.role]: spec.role, ...spec.labels };
    const found = {
      id: this.newId(),
      name: spec.name,
      lab: spec.lab,
      subnet: spec.subnet,
      internal: spec.internal,
      labels,
    };
    this.networks.set(spec.name, found);
    this.events.send({ kind: 'network', action: 'create', lab: spec.lab, name: spec.name, id: found.id });
    return found;
  }

  remove(name: string, nodes: Iterable<FakeNode>): void {
    const network = this.networks.get(name);
    if (network === undefined) return;
    const users = [...nodes].filter(
      ({ found }) => found.state !== 'stopped' && found.attachedNetworks.some((end) => end.network === name),
    );
    if (users.some(({ found }) => found.state !== 'created')) {
      throw fakeConflictError(`Nodes are still attached to the network ${name}.`);
    }
    this.networks.delete(name);
    this.events.send({ kind: 'network', action: 'destroy', lab: network.lab, name, id: network.id });
  }

  /** Returns the link faults (cuts and impairments) of a lab, across all its networks. */
  links(lab: string): readonly LabLink[] {
    return listLinkFaultsOfResources({ networks: this.all.filter((network) => network.lab === lab) });
  }

  /** Replaces the link faults of a lab, and sends an event for each network whose faults change. */
  setLinks(lab: string, labLinks: readonly LabLink[]): void {
    for (const { links: before = [], ...network } of this.all.filter((one) => one.lab === lab)) {
      const { name, id, labels } = network;
      const links = listNetworkLinks(labLinks, labels[labelKeys.role] ?? '');
      if (JSON.stringify(links) === JSON.stringify(before)) continue;
      this.networks.set(name, links.length === 0 ? network : { ...network, links });
      this.events.send({ kind: 'network', action: 'links', lab, name, id });
    }
  }

  /** Checks that the network exists. @throws LabError 'engine/not-found' */
  assertExists(name: string): void {
    if (!this.networks.has(name)) throw new LabError('engine/not-found', `network ${name} not found`);
  }
}
