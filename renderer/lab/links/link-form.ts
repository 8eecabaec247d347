import { readAmount } from '../../../shared/amounts/read-amount.ts';
import { linkAmounts, type LinkInput, type LinkState } from '../../../shared/model/link.ts';
import { linkWords } from '../words/links.ts';

const words = linkWords.links;

/** Where and how long a fault acts. */
export interface Scope {
  /** `NetworkView.role`. Empty for all. */
  network: string;
  /** Null until it is healed. */
  seconds: number | null;
}

/** A {@link Scope} as it is typed. */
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
  /** The node whose packets are affected. Empty for both. */
  sender: string;
}

/** A fault that is to be set: the same in one or both directions. */
export interface AskedLink {
  readonly link: LinkInput;
  readonly isBothWays: boolean;
  readonly seconds: number | null;
}

/** The form for a link. It begins with the fault that the link has, since a new one replaces it. */
export function formOf(fault?: LinkState & { readonly isBothWays: boolean }, network = ''): LinkForm {
  const isCut = fault?.loss === 100;
  return {
    isCut,
    delayMs: String(fault === undefined || isCut ? 100 : fault.delayMs || ''),
    jitterMs: String(fault?.jitterMs ?? ''),
    loss: String(isCut ? '' : fault?.loss || ''),
    rateKbit: String(fault?.rateKbit ?? ''),
    port: String(fault?.port ?? ''),
    sender: fault === undefined || fault.isBothWays ? '' : fault.from,
    network,
    seconds: '',
  };
}

const { delay, rate } = linkAmounts;
const fields = {
  delayMs: [words.form.delayMs, delay],
  jitterMs: [words.form.jitterMs, delay],
  loss: [words.form.loss, linkAmounts.loss],
  // The title of the field names the unit of a number alone.
  rateKbit: [words.form.rateKbit, { unit: rate.unit, min: rate.min, max: rate.max }],
  port: [words.form.port, linkAmounts.port],
  seconds: [words.scope.seconds, linkAmounts.for],
} as const;
type Field = keyof typeof fields;

/** Null if the field is empty or wrong. */
function valueIn<F extends Field>(form: Record<F, string>, field: F): number | null {
  const read = readAmount(form[field], fields[field][1]);
  return 'value' in read ? read.value : null;
}

function problemIn<F extends Field>(form: Record<F, string>, field: F): string | null {
  const [title, wanted] = fields[field];
  const read = readAmount(form[field], wanted);
  return 'value' in read || form[field].trim() === '' ? null : words.wrong(title, read.why);
}

/** What is wrong with the time. Null if nothing is. */
export const scopeProblem = (form: ScopeForm): string | null => problemIn(form, 'seconds');

/** What a form without problems says about where and how long. */
export const scopeOf = (form: ScopeForm): Scope => ({ network: form.network, seconds: valueIn(form, 'seconds') });

const effects = ['delayMs', 'jitterMs', 'loss', 'rateKbit'] as const;

/** The first thing that is wrong with a form. Null if it can be sent. */
export function formProblem(form: LinkForm): string | null {
  const [delayMs, jitterMs, loss, rateKbit] = effects.map((field) => valueIn(form, field));
  const ofEffect =
    effects.map((field) => problemIn(form, field)).find((problem) => problem !== null) ??
    ((jitterMs ?? 0) > (delayMs ?? 0) ? words.form.jitter : null) ??
    (delayMs || loss || rateKbit ? null : words.form.nothing);
  return (form.isCut ? null : ofEffect) ?? problemIn(form, 'port') ?? scopeProblem(form);
}

/** What a form without problems asks for. */
export function askedOf(form: LinkForm, one: string, other: string): AskedLink {
  const { isCut, sender } = form;
  const { network, seconds } = scopeOf(form);
  const [delayMs, jitterMs, loss, rateKbit = null] = effects.map((field) => valueIn(form, field));
  const port = valueIn(form, 'port');
  const link: LinkInput = {
    from: sender === other ? other : one,
    to: sender === other ? one : other,
    delayMs: isCut ? 0 : (delayMs ?? 0),
    loss: isCut ? 100 : (loss ?? 0),
    ...(isCut || !jitterMs ? {} : { jitterMs }),
    ...(isCut || rateKbit === null ? {} : { rateKbit }),
    ...(port === null ? {} : { port }),
    ...(network === '' ? {} : { network }),
  };
  return { link, isBothWays: sender === '', seconds };
}

/** The repair of all faults between two nodes. */
export const repairOf = (from: string, to: string): AskedLink => ({
  link: { from, to, delayMs: 0, loss: 0 },
  isBothWays: true,
  seconds: null,
});

/** One link for each direction. */
export const directionsOf = ({ link, isBothWays }: AskedLink): readonly LinkInput[] =>
  isBothWays ? [link, { ...link, from: link.to, to: link.from }] : [link];
