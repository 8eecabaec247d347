import { LabError } from '../../shared/errors.ts';
import { withLinks, withPartition } from '../../shared/links/change.ts';
import { needsRoles, planPartition } from '../../shared/links/partition.ts';
import type { LabView } from '../../shared/model/lab.ts';
import type { LabLink, LinkInput, LinksChanged } from '../../shared/model/link.ts';
import type { CallInput } from '../../shared/rpc/rpc.ts';
import type { Engine } from '../engines/engine.ts';
import type { Found } from '../engines/found.ts';
import { auxiliaryRole } from '../engines/labels.ts';
import type { LinkWork } from '../engines/links.ts';
import { netImage, type Images } from '../images/images.ts';
import { linksTitle } from './titles.ts';
import { wantedLinks } from './wanted-links.ts';

/** `RunsDeps` has all of this. */
export interface LinkDeps {
  /** The engine of the lab. */
  readonly engine: Engine;
  readonly labs: {
    find(lab: string): Promise<Found>;
    inspect(lab: string, options: { readonly timeout: number }): Promise<LabView>;
  };
  readonly images: Pick<Images, 'ensure'>;
}

export interface LinkOptions extends Partial<Pick<LinkWork, 'signal' | 'onCommand'>> {
  /** Called when the input is accepted, before the first command. */
  readonly onTitle?: (title: string) => void;
}

/** Milliseconds to wait for the servers to say who leads. */
const rolesTimeout = 10_000;

/** Sets or repairs links, all at once. @throws LabError 'input/unknown' | 'input/invalid' | 'engine/*' | 'image/*' */
export async function setLinks(
  deps: LinkDeps,
  { lab, links, seconds }: CallInput<'links.set'>,
  options: LinkOptions = {},
): Promise<LinksChanged> {
  const wanted = wantedLinks(lab, await deps.labs.find(lab), links);
  const edit: Edit = (now, end) => withLinks(now, wanted.map(end));
  return change(deps, { lab, title: linksTitle(links), seconds, edit }, options);
}

/** Splits a lab, in place of its earlier cuts. @throws as {@link setLinks} */
export async function partitionLab(
  deps: LinkDeps,
  { lab, partition, network, seconds }: CallInput<'links.partition'>,
  options: LinkOptions = {},
): Promise<LinksChanged> {
  const found = await deps.labs.find(lab);
  const { databases = [] } = needsRoles(partition) ? await deps.labs.inspect(lab, { timeout: rolesTimeout }) : {};
  const nodes = found.nodes.map(({ node, labels }) => {
    const aside = auxiliaryRole(labels);
    return aside === null ? { name: node } : { name: node, aside };
  });
  const { title, links } = planPartition({ name: lab, nodes, databases }, partition);
  const inNetwork = (link: LinkInput) => (network === undefined ? link : { ...link, network });
  const cuts = wantedLinks(lab, found, links.map(inNetwork), { skipsUnlinked: true });
  if (cuts.length === 0) throw new LabError('input/invalid', 'These nodes have no link to cut.', { field: 'network' });
  const edit: Edit = (now, end) => withPartition(now, cuts.map(end));
  return change(deps, { lab, title: network === undefined ? title : `${title} in ${network}`, seconds, edit }, options);
}

/** Ends all faults of links. Nodes that are stopped or disconnected stay so. @throws LabError 'input/unknown' | 'engine/*' */
export async function healLinks(deps: LinkDeps, lab: string, options: LinkOptions = {}): Promise<LinksChanged> {
  await deps.labs.find(lab);
  return change(deps, { lab, title: 'Heal all links', seconds: undefined, edit: () => [] }, options);
}

/** @param end gives a new fault its end, if it has one */
type Edit = (now: readonly LabLink[], end: (link: LabLink) => LabLink) => readonly LabLink[];

async function change(
  { engine, images }: LinkDeps,
  asked: { readonly lab: string; readonly title: string; readonly seconds: number | undefined; readonly edit: Edit },
  { signal = new AbortController().signal, onCommand = () => undefined, onTitle }: LinkOptions,
): Promise<LinksChanged> {
  const { lab, seconds, edit } = asked;
  const title = seconds === undefined ? asked.title : `${asked.title}, for ${seconds} s`;
  onTitle?.(title);
  let startedAt = Date.now();
  const work = { signal, onCommand, image: () => images.ensure(netImage, () => undefined, signal, engine) };
  const links = await engine.links.change(
    lab,
    (now) => {
      // The time that the image or another change has taken does not count.
      startedAt = Date.now();
      return edit(now, (link) =>
        seconds === undefined ? link : { ...link, until: startedAt + Math.round(seconds * 1000) },
      );
    },
    work,
  );
  return { title, links, startedAt, endedAt: Date.now() };
}
