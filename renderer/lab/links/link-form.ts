import { parseAmount } from '../../../shared/amounts/parse-amount.ts';
import { linkOptionRanges, type LinkInput, type LinkState } from '../../../shared/model/link.ts';
import type { NodeGroup } from '../../../shared/model/zones.ts';
import { linkWords } from '../words/links.ts';

const words = linkWords.links;

/** A cut is expressed as the loss of all packets. */
const cutLossPercent = 100;
const suggestedDelayMs = 100;

/** On which network and for how long a link fault acts. */
export interface LinkFaultScope {
  /** The network's `NetworkView.role`, or empty for all networks. */
  network: string;
  /** The duration, or null if the fault lasts until it is healed. */
  seconds: number | null;
}

/** A {@link LinkFaultScope} as typed into a form. */
export interface ScopeForm {
  network: string;
  seconds: string;
}

/** What the user has typed for the link between two nodes. Amounts can have units. */
export interface LinkForm extends ScopeForm {
  isCut: boolean;
  delayMs: string;
  jitterMs: string;
  loss: string;
  rateKbit: string;
  port: string;
  /** The node whose outgoing packets are affected, or empty for both directions. */
  sender: string;
}

/** A request to set a fault on a link, in one direction or identically in both. */
export interface LinkFaultRequest {
  readonly link: LinkInput;
  readonly isBothWays: boolean;
  readonly seconds: number | null;
  /** Set if the ends of `link` are the names of these zones, and not of nodes. */
  readonly zones?: readonly NodeGroup[];
}

/**
 * Creates the form values for a link. They start from the link's existing fault, if any, because a new fault replaces
 * it.
 */
export function createLinkForm(fault?: LinkState & { readonly isBothWays: boolean }, network = ''): LinkForm {
  const isCut = fault?.loss === cutLossPercent;
  const formatUnlessZero = (amount: number | undefined) => String(amount || '');
  return {
    isCut,
    delayMs: fault === undefined || isCut ? String(suggestedDelayMs) : formatUnlessZero(fault.delayMs),
    jitterMs: String(fault?.jitterMs ?? ''),
    loss: isCut ? '' : formatUnlessZero(fault?.loss),
    rateKbit: String(fault?.rateKbit ?? ''),
    port: String(fault?.port ?? ''),
    sender: fault === undefined || fault.isBothWays ? '' : fault.from,
    network,
    seconds: '',
  };
}

const { delay, rate } = linkOptionRanges;
/** For each numeric field, its title and the unit and range that it accepts. */
const numericFields = {
  delayMs: [words.form.delayMs, delay],
  jitterMs: [words.form.jitterMs, delay],
  loss: [words.form.loss, linkOptionRanges.loss],
  // Omits the hint about the unit of a bare number, because the field's title names that unit.
  rateKbit: [words.form.rateKbit, { unit: rate.unit, min: rate.min, max: rate.max }],
  port: [words.form.port, linkOptionRanges.port],
  seconds: [words.scope.seconds, linkOptionRanges.for],
} as const;
type Field = keyof typeof numericFields;

/** Parses the amount in a field, e.g. `100ms`. Returns null if the field is empty or invalid. */
function parseField<F extends Field>(form: Record<F, string>, field: F): number | null {
  const [, limits] = numericFields[field];
  const parsed = parseAmount(form[field], limits);
  return 'value' in parsed ? parsed.value : null;
}

/** Returns a field's validation error, or null if the field is valid or empty. */
function findFieldError<F extends Field>(form: Record<F, string>, field: F): string | null {
  const [title, limits] = numericFields[field];
  const parsed = parseAmount(form[field], limits);
  return 'value' in parsed || form[field].trim() === '' ? null : words.invalidField(title, parsed.reason);
}

/** Returns the validation error of the duration, or null if it is valid. */
export const findScopeError = (form: ScopeForm): string | null => findFieldError(form, 'seconds');

/** Converts the network and duration of a valid form. */
export const parseScopeForm = (form: ScopeForm): LinkFaultScope => ({
  network: form.network,
  seconds: parseField(form, 'seconds'),
});

/** The fields that say what happens to the packets of a link that is not cut. */
const effectFields = ['delayMs', 'jitterMs', 'loss', 'rateKbit'] as const;

/**
 * Returns the form's first validation error, or null if it can be submitted. A cut ignores the effect fields. Otherwise
 * their amounts must be valid, the jitter must not exceed the delay, and there must be a delay, a loss or a rate limit.
 */
export function findLinkFormError(form: LinkForm): string | null {
  const [delayMs, jitterMs, loss, rateKbit] = effectFields.map((field) => parseField(form, field));
  const amountError = effectFields.map((field) => findFieldError(form, field)).find((problem) => problem !== null);
  const jitterError = (jitterMs ?? 0) > (delayMs ?? 0) ? words.form.jitterExceedsDelay : null;
  const hasEffect = Boolean(delayMs || loss || rateKbit);
  const noEffectError = hasEffect ? null : words.form.noEffect;
  const effectError = amountError ?? jitterError ?? noEffectError;
  return (form.isCut ? null : effectError) ?? findFieldError(form, 'port') ?? findScopeError(form);
}

/**
 * Converts a valid form into a request for the link between two nodes. The link starts at the form's sender, or at
 * `nodeA` if both directions are affected.
 */
export function parseLinkForm(form: LinkForm, nodeA: string, nodeB: string): LinkFaultRequest {
  const { isCut, sender } = form;
  const { network, seconds } = parseScopeForm(form);
  const [delayMs, jitterMs, loss, rateKbit = null] = effectFields.map((field) => parseField(form, field));
  const port = parseField(form, 'port');
  const link: LinkInput = {
    from: sender === nodeB ? nodeB : nodeA,
    to: sender === nodeB ? nodeA : nodeB,
    delayMs: isCut ? 0 : (delayMs ?? 0),
    loss: isCut ? cutLossPercent : (loss ?? 0),
    ...(isCut || !jitterMs ? {} : { jitterMs }),
    ...(isCut || rateKbit === null ? {} : { rateKbit }),
    ...(port === null ? {} : { port }),
    ...(network === '' ? {} : { network }),
  };
  const isBothWays = sender === '';
  return { link, isBothWays, seconds };
}

/** Builds the request that removes all faults between two nodes. */
export const buildLinkHealRequest = (from: string, to: string): LinkFaultRequest => ({
  link: { from, to, delayMs: 0, loss: 0 },
  isBothWays: true,
  seconds: null,
});

/** Expands a request into one link for each affected direction between two nodes. */
export function expandLinkDirections({ link, isBothWays, zones = [] }: LinkFaultRequest): readonly LinkInput[] {
  const listNodes = (end: string) => zones.find(({ name }) => name === end)?.nodes ?? [end];
  const links = listNodes(link.from).flatMap((from) => listNodes(link.to).map((to) => ({ ...link, from, to })));
  return isBothWays ? links.flatMap((one) => [one, { ...one, from: one.to, to: one.from }]) : links;
}
