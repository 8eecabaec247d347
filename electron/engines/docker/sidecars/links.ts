import pLimit from 'p-limit';
import { sortedLinks } from '../../../../shared/links/change.ts';
import type { LabLink } from '../../../../shared/model/link.ts';
import { allEnded } from '../../../lib/all-ended.ts';
import type { FoundNode } from '../../found.ts';
import { refuseLacking } from '../../lacks.ts';
import { linksInTurn, type EngineLinks, type LinkWork } from '../../links.ts';
import type { EngineTraits } from '../../traits.ts';
import type { DockerApi } from '../api.ts';
import { inspectNode, listNodes } from '../list.ts';
import { kill } from '../nodes.ts';
import { listNetworks } from '../networks.ts';
import { checkKernel } from './check-kernel.ts';
import {
  createSidecar,
  endSidecar,
  listSidecars,
  removeSidecar,
  sidecarGrace,
  sidecarLine,
  type ListedSidecar,
  type NamedSidecar,
} from './containers.ts';
import { hasLinks, readHeld } from './held-links.ts';
import { lasting, untilReady } from '../../link-program.ts';
import { heldBy, linksOf, plan, sidecarFor, type LabFaults, type Replacement } from './plan.ts';
import { startSidecar } from './run.ts';

/** Nodes whose sidecars are replaced at the same time. */
const nodesAtOnce = 10;

/**
 * Faults of links between containers. A node with faults has one sidecar, whose labels describe them. To change them,
 * it is replaced.
 */
export class SidecarLinks implements EngineLinks {
  constructor(
    private readonly api: DockerApi,
    private readonly kind: 'docker' | 'podman',
    private readonly traits: () => EngineTraits,
  ) {}

  readonly change: EngineLinks['change'] = async (lab, edit, work) => {
    // Most labs never have a fault.
    if (edit([]).length === 0 && !(await listSidecars(this.api, lab)).some(hasLinks)) return [];
    // Before the turn, since a build can take minutes.
    const image = edit([]).length === 0 ? undefined : await work.image?.();
    return linksInTurn(lab, work.signal, async () => {
      const before = await this.#read(lab);
      const wanted = sortedLinks(edit(linksOf(before)));
      try {
        await this.#replaceAll(plan(before, wanted, image), work.onCommand);
      } catch (error) {
        // Half of a partition is another fault than the one that was asked for. If this fails too, the listing shows
        // what acts.
        const undo = async () => this.#replaceAll(plan(await this.#read(lab), linksOf(before), image), work.onCommand);
        if (wanted.length > 0) await undo().catch(() => undefined);
        throw error;
      }
      return wanted;
    });
  };

  readonly lines: EngineLinks['lines'] = async (lab, edit, image) => {
    const before = await this.#read(lab);
    const { cli } = this.traits();
    return plan(before, sortedLinks(edit(linksOf(before))), image).flatMap(({ next, old }) => [
      ...(next === null ? [] : [sidecarLine(cli, next)]),
      ...old.map(({ name }) => endLine(cli, name)),
    ]);
  };

  readonly check: NonNullable<EngineLinks['check']> = (image) => checkKernel(this.api, this.kind, image);

  /** Starts a node, and gives its new network the faults that it had. */
  async startNode(id: string, start: () => Promise<void>, onCommand?: LinkWork['onCommand']): Promise<void> {
    const node = await this.#withSidecars(id, hasLinks);
    if (node === null) return start();
    await linksInTurn(node.lab, null, async () => {
      const held = heldBy(await this.#read(node.lab), node.node);
      await start();
      const now = await this.#read(node.lab);
      const own = plan(now, lasting(held?.links ?? []), held?.image, node.node);
      await this.#replaceAll(own, onCommand);
    });
  }

  /**
   * Removes the sidecars of a node before the node: Podman would refuse, and Docker would leave them running.
   * @param keepsFaults whether they go on in the next container of this node
   */
  async releaseNode(id: string, keepsFaults: boolean): Promise<void> {
    const node = await this.#withSidecars(id, () => true);
    if (node === null) return;
    await linksInTurn(node.lab, null, async () => {
      const old = (await listSidecars(this.api, node.lab)).filter((sidecar) => sidecar.node === node.node);
      const lab = keepsFaults ? await this.#read(node.lab) : null;
      const held = lab === null ? undefined : heldBy(lab, node.node);
      const links = lasting(held?.links ?? []);
      if (lab !== null && held !== undefined && links.length > 0)
        await createSidecar(this.api, this.kind, { ...sidecarFor(lab, node, links, held.image), isApart: true });
      // Otherwise its servers would reach the other side of a cut for a moment.
      if (node.state === 'running') await kill(this.api, id);
      await allEnded(old.map((sidecar) => removeSidecar(this.api, sidecar.id)));
    });
  }

  /** The node, if it has such a sidecar. One call while the engine has none. */
  async #withSidecars(id: string, isWanted: (sidecar: ListedSidecar) => boolean): Promise<FoundNode | null> {
    const sidecars = (await listSidecars(this.api)).filter(isWanted);
    const found = sidecars.length === 0 ? null : await inspectNode(this.api, id);
    return sidecars.some(({ lab, node }) => lab === found?.lab && node === found.node) ? found : null;
  }

  async #read(lab: string): Promise<LabFaults> {
    const { api } = this;
    const [nodes, networks, all] = await Promise.all([
      listNodes(api, lab),
      listNetworks(api, lab),
      listSidecars(api, lab),
    ]);
    return { kind: this.kind, nodes, networks, sidecars: all.filter(hasLinks), held: await readHeld(api, all, nodes) };
  }

  async #replaceAll(replacements: readonly Replacement[], onCommand?: LinkWork['onCommand']): Promise<void> {
    const traits = this.traits();
    refuseLacking(
      { traits },
      replacements.flatMap(({ next }) => next?.needs ?? []),
    );
    const call = (line: string, calling: Promise<unknown>) => {
      onCommand?.(line, calling);
      return calling;
    };
    const replace = async ({ next, links, old }: Replacement) => {
      // The new one first, so that the faults that stay have no gap.
      if (next !== null) await call(sidecarLine(traits.cli, next), this.#apply(next, links));
      await Promise.all(old.map(({ id, name }) => call(endLine(traits.cli, name), endSidecar(this.api, id))));
    };
    const inTurn = pLimit(nodesAtOnce);
    await allEnded(replacements.map((one) => inTurn(() => replace(one))));
  }

  async #apply(spec: NamedSidecar, links: readonly LabLink[]): Promise<void> {
    if (spec.isApart === true) return void (await createSidecar(this.api, this.kind, spec));
    const sidecar = await startSidecar(this.api, this.kind, spec);
    try {
      await untilReady(sidecar.attached, spec.node.node, links);
    } catch (error) {
      await sidecar.attached.kill();
      throw error;
    } finally {
      sidecar.detach();
    }
  }
}

const endLine = (cli: string, name: string) => `${cli} stop -t ${sidecarGrace} ${name}`;
