import pLimit from 'p-limit';
import { LabError } from '../../../../shared/errors.ts';
import { normaliseLinks } from '../../../../shared/links/change.ts';
import type { LabLink } from '../../../../shared/model/link.ts';
import { waitForAll } from '../../../lib/wait-for-all.ts';
import type { Engine } from '../../engine.ts';
import type { FoundNode } from '../../found-resources.ts';
import { assertEngineSupports, requireEngineAbilities } from '../../unsupported-features.ts';
import { withLinksLock, type EngineLinks, type LinkChangeOptions } from '../../links.ts';
import type { DockerApi } from '../api.ts';
import { removeHelperContainer } from '../attached-container.ts';
import { inspectNodeOrClient, listClients, listNodes } from '../list.ts';
import { killDockerNode } from '../nodes.ts';
import { listNetworks } from '../networks.ts';
import {
  createSidecar,
  stopSidecar,
  listSidecars,
  sidecarGraceSeconds,
  formatSidecarCommand,
  type ListedSidecar,
  type NamedSidecar,
} from './containers.ts';
import { isLinkSidecar, readSidecarFaults } from './sidecar-faults.ts';
import { filterUnexpiredLinks, listLinkAbilities, waitForLinkProgram } from '../../link-program.ts';
import {
  findNodeFaults,
  listLabFaults,
  planSidecarReplacements,
  buildLinkSidecar,
  type LabSidecarState,
  type SidecarReplacement,
} from './plan.ts';
import { startSidecar } from './run.ts';

/** How many nodes have their sidecars replaced concurrently. */
const maxConcurrentNodes = 10;

/**
 * Implements link faults for Docker and Podman. A node with faults has one sidecar container, which applies the faults
 * and records them in its labels. Labels are immutable, so changing the faults replaces the sidecar. For a stopped
 * node, an *isolated* sidecar stores the faults: it is outside the node's network namespace, and is never started.
 * Every change takes the lab's lock, reads the lab's *state* (its nodes, networks and sidecars), plans which sidecars
 * to replace, and replaces them. The caller describes the change as `edit`, a pure function from the lab's current list
 * of faults to the desired list. One fault is a `LabLink`, so a field named `links` is a list of faults.
 */
export class SidecarLinks implements EngineLinks {
  constructor(
    private readonly api: DockerApi,
    private readonly engineKind: 'docker' | 'podman',
    private readonly engine: Pick<Engine, 'traits' | 'preflight'>,
  ) {}

  readonly change: EngineLinks['change'] = async (lab, edit, options) => {
    // Most labs never have a fault. If this one has none and gets none, skip the lock.
    if (!addsFaults(edit) && !(await listSidecars(this.api, lab)).some(isLinkSidecar)) return [];
    // Get the sidecar's image before taking the lock, since a build can take minutes.
    const image = addsFaults(edit) ? await options.ensureImage?.() : undefined;
    return withLinksLock(lab, options.signal, async () => {
      const stateBefore = await this.#readLabState(lab);
      const desiredFaults = normaliseLinks(edit(listLabFaults(stateBefore)));
      try {
        await this.#replaceAll(planSidecarReplacements(stateBefore, desiredFaults, image), options.onCommand);
      } catch (error) {
        // Roll back, because a half-applied partition is a different fault from the requested one. If the rollback
        // fails too, the labels still tell which faults are in effect.
        const rollBack = async () =>
          this.#replaceAll(
            planSidecarReplacements(await this.#readLabState(lab), listLabFaults(stateBefore), image),
            options.onCommand,
          );
        // The exception is a failed attempt to heal everything: a rollback would bring the healed faults back.
        const healsEverything = desiredFaults.length === 0;
        if (!healsEverything) await rollBack().catch(() => undefined);
        throw error;
      }
      return desiredFaults;
    });
  };

  readonly previewCommands: EngineLinks['previewCommands'] = async (lab, edit, image) => {
    const stateBefore = await this.#readLabState(lab);
    const { cli } = this.engine.traits;
    const replacements = planSidecarReplacements(stateBefore, normaliseLinks(edit(listLabFaults(stateBefore))), image);
    await this.#requireAbilities(replacements);
    return replacements.flatMap(({ newSidecar, obsoleteSidecars }) => [
      ...(newSidecar === null ? [] : [formatSidecarCommand(cli, newSidecar)]),
      ...obsoleteSidecars.map(({ name }) => formatStopCommand(cli, name)),
    ]);
  };

  /** Starts a node, and reapplies its link faults in its new network namespace. */
  async startNode(id: string, start: () => Promise<void>, onCommand?: LinkChangeOptions['onCommand']): Promise<void> {
    const node = await this.#findNodeWithSidecar(id, isLinkSidecar);
    if (node === null) return start();
    await withLinksLock(node.lab, /* signal */ null, async () => {
      // Read the faults first, because the sidecar that stores them becomes stale once the node starts.
      const nodeFaults = findNodeFaults(await this.#readLabState(node.lab), node.node);
      await start();
      const stateAfterStart = await this.#readLabState(node.lab);
      const desiredFaults = filterUnexpiredLinks(nodeFaults?.links ?? []);
      const replacements = planSidecarReplacements(
        stateAfterStart,
        desiredFaults,
        nodeFaults?.image,
        /* onlyNode */ node.node,
      );
      await this.#replaceAll(replacements, onCommand);
    });
  }

  /**
   * Removes a node's sidecars, and kills the node first if it has any. This must happen before the node is removed:
   * Podman would refuse to remove the node, and Docker would leave the sidecars running.
   * @param keepsFaults whether to store the faults in an isolated sidecar, for the node's next container
   */
  async releaseNode(id: string, keepsFaults: boolean): Promise<void> {
    const node = await this.#findNodeWithSidecar(id, () => true);
    if (node === null) return;
    await withLinksLock(node.lab, /* signal */ null, async () => {
      const nodeSidecars = (await listSidecars(this.api, node.lab)).filter(
        (sidecar) => sidecar.node === node.node && sidecar.id !== id,
      );
      if (keepsFaults) await this.#storeFaultsInIsolatedSidecar(node);
      // Kill the node first, or its servers would briefly reach the other side of a cut.
      if (node.state === 'running') await killDockerNode(this.api, id);
      await waitForAll(nodeSidecars.map((sidecar) => removeHelperContainer(this.api, sidecar.id)));
    });
  }

  /** Copies a node's unexpired faults, if it has any, to a new isolated sidecar, which outlives its container. */
  async #storeFaultsInIsolatedSidecar(node: FoundNode): Promise<void> {
    const state = await this.#readLabState(node.lab);
    const nodeFaults = findNodeFaults(state, node.node);
    const unexpiredFaults = filterUnexpiredLinks(nodeFaults?.links ?? []);
    if (nodeFaults === undefined || unexpiredFaults.length === 0) return;
    await createSidecar(this.api, this.engineKind, {
      ...buildLinkSidecar(state, node, unexpiredFaults, nodeFaults.image),
      isIsolated: true,
    });
  }

  /**
   * Returns the node if it has a sidecar that matches `isWanted`, or else null. Costs only one request if the engine
   * has no such sidecars.
   */
  async #findNodeWithSidecar(id: string, isWanted: (sidecar: ListedSidecar) => boolean): Promise<FoundNode | null> {
    const sidecars = (await listSidecars(this.api)).filter((sidecar) => sidecar.id !== id && isWanted(sidecar));
    const inspectedNode = sidecars.length === 0 ? null : await inspectNodeOrClient(this.api, id);
    return sidecars.some(({ lab, node }) => lab === inspectedNode?.lab && node === inspectedNode.node)
      ? inspectedNode
      : null;
  }

  async #readLabState(lab: string): Promise<LabSidecarState> {
    const { api } = this;
    const [members, networks, allSidecars] = await Promise.all([
      listNodes(api, lab),
      listNetworks(api, lab),
      listSidecars(api, lab),
    ]);
    const nodes = [...members, ...(await listClients(api, allSidecars))];
    return {
      engineKind: this.engineKind,
      nodes,
      networks,
      sidecars: allSidecars.filter(isLinkSidecar),
      faultsByNode: await readSidecarFaults(api, allSidecars, nodes),
    };
  }

  /** Refuses, before anything changes, if a new sidecar needs a feature that this engine lacks. */
  #requireAbilities(replacements: readonly SidecarReplacement[]): Promise<void> {
    const newFaults = replacements.flatMap(({ newSidecar, faults }) => (newSidecar === null ? [] : faults));
    return requireEngineAbilities(this.engine, listLinkAbilities(newFaults));
  }

  /**
   * Carries out the replacements, several nodes at a time, and reports each equivalent shell command to `onCommand`.
   */
  async #replaceAll(
    replacements: readonly SidecarReplacement[],
    onCommand?: LinkChangeOptions['onCommand'],
  ): Promise<void> {
    const { traits } = this.engine;
    await this.#requireAbilities(replacements);
    const reportCall = (line: string, call: Promise<unknown>) => {
      onCommand?.(line, call);
      return call;
    };
    const replace = async ({ newSidecar, faults, obsoleteSidecars }: SidecarReplacement) => {
      // Start the new sidecar before stopping the old one, so that unchanged faults are never interrupted.
      if (newSidecar !== null)
        await reportCall(formatSidecarCommand(traits.cli, newSidecar), this.#launchSidecar(newSidecar, faults));
      await Promise.all(
        obsoleteSidecars.map(({ id, name }) =>
          reportCall(formatStopCommand(traits.cli, name), stopSidecar(this.api, id)),
        ),
      );
    };
    const limit = pLimit(maxConcurrentNodes);
    await waitForAll(replacements.map((replacement) => limit(() => replace(replacement))));
  }

  /** Starts a sidecar and waits until it has applied its faults. An isolated sidecar is only created. */
  async #launchSidecar(spec: NamedSidecar, faults: readonly LabLink[]): Promise<void> {
    if (spec.isIsolated === true) {
      await createSidecar(this.api, this.engineKind, spec);
      return;
    }
    try {
      await this.#startLinkProgram(spec, faults);
    } catch (error) {
      if (!(error instanceof LabError) || error.code !== 'engine/refused') throw error;
      // If the engine is the cause, the preflight check knows the fix. It may not have had this image before.
      await this.engine.preflight?.run(spec.image);
      assertEngineSupports(this.engine, listLinkAbilities(faults));
      throw error;
    }
  }

  async #startLinkProgram(spec: NamedSidecar, faults: readonly LabLink[]): Promise<void> {
    const sidecar = await startSidecar(this.api, this.engineKind, spec);
    try {
      await waitForLinkProgram(sidecar.attached, spec.node.node, faults);
    } catch (error) {
      await sidecar.attached.kill();
      throw error;
    } finally {
      sidecar.detach();
    }
  }
}

/** Whether an edit adds faults, i.e. whether a lab without faults would have some afterwards. */
const addsFaults = (edit: Parameters<EngineLinks['change']>[1]): boolean => edit([]).length > 0;

const formatStopCommand = (cli: string, name: string) => `${cli} stop -t ${sidecarGraceSeconds} ${name}`;
