import { toPowerChange, type HistoryAct } from '../../../../shared/model/history.ts';
import type { LinkInput, LinksChanged } from '../../../../shared/model/link.ts';
import { fillNodeCommandTemplates } from '../../../../shared/node-command-templates.ts';
import { nodeVerbs } from '../../../../shared/text/node-verbs.ts';
import type { CallInput } from '../../../../shared/rpc/rpc.ts';
import type { NodeAction } from '../../../../shared/model/node-action.ts';
import { actOnLab, actOnNode, type NodeActionDependencies } from '../../../engines/node-actions.ts';
import type { Engines } from '../../../engines/engine.ts';
import type { LinkEdit } from '../../../engines/links.ts';
import {
  healLinks,
  makeLinkFaultsPermanent,
  partitionLab,
  setLinks,
  type LinkDeps,
  type LinkChangeHooks,
} from '../../links/change-links.ts';
import type { CommandHistory } from './history.ts';
import { DirectEntry } from './direct-entry.ts';
import { formatList, plural } from '../../../../shared/text/sentences.ts';
import { diskFaultFiles } from '../../../engines/nodes/disk-files.ts';
import { healDisks } from '../disks/heal-disks.ts';
import type { Labs } from '../../labs/labs.ts';

/** The checks that can refuse a change. Each refuses by throwing a LabError. */
interface ChangeChecks {
  refuseDuringTrial(lab: string): Promise<void>;
  /**
   * Refuses a change that would lose data.
   * @returns whether the change leaves a timed fault (one that expires by itself) whose expiry must be guarded too
   */
  guardLinks(lab: string, edit: LinkEdit, howToForce: string): Promise<boolean>;
  /**
   * Starts a background job that guards the expiry of timed faults, since the end of a fault can lose data too. The job
   * outlives this process.
   */
  startTimedLinksJob(lab: string): Promise<void>;
}

/**
 * Performs the changes to a lab that need no plan (node actions such as stop or kill, link faults, healing), and
 * records each in the command history. A change that is refused or has no effect leaves no entry.
 */
export class DirectChanges {
  constructor(
    private readonly deps: { readonly engine: Engines; readonly labs: Pick<Labs, 'expectExit'> } & Omit<
      LinkDeps,
      'engine'
    >,
    private readonly history: Pick<CommandHistory, 'store'>,
    private readonly checks?: ChangeChecks,
  ) {}

  /** Performs an action on one node; see {@link actOnNode}. */
  actOnNode(lab: string, node: string, action: NodeAction): Promise<void> {
    return this.#runNodeAction(lab, action, node, (deps) => actOnNode(deps, lab, node, action));
  }

  /** Stops, starts or restarts all nodes; see {@link actOnLab}. */
  actOnLab(lab: string, action: 'stop' | 'start' | 'restart'): Promise<void> {
    return this.#runNodeAction(lab, action, null, (deps) => actOnLab(deps, lab, action));
  }

  /** Sets link faults; see {@link setLinks}. */
  setLinks(input: CallInput<'links.set'>, signal: AbortSignal): Promise<LinksChanged> {
    return this.#changeLinks(
      { ...input, verb: classifyLinkChange(input.links) },
      '`quorate link` with `--force`',
      signal,
      (deps, options) => setLinks(deps, input, options),
    );
  }

  /** Partitions the lab's network; see {@link partitionLab}. */
  partition(input: CallInput<'links.partition'>, signal: AbortSignal): Promise<LinksChanged> {
    return this.#changeLinks(
      { ...input, verb: 'partition' },
      '`quorate partition` with `--force`',
      signal,
      (deps, options) => partitionLab(deps, input, options),
    );
  }

  /** Clears all disk faults and link faults; see {@link healDisks} and {@link healLinks}. */
  async heal(input: CallInput<'links.heal'>, signal: AbortSignal): Promise<LinksChanged> {
    const { lab } = input;
    await this.checks?.refuseDuringTrial(lab);
    const engine = await this.deps.engine.getForLab(lab);
    const healedDiskNodes = await healDisks({ engine, labs: this.deps.labs }, lab);
    if (healedDiskNodes.length > 0) await this.#recordHealedDisks(lab, healedDiskNodes);
    const result = await this.#changeLinks(
      { ...input, verb: 'heal' },
      `\`quorate heal ${lab} --force\``,
      signal,
      (deps, options) => healLinks(deps, lab, options),
    );
    return healedDiskNodes.length === 0 ? result : { ...result, disks: healedDiskNodes };
  }

  /** Records disks that are already healed, so there is nothing to wait for. Each row is a comment, not a command. */
  async #recordHealedDisks(lab: string, nodes: readonly string[]): Promise<void> {
    const title = `Heal the ${plural(nodes.length, 'disk', 'disks')} of ${formatList(nodes)}`;
    const entry = new DirectEntry(title, (updatedEntry) => this.history.store(lab, updatedEntry));
    for (const node of nodes) entry.addRow([`# ${node}: ${diskFaultFiles.faults} is emptied`], Promise.resolve());
    await entry.completeWith(Promise.resolve());
  }

  /** Makes timed link faults permanent; see {@link makeLinkFaultsPermanent}. */
  makeLinksPermanent(lab: string, signal: AbortSignal): Promise<LinksChanged> {
    return this.#recordLinkChange(lab, 'other', { signal }, (deps, options) =>
      makeLinkFaultsPermanent(deps, lab, options),
    );
  }

  /**
   * Changes link faults through `work`, unless a trial is running or the guard refuses. Afterwards it starts the job
   * for timed faults, if the guard asks for that.
   * @param forceCommand the command that skips the guard, which a refusal suggests
   */
  async #changeLinks(
    { lab, force, verb }: Pick<CallInput<'links.heal'>, 'lab' | 'force'> & Pick<HistoryAct, 'verb'>,
    forceCommand: string,
    signal: AbortSignal,
    work: (deps: LinkDeps, options: LinkChangeHooks) => Promise<LinksChanged>,
  ): Promise<LinksChanged> {
    const { checks } = this;
    await checks?.refuseDuringTrial(lab);
    let mustGuardExpiry = false;
    // `work` calls this once it knows the edit, and before it applies it.
    const guardEdit = async (edit: LinkEdit) => {
      if (force === true) return;
      mustGuardExpiry = (await checks?.guardLinks(lab, edit, `${forceCommand} in a shell`)) === true;
    };
    const result = await this.#recordLinkChange(lab, verb, { signal, beforeChange: guardEdit }, work);
    if (mustGuardExpiry) await checks?.startTimedLinksJob(lab);
    return result;
  }

  /** Runs a change of link faults, and records its title and commands in one entry of the command history. */
  async #recordLinkChange(
    lab: string,
    verb: HistoryAct['verb'],
    options: LinkChangeHooks,
    work: (deps: LinkDeps, options: LinkChangeHooks) => Promise<LinksChanged>,
  ): Promise<LinksChanged> {
    const { labs, images } = this.deps;
    const deps = { engine: await this.deps.engine.getForLab(lab), labs, images };
    // The title is not known until the change is planned; see `onTitle` below.
    const entry = new DirectEntry('', (updatedEntry) => this.history.store(lab, updatedEntry), { verb, nodes: [] });
    const onCommand = (line: string, completion: Promise<unknown>) => entry.addRow([line], completion);
    return entry.completeWith(work(deps, { ...options, onCommand, onTitle: (title) => entry.rename(title) }));
  }

  /**
   * Runs `work` with a wrapper around the engine's node calls, which records each call in the command history.
   * @param target the node, or null for all nodes
   */
  async #runNodeAction(
    lab: string,
    verb: NodeAction,
    target: string | null,
    work: (deps: NodeActionDependencies) => Promise<void>,
  ): Promise<void> {
    await this.checks?.refuseDuringTrial(lab);
    const { engine, labs } = this.deps;
    const resources = await labs.requireResources(lab);
    const { traits, nodes, snapshots } = await engine.getForLab(lab);
    const title = `${nodeVerbs[verb]} ${target ?? 'all nodes'}`;
    const act = { verb, nodes: target === null ? resources.nodes.map(({ node }) => node) : [target] };
    const entry = new DirectEntry(title, (updatedEntry) => this.history.store(lab, updatedEntry), act);
    /** Records an engine call that is in progress, with the equivalent command line, and returns its promise. */
    const recordCall = (action: NodeAction, id: string, completion: Promise<void>, network = '', address = '') => {
      const name = resources.nodes.find((node) => node.id === id)?.name ?? id;
      // `fillNodeCommandTemplates` takes the node's endpoints as they are before the action: connected before a `cut`,
      // and disconnected before a `reconnect`. For other actions it ignores them.
      const endpoints = [{ network, address, connected: action === 'cut' }];
      entry.addRow(
        fillNodeCommandTemplates(traits.commandLines.nodeActionTemplates, action, name, endpoints),
        completion,
      );
      if (action === 'kill' || action === 'stop') labs.expectExit(id);
      const powerChange = toPowerChange(action, name);
      if (powerChange !== undefined) entry.addPowerChange(powerChange, completion);
      return completion;
    };
    // A start also reapplies the node's link faults, and reports the commands for that.
    const recordLinkCommand = (line: string, completion: Promise<unknown>) => entry.addRow([line], completion);
    const recordingNodes: NodeActionDependencies['engine']['nodes'] = {
      start: (id) => recordCall('start', id, nodes.start(id, recordLinkCommand)),
      stop: (id, seconds) => recordCall('stop', id, nodes.stop(id, seconds)),
      kill: (id) => recordCall('kill', id, nodes.kill(id)),
      pause: (id) => recordCall('pause', id, nodes.pause(id)),
      unpause: (id) => recordCall('resume', id, nodes.unpause(id)),
      connect: (id, network, address) =>
        recordCall('reconnect', id, nodes.connect(id, network, address), network, address),
      disconnect: (id, network) => recordCall('cut', id, nodes.disconnect(id, network), network),
    };
    await entry.completeWith(
      work({
        engine: { nodes: recordingNodes, snapshots },
        labs: { requireResources: () => Promise.resolve(resources) },
      }),
    );
  }
}

function classifyLinkChange(links: readonly LinkInput[]): HistoryAct['verb'] {
  if (links.some(({ loss }) => loss === 100)) return 'partition';
  return links.some(({ delayMs, loss, rateKbit }) => delayMs + loss > 0 || rateKbit !== undefined)
    ? 'degrade'
    : 'other';
}
