import { LabError } from '../../../shared/errors.ts';
import { sortedLinks } from '../../../shared/links/change.ts';
import type { LabLink } from '../../../shared/model/link.ts';
import { shellLine } from '../../../shared/text/shell-line.ts';
import { allEnded } from '../../lib/all-ended.ts';
import type { Found, FoundNode } from '../found.ts';
import { holderOf, lasting, linkProgram, untilReady } from '../link-program.ts';
import { linksFound, linksInTurn, type EngineLinks, type LinkEdit, type LinkWork } from '../links.ts';
import type { NodeAccess } from '../node-access.ts';
import type { IncusApi } from './api.ts';
import { heldBy, keepHeld, type Held } from './held-links.ts';
import { hostAway } from './hosts.ts';
import { withTools, type NodeTools } from './node-tools.ts';
import { listRecords } from './records.ts';

/** Milliseconds for the program to end. */
const endTimeout = 60_000;

/** Starts a program that outlives this command, and passes on what `untilReady` reads and writes. */
const detached = `
pipes=$(mktemp -d) && mkfifo "$pipes/in" "$pipes/out" || exit
setsid -f env -i PATH="$PATH" sh -c 'exec "$@" <"$0/in" >"$0/out" 2>&1' "$pipes" "$@" </dev/null >/dev/null 2>&1
exec 3>"$pipes/in" 4<"$pipes/out"
rm -r "$pipes"
said=$(sed '/^ready$/q' <&4)
echo "$said"
case $said in *ready) read -r now && echo "$now" >&3 ;; *) exit 1 ;; esac
`;

export interface LinkParts {
  readonly api: IncusApi;
  readonly tools: NodeTools;
  readonly nodes: Pick<NodeAccess, 'exec' | 'attach'>;
  readonly list: (lab: string) => Promise<Found>;
  readonly look: (id: string) => Promise<FoundNode | null>;
}

/** A node whose faults change. */
interface Change {
  readonly node: FoundNode;
  readonly before: Held | null;
  readonly links: readonly LabLink[];
}

const never = new AbortController().signal;

/**
 * Faults of links between the nodes of an Incus cluster. A node with faults runs the program of a sidecar, and has a
 * record of them.
 */
export class ClusterLinks implements EngineLinks {
  constructor(private readonly parts: LinkParts) {}

  change(lab: string, edit: LinkEdit, work: LinkWork): Promise<readonly LabLink[]> {
    return linksInTurn(lab, work.signal, async () => {
      // Copying the programs takes seconds, which must not count for a fault that ends by itself.
      const tried = await this.#plan(lab, edit);
      const isNew = tried.changes.some(({ before, links }) => before === null && links.length > 0);
      const newImage = (isNew ? await work.image?.() : undefined) ?? tried.image;
      const imageOf = ({ before }: Change) => before?.image ?? newImage;
      const running = tried.changes.filter(({ node }) => node.state === 'running');
      await allEnded(running.map((one) => this.parts.tools.ensure(one.node, imageOf(one), work.signal)));
      const { found, wanted, changes } = await this.#plan(lab, edit);
      const set = (linksOf: (change: Change) => readonly LabLink[]) =>
        allEnded(changes.map((one) => this.#set(found, one.node, { links: linksOf(one), image: imageOf(one) }, work)));
      try {
        await set(({ links }) => links);
      } catch (error) {
        // What went wrong first is what the user needs to know.
        await Promise.allSettled([set(({ before }) => lasting(before?.links ?? []))]);
        throw error;
      }
      return wanted;
    });
  }

  async lines(lab: string, edit: LinkEdit, image: string): Promise<readonly string[]> {
    const { found, changes } = await this.#plan(lab, edit);
    return changes.flatMap(({ node, before, links }) =>
      node.state === 'running' ? [lineOf(found, node, { links, image: before?.image ?? image })] : [],
    );
  }

  /** Starts or resumes a node, and gives it the faults in its record. */
  async wake(id: string, wake: () => Promise<void>, onCommand?: LinkWork['onCommand']): Promise<void> {
    const { api, look, list } = this.parts;
    const [node, records] = await Promise.all([look(id), listRecords(api)]);
    if (node === null || node.state === 'running' || heldBy(node, records) === null) return wake();
    await linksInTurn(node.lab, null, async () => {
      const held = heldBy(node, await listRecords(api));
      await wake();
      const found = await list(node.lab);
      const now = found.nodes.find((one) => one.id === id);
      if (held === null || now?.state !== 'running') return;
      const links = lasting(held.links).filter((link) => isBetween(found, link));
      await this.parts.tools.ensure(now, held.image, never);
      await this.#set(found, now, { ...held, links }, onCommand === undefined ? {} : { onCommand });
    });
  }

  /** @throws LabError 'engine/unreachable' */
  async #plan(lab: string, edit: LinkEdit) {
    const [found, records] = await Promise.all([this.parts.list(lab), listRecords(this.parts.api)]);
    if (found.missing.length > 0) throw new LabError('engine/unreachable', found.missing.join(' '));
    const wanted = sortedLinks(edit(sortedLinks(linksFound(found)))).filter((link) => isBetween(found, link));
    const all = found.nodes.map((node) => ({
      node,
      before: heldBy(node, records),
      links: wanted.filter((link) => holderOf(link) === node.node),
    }));
    const changes: readonly Change[] = all.filter(
      ({ before, links }) => JSON.stringify(sortedLinks(lasting(before?.links ?? []))) !== JSON.stringify(links),
    );
    const away = changes.find(({ node }) => node.state === 'unreachable')?.node;
    if (away !== undefined) throw hostAway(away.host ?? '', away.node);
    return { found, wanted, changes, image: all.find(({ before }) => before !== null)?.before?.image ?? '' };
  }

  /**
   * A fault is in the record before it acts, and until it has ended. So `heal` finds it, also if Quorate is killed in
   * between.
   */
  async #set(found: Found, node: FoundNode, held: Held, { onCommand }: Pick<LinkWork, 'onCommand'>): Promise<void> {
    const { api } = this.parts;
    if (node.state !== 'running') return keepHeld(api, node, held);
    const done =
      held.links.length === 0
        ? this.#end(node, held).then(() => keepHeld(api, node, held))
        : keepHeld(api, node, held).then(() => this.#start(found, node, held));
    onCommand?.(lineOf(found, node, held), done);
    await done;
  }

  async #start(found: Found, node: FoundNode, { links, image }: Held): Promise<void> {
    const command = ['sh', '-c', detached, 'sh', ...withTools(image, linkProgram(links, found).command)];
    const starter = await this.parts.nodes.attach(node.id, command, { tty: false, direct: true });
    try {
      await untilReady(starter, node.node, links);
    } finally {
      starter.endInput();
    }
  }

  async #end(node: FoundNode, { image }: Held): Promise<void> {
    const command = withTools(image, ['quorate-links', '--end']);
    const { exitCode, stderr } = await this.parts.nodes.exec(node.id, command, { timeout: endTimeout });
    if (exitCode !== 0)
      throw new LabError('engine/refused', `The faults of ${node.node} could not be ended.`, { detail: stderr });
  }
}

const isBetween = ({ nodes }: Found, { from, to }: LabLink): boolean =>
  [from, to].every((name) => nodes.some(({ node }) => node === name));

function lineOf(found: Found, node: FoundNode, { links, image }: Held): string {
  const program = links.length === 0 ? ['quorate-links', '--end'] : linkProgram(links, found).command;
  const detach = links.length === 0 ? [] : ['setsid', '-f'];
  return shellLine(['incus', 'exec', node.name, '--', ...detach, ...withTools(image, program)]);
}
