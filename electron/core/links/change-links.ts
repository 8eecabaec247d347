import { LabError } from '../../../shared/errors.ts';
import { withLinks, withoutEnds, withPartition } from '../../../shared/links/change.ts';
import { planPartition, wordsOf } from '../../../shared/links/partition.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { LabLink, LinkInput, LinksChanged, LinksPreview } from '../../../shared/model/link.ts';
import type { CallInput } from '../../../shared/rpc/rpc.ts';
import type { Engine } from '../../engines/engine.ts';
import type { Found } from '../../engines/found.ts';
import { auxiliaryRole } from '../../engines/labels.ts';
import type { LinkEdit, LinkWork } from '../../engines/links.ts';
import { netImage, type Images } from '../../engines/images/images.ts';
import { linksTitle } from '../../../shared/links/titles.ts';
import { wantedLinks } from './wanted-links.ts';

/** `RunsDeps` has all of this. */
export interface LinkDeps {
  /** The engine of the lab. */
  readonly engine: Engine;
  readonly labs: {
    find(lab: string): Promise<Found>;
    inspect(lab: string, options: { readonly timeout: number }): Promise<LabView>;
  };
  readonly images: Pick<Images, 'ensure' | 'tag'>;
}

export interface LinkOptions extends Partial<Pick<LinkWork, 'signal' | 'onCommand'>> {
  /** Can refuse the change before it begins. */
  readonly check?: (edit: LinkEdit) => Promise<void>;
  /** Called when the input is accepted, before the first command. */
  readonly onTitle?: (title: string) => void;
}

/** Milliseconds to wait for the servers to say who leads. */
const rolesTimeout = 10_000;

/** Sets or repairs links, all at once. @throws LabError 'input/unknown' | 'input/invalid' | 'engine/*' | 'image/*' */
export const setLinks = async (
  deps: LinkDeps,
  input: CallInput<'links.set'>,
  options?: LinkOptions,
): Promise<LinksChanged> => apply(deps, input.lab, await planLinks(deps, input), options);

/** Splits a lab, in place of its earlier cuts. @throws as {@link setLinks} */
export const partitionLab = async (
  deps: LinkDeps,
  input: CallInput<'links.partition'>,
  options?: LinkOptions,
): Promise<LinksChanged> => apply(deps, input.lab, await planSplit(deps, input), options);

/**
 * Ends all faults of links. Nodes that are stopped or disconnected stay so.
 * @throws LabError 'input/unknown' | 'engine/*'
 */
export const healLinks = async (deps: LinkDeps, lab: string, options?: LinkOptions): Promise<LinksChanged> =>
  apply(deps, lab, await planHealing(deps, lab), options);

/** Takes the end from all timed faults. @throws as {@link healLinks} */
export const keepLinks = (deps: LinkDeps, lab: string, options?: LinkOptions): Promise<LinksChanged> =>
  apply(deps, lab, { title: 'Keep the timed faults: their end would lose data', editAt: () => withoutEnds }, options);

/** What one of these would do. Changes nothing. @throws LabError as they would */
export async function previewLinks(deps: LinkDeps, input: CallInput<'links.preview'>): Promise<LinksPreview> {
  const { engine, images } = deps;
  const { title, editAt } = await ('links' in input
    ? planLinks(deps, input)
    : 'partition' in input
      ? planSplit(deps, input)
      : planHealing(deps, input.lab));
  const [image, edit] = [await images.tag(netImage), editAt(Date.now())];
  const lines = await engine.links.lines(input.lab, edit, image);
  const needsImage = engine.traits.hasSidecars === true && edit([]).length > 0;
  return { title, lines, buildsImage: needsImage && !(await engine.images.has(image)) };
}

interface Change {
  readonly title: string;
  /** @param start from when the time of the new faults counts */
  readonly editAt: (start: Millis) => LinkEdit;
}

async function planLinks(deps: LinkDeps, { lab, links, seconds }: CallInput<'links.set'>): Promise<Change> {
  return timed(linksTitle(links), withLinks, wantedLinks(lab, await deps.labs.find(lab), links), seconds);
}

async function planSplit(deps: LinkDeps, input: CallInput<'links.partition'>): Promise<Change> {
  const { lab, partition, network, seconds } = input;
  const found = await deps.labs.find(lab);
  const nodes = found.nodes.map(({ node, labels }) => {
    const auxiliary = auxiliaryRole(labels);
    return auxiliary === null ? { name: node } : { name: node, auxiliary };
  });
  const hasOnlyNames = wordsOf(partition).every((word) => nodes.some(({ name }) => name === word));
  const view = hasOnlyNames
    ? { name: lab, nodes, databases: [] }
    : await deps.labs.inspect(lab, { timeout: rolesTimeout });
  const { title, links } = planPartition(view, partition);
  const inNetwork = (link: LinkInput) => (network === undefined ? link : { ...link, network });
  const cuts = wantedLinks(lab, found, links.map(inNetwork), { skipsUnlinked: true });
  if (cuts.length === 0) throw new LabError('input/invalid', 'These nodes have no link to cut.', { field: 'network' });
  return timed(network === undefined ? title : `${title} (in ${network})`, withPartition, cuts, seconds);
}

async function planHealing(deps: LinkDeps, lab: string): Promise<Change> {
  await deps.labs.find(lab);
  return { title: 'Heal all links', editAt: () => () => [] };
}

function timed(title: string, add: typeof withLinks, links: readonly LabLink[], seconds: number | undefined): Change {
  if (seconds === undefined) return { title, editAt: () => (now) => add(now, links) };
  const ending = (start: Millis) => links.map((link) => ({ ...link, until: start + Math.round(seconds * 1000) }));
  return { title: `${title}, for ${seconds} s`, editAt: (start) => (now) => add(now, ending(start)) };
}

/** Replaces the faults of links by those that `edit` makes of them. @throws LabError 'engine/*' | 'image/*' */
export const editLinks = (deps: LinkDeps, lab: string, edit: LinkEdit, options?: LinkOptions): Promise<LinksChanged> =>
  apply(deps, lab, { title: 'Change the links', editAt: () => edit }, options);

async function apply(
  { engine, images }: LinkDeps,
  lab: string,
  { title, editAt }: Change,
  { signal = new AbortController().signal, onCommand = () => undefined, check, onTitle }: LinkOptions = {},
): Promise<LinksChanged> {
  await check?.(editAt(Date.now()));
  onTitle?.(title);
  let startedAt = Date.now();
  // The time that the image or another change has taken does not count.
  const edit: LinkEdit = (now) => editAt((startedAt = Date.now()))(now);
  const image = () => images.ensure(netImage, () => undefined, signal, engine);
  const links = await engine.links.change(lab, edit, { signal, onCommand, image });
  return { title, links, startedAt, endedAt: Date.now() };
}
