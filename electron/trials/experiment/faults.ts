import { LabError } from '../../../shared/errors.ts';
import type { LinksChanged } from '../../../shared/model/link.ts';
import type { NodeAction } from '../../../shared/model/node-action.ts';
import { nodeLines } from '../../../shared/node-lines.ts';
import { nodeVerbs } from '../../../shared/text/node-verbs.ts';
import { actOnNode } from '../../engines/node-actions.ts';
import { partitionOf, stepWords, type ScheduleStep } from './file/schedule.ts';
import { allEnded } from '../../lib/all-ended.ts';
import { editLinks, partitionLab, setLinks } from '../../links/change-links.ts';
import { labelledAddresses } from '../../nodes/addresses.ts';
import type { OnCommand } from '../../steps/step.ts';
import type { Stage } from './stage.ts';

type LinkStep = Extract<ScheduleStep, { kind: 'link' | 'partition' }>;

/** Sets and ends the faults of an experiment. A cancel never stops one halfway. */
export class Faults {
  constructor(private readonly stage: Stage) {}

  /** Notes the user's own faults of links, which come back at each heal. That includes those of nodes that are down. */
  async noteLinks(): Promise<void> {
    const { links } = await editLinks(this.stage.deps, this.stage.name, (now) => now);
    await this.stage.note({ links });
  }

  async onNode(node: string, action: NodeAction, onCommand: OnCommand): Promise<void> {
    const { deps, name, record, timeline } = this.stage;
    if (!record.broken.includes(node)) await this.stage.note({ broken: [...record.broken, node] });
    const found = (await deps.labs.find(name)).nodes.find((one) => one.node === node);
    if (found === undefined) throw new LabError('engine/not-found', `${node} does not exist.`);
    const addresses = [...labelledAddresses(found)].map(([network, address]) => ({
      network,
      address,
      connected: found.attached.some((one) => one.network === network),
    }));
    const from = Date.now();
    const acting = actOnNode(deps, name, node, action);
    for (const line of nodeLines(deps.engine.traits.lines.actions, action, found.name, addresses))
      onCommand(line, acting);
    await acting;
    timeline.onNode(node, action, `${nodeVerbs[action]} ${node}`, from);
  }

  /** @param step with the names of its nodes */
  async onLinks(step: LinkStep, onCommand: OnCommand): Promise<void> {
    const { deps, name, timeline } = this.stage;
    const before = (await editLinks(deps, name, (now) => now)).links;
    timeline.onLinks(await this.#change(step, onCommand), { title: stepWords(step, []), before });
  }

  /** Puts the links back as they were before the experiment. */
  async heal(onCommand: OnCommand): Promise<void> {
    const { deps, name, record, timeline } = this.stage;
    const links = record.links?.filter(({ until }) => until === undefined || until > Date.now());
    if (links !== undefined) timeline.onLinks(await editLinks(deps, name, () => links, { onCommand }));
  }

  /** Ends all faults that the experiment has caused. @throws LabError of the first that failed, after all were tried */
  async end(onCommand: OnCommand): Promise<void> {
    const healing = this.heal(onCommand);
    // A node that starts gets its faults of links again.
    await Promise.allSettled([healing]);
    await allEnded([healing, ...this.stage.record.broken.map((node) => this.#bringBack(node, onCommand))]);
  }

  async #bringBack(node: string, onCommand: OnCommand): Promise<void> {
    const { deps, name } = this.stage;
    const found = (await deps.labs.find(name)).nodes.find((one) => one.node === node);
    if (found === undefined) return;
    if (found.state === 'paused') await this.onNode(node, 'resume', onCommand);
    // Its servers need their addresses when they start.
    if (found.attached.length < labelledAddresses(found).size) await this.onNode(node, 'restore', onCommand);
    if (found.state !== 'paused' && found.state !== 'running') await this.onNode(node, 'start', onCommand);
  }

  async #change(step: LinkStep, onCommand: OnCommand): Promise<LinksChanged> {
    const { deps, name: lab } = this.stage;
    if (step.kind === 'partition')
      return partitionLab(deps, { lab, partition: partitionOf(step), network: step.network }, { onCommand });
    const ends = step.nodes.length > 0 ? step.nodes : this.stage.record.clients;
    const links = (step.oneWay ? ends.slice(0, 1) : ends).flatMap((from) =>
      ends.flatMap((to) => (to === from ? [] : [{ ...step.fault, from, to }])),
    );
    return setLinks(deps, { lab, links }, { onCommand });
  }
}
