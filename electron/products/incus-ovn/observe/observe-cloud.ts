import type { LogicalNetwork } from '../../../../shared/network/network.ts';
import { mergeObservations } from '../../../core/observers/merge-observations.ts';
import type { NodeSources } from '../../../core/observers/node-sources.ts';
import type { NodeFilter, ObservedLab, ProductWatch } from '../../../core/observers/observed-lab.ts';
import type { Observations } from '../../../core/observers/observer.ts';
import { toObserved } from '../../../core/observers/poll-nodes.ts';
import { type HasPersisted, suspicionMs } from '../../../core/observers/problem-debouncer.ts';
import { getAuxiliaryRole } from '../../../engines/labels.ts';
import { watchLxd } from '../../lxd/observe/observe-lxd.ts';
import { incusSources } from '../../lxd/observe/sources.ts';
import { watchOvnRaft } from '../../ovn/raft/ovn-raft.ts';
import { incusDatabase, ovnPart } from '../parts.ts';
import { uplink } from '../uplink.ts';
import { createAliasFinder, withNetworkAliases, withOutlineAliases, type FindAlias } from './aliases.ts';
import type { CloudFacts } from './cloud-facts.ts';
import { readCloudState, type CloudState } from './cloud-state.ts';
import { findTrafficCause, listCloudDiagnoses } from './diagnoses.ts';
import { TrafficSource } from './traffic-source.ts';
import { judgeTraffic, listExpectedPaths, type ExpectedPath, isNodeUp } from './traffic.ts';
import type { WarningReference } from '../../../../shared/model/warning.ts';

/** Observes a lab of Incus on OVN: each product by its own watch, and the instances by their packets. */
export const watchCloud = (lab: ObservedLab): ProductWatch => new CloudWatch(lab);

const isMember: NodeFilter = ({ labels }) => getAuxiliaryRole(labels) === null;

// The lab's own warnings about these faults are added later.
const cutLinks: WarningReference = { code: 'link/cut' };

const hostAway: WarningReference = { code: 'node/away' };

class CloudWatch implements ProductWatch {
  readonly #readIncus: () => Observations;
  readonly #readOvn: () => Observations;
  readonly #sources: NodeSources<TrafficSource>;
  #initialProblems = new Set<string>();
  #hasTestedPaths = false;
  #named: { readonly source: LogicalNetwork; readonly key: string; readonly network: LogicalNetwork } | null = null;

  constructor(private readonly lab: ObservedLab) {
    this.#readIncus = lab.nestWatch((own) => watchLxd(own, { ...incusSources, database: incusDatabase }), isMember);
    this.#readOvn = lab.nestWatch((own) => watchOvnRaft(own, ovnPart.narrowRequest(lab.request)), isMember);
    this.#sources = lab.openSources((options, { id }) => new TrafficSource(options, lab, id));
  }

  getObservations(hasPersistedFully: HasPersisted): Observations {
    const hasPersisted = this.#shortenInitialWaits(hasPersistedFully);
    const { nodes, request } = this.lab;
    const observations = this.#withHost(mergeObservations(this.#readIncus(), this.#readOvn()));
    if (observations.entities == null) return observations;
    const cloud = readCloudState(
      observations,
      nodes,
      ({ node, namespace }) => this.#sources.get(node)?.hasFound(namespace) === true,
    );
    const paths = listExpectedPaths(cloud, nodes);
    for (const node of nodes.names) this.#sources.get(node)?.setPaths(paths.filter((one) => one.source.node === node));
    const getOutcome = (path: ExpectedPath) => this.#sources.get(path.source.node)?.getOutcome(path);
    const isInOvn = (node: string, name: string) => this.#sources.get(node)?.ovnInterfaces.includes(name) === true;
    const facts: CloudFacts = {
      lab: request.name,
      observations,
      cloud,
      listPaths: (...outcomes) => paths.filter((path) => outcomes.some((one) => one === getOutcome(path))),
      getMtu: (node, name) => this.#sources.get(node)?.mtus.get(name),
      getInstanceMtu: ({ node, namespace }) => this.#sources.get(node)?.instanceMtus.get(namespace),
      isInOvn,
      isUplinkDown: (node: string) => this.#sources.get(node)?.isUplinkDown === true,
      uplinkBridges: this.#readUplinkBridges(),
    };
    const knownWarnings = [...observations.warnings, ...listCloudDiagnoses(facts, hasPersisted)];
    // A cut comes before the products' warnings, because those that it explains are dropped later.
    const findCause = (path: ExpectedPath) =>
      this.#findAbsentHost(path) ??
      (this.#isCut(path) ? cutLinks : findTrafficCause(path, getOutcome(path), knownWarnings));
    const { traffic, warnings } = judgeTraffic({ lab: request.name, paths, getOutcome, findCause }, hasPersisted);
    this.#hasTestedPaths ||=
      this.lab.getSettledMs() > 0 && nodes.names.every((node) => this.#sources.get(node)?.settled !== false);
    return {
      ...observations,
      ...this.#withAliases(observations, cloud),
      workloads: { instances: cloud.instances.map(({ view }) => view), uplink: cloud.uplink, traffic },
      warnings: [...knownWarnings, ...warnings],
    };
  }

  /** A problem of the first poll has an unknown age. It only has to outlast an instance's request for its address. */
  #shortenInitialWaits(hasPersisted: HasPersisted): HasPersisted {
    const earlier = this.#initialProblems;
    const current = (this.#initialProblems = new Set<string>());
    // The paths are only known once both products have responded, and a lost ping then takes seconds to time out.
    const isInitial = !this.#hasTestedPaths || this.lab.getSettledMs() < suspicionMs;
    return (key, durationMs) => {
      if (isInitial || earlier.has(key)) current.add(key);
      return hasPersisted(key, current.has(key) ? suspicionMs : durationMs);
    };
  }

  /** Adds whether the uplink's host responds, which neither product knows. */
  #withHost(observations: Observations): Observations {
    const { node } = uplink.host;
    const { answers = false, lastAnswerAt = null } = this.#sources.get(node) ?? {};
    const observed = toObserved('shell', {
      answers,
      lastAnswerAt,
      asking: this.#sources.isAwaitingFirstResponse(node),
    });
    return { ...observations, answers: new Map([...observations.answers, [node, observed]]) };
  }

  #readUplinkBridges(): ReadonlyMap<string, string | null> {
    const members = this.lab.nodes.all.filter((node) => isMember(node) && node.state === 'running');
    return new Map(
      members.flatMap(({ node }) => {
        const bridge = this.#sources.get(node)?.uplinkBridge;
        return bridge === undefined ? [] : [[node, bridge] as const];
      }),
    );
  }

  #findAbsentHost({ target, to }: ExpectedPath): WarningReference | undefined {
    return target === null && !isNodeUp(this.lab.nodes, to) ? hostAway : undefined;
  }

  #isCut({ nodes, target, to }: ExpectedPath): boolean {
    const hops = target === null ? [...nodes, to] : nodes;
    return hops
      .slice(1)
      .some((node, index) => this.lab.links.isCut(hops[index] ?? node, node, { network: 'underlay' }));
  }

  /** Names OVN's rows as Incus does. The complete network stays the same object until it or a name changes. */
  #withAliases({ logical, network }: Observations, cloud: CloudState): Pick<Observations, 'logical' | 'network'> {
    const findAlias: FindAlias = createAliasFinder(cloud.networks, cloud.instances);
    const key = JSON.stringify([
      cloud.networks.map(({ prefix, entity }) => [prefix, entity.name]),
      cloud.instances.map(({ uuid, entity }) => [uuid, entity.name]),
    ]);
    if (network !== undefined && (this.#named?.source !== network || this.#named.key !== key))
      this.#named = { source: network, key, network: withNetworkAliases(network, findAlias) };
    return { logical: logical == null ? null : withOutlineAliases(logical, findAlias), network: this.#named?.network };
  }
}
