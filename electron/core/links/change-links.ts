import { LabError } from '../../../shared/errors.ts';
import { applyLinkFaults, makeFaultsPermanent, applyPartition } from '../../../shared/links/change.ts';
import { planPartition, listNodeReferences } from '../../../shared/links/partition.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { LabLink, LinkInput, LinksChanged, LinksPreview } from '../../../shared/model/link.ts';
import type { CallInput } from '../../../shared/rpc/rpc.ts';
import type { Engine } from '../../engines/engine.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { getAuxiliaryRole } from '../../engines/labels.ts';
import type { LinkEdit, LinkChangeOptions } from '../../engines/links.ts';
import { sidecarImageName, type Images } from '../../engines/images/images.ts';
import { formatLinkChangeTitle } from '../../../shared/links/titles.ts';
import { listNamedClients } from '../../engines/clients.ts';
import { resolveRequestedLinks } from './requested-links.ts';

/** The services needed to change link faults (delay, loss or cuts between nodes). */
export interface LinkDeps {
  /** The engine of the lab. */
  readonly engine: Engine;
  readonly labs: {
    requireResources(lab: string): Promise<FoundResources>;
    inspect(lab: string, options: { readonly timeoutMs: number }): Promise<LabView>;
  };
  readonly images: Pick<Images, 'ensure' | 'tag'>;
}

/** The hooks that a caller can attach to a change of link faults. */
export interface LinkChangeHooks extends Partial<Pick<LinkChangeOptions, 'signal' | 'onCommand'>> {
  /**
   * Called before the change begins, with its edit: the function from the lab's current link faults to its new ones. It
   * can refuse the change by throwing.
   */
  readonly beforeChange?: (edit: LinkEdit) => Promise<void>;
  /** Called with the change's title once the input is accepted, before the first command. */
  readonly onTitle?: (title: string) => void;
}

/** How long to wait for the servers to report their roles, when a partition names a role such as `leader`. */
const rolesTimeoutMs = 10_000;

/**
 * Sets or clears faults on the given links, all at once.
 * @throws LabError 'input/unknown' | 'input/invalid' | 'engine/*' | 'image/*'
 */
export const setLinks = async (
  deps: LinkDeps,
  input: CallInput<'links.set'>,
  hooks?: LinkChangeHooks,
): Promise<LinksChanged> => applyChange(deps, input.lab, await planLinks(deps, input), hooks);

/** Partitions a lab's network, replacing its earlier cuts. @throws as {@link setLinks} */
export const partitionLab = async (
  deps: LinkDeps,
  input: CallInput<'links.partition'>,
  hooks?: LinkChangeHooks,
): Promise<LinksChanged> => applyChange(deps, input.lab, await planLabPartition(deps, input), hooks);

/**
 * Removes all link faults. Nodes that are stopped or disconnected stay that way.
 * @throws LabError 'input/unknown' | 'engine/*'
 */
export const healLinks = async (deps: LinkDeps, lab: string, hooks?: LinkChangeHooks): Promise<LinksChanged> =>
  applyChange(deps, lab, await planHealing(deps, lab), hooks);

/** Makes all timed link faults permanent by removing their expiry. @throws as {@link healLinks} */
export const makeLinkFaultsPermanent = (deps: LinkDeps, lab: string, hooks?: LinkChangeHooks): Promise<LinksChanged> =>
  applyChange(
    deps,
    lab,
    { title: 'Keep the timed faults: their end would lose data', createEdit: () => makeFaultsPermanent },
    hooks,
  );

/**
 * Returns the title and commands of a set, partition or heal request without changing anything.
 * @throws LabError as the change itself would
 */
export async function previewLinks(deps: LinkDeps, input: CallInput<'links.preview'>): Promise<LinksPreview> {
  const { engine, images } = deps;
  const { title, createEdit } = await planAnyChange(deps, input);
  const image = await images.tag(sidecarImageName);
  const edit = createEdit(Date.now());
  const commandLines = await engine.links.previewCommands(input.lab, edit, image);
  // The sidecar's image is only needed to add faults. An edit does that if it produces faults from an empty list.
  const addsFaults = () => edit([]).length > 0;
  const needsImage = engine.traits.hasSidecars === true && addsFaults();
  return { title, lines: commandLines, buildsImage: needsImage && !(await engine.images.exists(image)) };
}

function planAnyChange(deps: LinkDeps, input: CallInput<'links.preview'>): Promise<PlannedLinkChange> {
  if ('links' in input) return planLinks(deps, input);
  if ('partition' in input) return planLabPartition(deps, input);
  return planHealing(deps, input.lab);
}

/** A change of link faults that has been validated, and that the engine can apply or preview. */
interface PlannedLinkChange {
  readonly title: string;
  /**
   * Returns the edit: a function from the lab's current link faults to its new faults.
   * @param startedAt the time from which the duration of new timed faults counts
   */
  readonly createEdit: (startedAt: Millis) => LinkEdit;
}

async function planLinks(deps: LinkDeps, { lab, links, seconds }: CallInput<'links.set'>): Promise<PlannedLinkChange> {
  return buildChange(
    formatLinkChangeTitle(links),
    applyLinkFaults,
    resolveRequestedLinks(lab, await deps.labs.requireResources(lab), links),
    seconds,
  );
}

/** Plans a partition: resolves its nodes and roles, and finds the links to cut. @throws LabError 'input/*' */
async function planLabPartition(deps: LinkDeps, input: CallInput<'links.partition'>): Promise<PlannedLinkChange> {
  const { lab, partition, network, seconds } = input;
  const resources = await deps.labs.requireResources(lab);
  const nodes = resources.nodes.map(({ node, labels }) => {
    const auxiliary = getAuxiliaryRole(labels);
    return auxiliary === null ? { name: node } : { name: node, auxiliary };
  });
  // Only a zone or a role, such as `leader`, requires the lab to be inspected.
  const clients = listNamedClients(resources);
  const namesOnlyNodes = listNodeReferences(partition).every((word) =>
    [...nodes, ...clients].some(({ name }) => name === word),
  );
  const view = namesOnlyNodes
    ? { name: lab, nodes, databases: [] }
    : await deps.labs.inspect(lab, { timeoutMs: rolesTimeoutMs });
  const { title, links, clientLinks = [] } = planPartition({ ...view, clients }, partition);
  const limitToNetwork = (link: LinkInput) => (network === undefined ? link : { ...link, network });
  // A pair of nodes without a link between them is skipped, instead of causing an error.
  const cuts = resolveRequestedLinks(lab, resources, [...links, ...clientLinks].map(limitToNetwork), {
    skipsUnlinked: true,
  });
  if (cuts.length === 0) throw new LabError('input/invalid', 'These nodes have no link to cut.', { field: 'network' });
  return buildChange(network === undefined ? title : `${title} (in ${network})`, applyPartition, cuts, seconds);
}

async function planHealing(deps: LinkDeps, lab: string): Promise<PlannedLinkChange> {
  await deps.labs.requireResources(lab); // Throws if the lab does not exist.
  const removeAllFaults: LinkEdit = () => [];
  return { title: 'Heal all links', createEdit: () => removeAllFaults };
}

/** Builds a change that merges `links` into the current faults. With `seconds`, those links get an expiry time. */
function buildChange(
  title: string,
  mergeFaults: typeof applyLinkFaults,
  links: readonly LabLink[],
  seconds: number | undefined,
): PlannedLinkChange {
  if (seconds === undefined) return { title, createEdit: () => (currentFaults) => mergeFaults(currentFaults, links) };
  const withExpiry = (startedAt: Millis) =>
    links.map((link) => ({ ...link, until: startedAt + Math.round(seconds * 1000) }));
  return {
    title: `${title}, for ${seconds} s`,
    createEdit: (startedAt) => (currentFaults) => mergeFaults(currentFaults, withExpiry(startedAt)),
  };
}

/**
 * Replaces the lab's link faults with the result of applying `edit` to them.
 * @throws LabError 'engine/*' | 'image/*'
 */
export const editLinks = (
  deps: LinkDeps,
  lab: string,
  edit: LinkEdit,
  hooks?: LinkChangeHooks,
): Promise<LinksChanged> => applyChange(deps, lab, { title: 'Change the links', createEdit: () => edit }, hooks);

/**
 * Lets the `beforeChange` hook refuse the change, then has the engine apply it. Returns the faults that the lab has
 * afterwards.
 */
async function applyChange(
  { engine, images }: LinkDeps,
  lab: string,
  { title, createEdit }: PlannedLinkChange,
  { signal = new AbortController().signal, onCommand = () => undefined, beforeChange, onTitle }: LinkChangeHooks = {},
): Promise<LinksChanged> {
  await beforeChange?.(createEdit(Date.now()));
  onTitle?.(title);
  let startedAt = Date.now();
  // Start the clock only when the edit is applied, so that building the image or waiting for another change does not
  // shorten a timed fault.
  const edit: LinkEdit = (currentFaults) => {
    startedAt = Date.now();
    return createEdit(startedAt)(currentFaults);
  };
  const discardBuildOutput = () => undefined;
  const ensureSidecarImage = () => images.ensure(sidecarImageName, discardBuildOutput, signal, engine);
  const links = await engine.links.change(lab, edit, { signal, onCommand, ensureImage: ensureSidecarImage });
  return { title, links, startedAt, endedAt: Date.now() };
}
