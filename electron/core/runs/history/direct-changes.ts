import type { LinksChanged } from '../../../../shared/model/link.ts';
import { nodeLines } from '../../../../shared/node-lines.ts';
import { nodeVerbs } from '../../../../shared/text/node-verbs.ts';
import type { CallInput } from '../../../../shared/rpc/rpc.ts';
import type { NodeAction } from '../../../../shared/model/node-action.ts';
import { actOnLab, actOnNode, type NodeActionDeps } from '../../../engines/node-actions.ts';
import type { Engines } from '../../../engines/engine.ts';
import type { LinkEdit } from '../../../engines/links.ts';
import {
  healLinks,
  keepLinks,
  partitionLab,
  setLinks,
  type LinkDeps,
  type LinkOptions,
} from '../../links/change-links.ts';
import type { History } from './history.ts';
import { DirectEntry } from './direct-entry.ts';
import { listed, plural } from '../../../../shared/text/sentences.ts';
import { diskFiles } from '../../../engines/nodes/disk-files.ts';
import { healDisks } from '../disks/heal-disks.ts';

/** What can refuse a change of links. Each throws LabError. */
interface LinkChecks {
  refuseDuringTrial(lab: string): Promise<void>;
  guardLinks(lab: string, edit: LinkEdit, howToForce: string): Promise<boolean>;
  /** Begins to guard the end of timed faults, also for when this process has ended. */
  guardEnd(lab: string): Promise<void>;
}

/**
 * The changes of a lab that need no plan, each with its entry in the history. One that is refused or changes nothing
 * has none.
 */
export class DirectChanges {
  constructor(
    private readonly deps: { readonly engine: Engines } & Omit<LinkDeps, 'engine'>,
    private readonly history: Pick<History, 'keep'>,
    private readonly checks?: LinkChecks,
  ) {}

  /** See {@link actOnNode}. */
  onNode(lab: string, node: string, action: NodeAction): Promise<void> {
    return this.#act(lab, `${nodeVerbs[action]} ${node}`, (deps) => actOnNode(deps, lab, node, action));
  }

  /** See {@link actOnLab}. */
  onLab(lab: string, action: 'stop' | 'start' | 'restart'): Promise<void> {
    return this.#act(lab, `${nodeVerbs[action]} all nodes`, (deps) => actOnLab(deps, lab, action));
  }

  /** See {@link setLinks}. */
  setLinks(input: CallInput<'links.set'>, signal: AbortSignal): Promise<LinksChanged> {
    return this.#changeLinks(input, '`quorate link` with `--force`', signal, (deps, options) =>
      setLinks(deps, input, options),
    );
  }

  /** See {@link partitionLab}. */
  partition(input: CallInput<'links.partition'>, signal: AbortSignal): Promise<LinksChanged> {
    return this.#changeLinks(input, '`quorate partition` with `--force`', signal, (deps, options) =>
      partitionLab(deps, input, options),
    );
  }

  /** See {@link healDisks} and {@link healLinks}. */
  async heal(input: CallInput<'links.heal'>, signal: AbortSignal): Promise<LinksChanged> {
    const { lab } = input;
    await this.checks?.refuseDuringTrial(lab);
    const engine = await this.deps.engine.of(lab);
    const disks = await healDisks({ engine, labs: this.deps.labs }, lab);
    const title = `Heal the ${plural(disks.length, 'disk', 'disks')} of ${listed(disks)}`;
    if (disks.length > 0) {
      const entry = new DirectEntry(title, (next) => this.history.keep(lab, next));
      for (const node of disks) entry.add([`# ${node}: ${diskFiles.faults} is emptied`], Promise.resolve());
      await entry.until(Promise.resolve());
    }
    const changed = await this.#changeLinks(input, `\`quorate heal ${lab} --force\``, signal, (deps, options) =>
      healLinks(deps, lab, options),
    );
    return disks.length === 0 ? changed : { ...changed, disks };
  }

  /** See {@link keepLinks}. */
  keepLinks(lab: string, signal: AbortSignal): Promise<LinksChanged> {
    return this.#withEntry(lab, { signal }, (deps, options) => keepLinks(deps, lab, options));
  }

  async #changeLinks(
    { lab, force }: CallInput<'links.heal'>,
    forced: string,
    signal: AbortSignal,
    work: (deps: LinkDeps, options: LinkOptions) => Promise<LinksChanged>,
  ): Promise<LinksChanged> {
    const { checks } = this;
    await checks?.refuseDuringTrial(lab);
    let isTimed = false;
    const check = async (edit: LinkEdit) => {
      isTimed = force !== true && (await checks?.guardLinks(lab, edit, `${forced} in a shell`)) === true;
    };
    const changed = await this.#withEntry(lab, { signal, check }, work);
    if (isTimed) await checks?.guardEnd(lab);
    return changed;
  }

  async #withEntry(
    lab: string,
    options: LinkOptions,
    work: (deps: LinkDeps, options: LinkOptions) => Promise<LinksChanged>,
  ): Promise<LinksChanged> {
    const { labs, images } = this.deps;
    const deps = { engine: await this.deps.engine.of(lab), labs, images };
    const entry = new DirectEntry('', (next) => this.history.keep(lab, next));
    const onCommand = (line: string, done: Promise<unknown>) => entry.add([line], done);
    return entry.until(work(deps, { ...options, onCommand, onTitle: (title) => entry.rename(title) }));
  }

  async #act(lab: string, title: string, work: (deps: NodeActionDeps) => Promise<void>): Promise<void> {
    const { engine, labs } = this.deps;
    const found = await labs.find(lab);
    const { traits, nodes, snapshots } = await engine.of(lab);
    const entry = new DirectEntry(title, (next) => this.history.keep(lab, next));
    /** Makes one call of the engine, with the line that does the same. */
    const call = (action: NodeAction, id: string, calling: Promise<void>, network = '', address = '') => {
      const name = found.nodes.find((node) => node.id === id)?.name ?? id;
      const ends = [{ network, address, connected: action === 'cut' }];
      entry.add(nodeLines(traits.lines.actions, action, name, ends), calling);
      return calling;
    };
    const noting: NodeActionDeps['engine']['nodes'] = {
      start: (id) =>
        call(
          'start',
          id,
          nodes.start(id, (line, done) => entry.add([line], done)),
        ),
      stop: (id, seconds) => call('stop', id, nodes.stop(id, seconds)),
      kill: (id) => call('kill', id, nodes.kill(id)),
      pause: (id) => call('pause', id, nodes.pause(id)),
      unpause: (id) => call('resume', id, nodes.unpause(id)),
      connect: (id, network, address) => call('reconnect', id, nodes.connect(id, network, address), network, address),
      disconnect: (id, network) => call('cut', id, nodes.disconnect(id, network), network),
    };
    await entry.until(work({ engine: { nodes: noting, snapshots }, labs: { find: () => Promise.resolve(found) } }));
  }
}
