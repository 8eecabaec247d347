import { linkLimits, type LinkInput, type LinkState } from '../../../shared/model/link.ts';
import { linkWords } from '../words/links.ts';

const words = linkWords.links;

/** Where and how long a fault acts. */
export interface Scope {
  /** `NetworkView.role`. Empty for all. */
  network: string;
  /** Null until it is healed. */
  seconds: number | null;
}

/** What the user has entered for the link between two nodes. Empty fields are null. */
export interface LinkForm extends Scope {
  isCut: boolean;
  delayMs: number | null;
  jitterMs: number | null;
  loss: number | null;
  rateKbit: number | null;
  port: number | null;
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
    delayMs: fault === undefined || isCut ? 100 : fault.delayMs || null,
    jitterMs: fault?.jitterMs ?? null,
    loss: isCut ? null : fault?.loss || null,
    rateKbit: fault?.rateKbit ?? null,
    port: fault?.port ?? null,
    sender: fault === undefined || fault.isBothWays ? '' : fault.from,
    network,
    seconds: null,
  };
}

function outOfRange(value: number | null, title: string, [least, most]: readonly [number, number], isWhole = true) {
  const isFine = value === null || (value >= least && value <= most && (!isWhole || Number.isInteger(value)));
  return isFine ? null : words.range(title, least, most, isWhole);
}

/** What is wrong with the time. Null if nothing is. */
export const scopeProblem = ({ seconds }: Scope): string | null =>
  outOfRange(seconds, words.scope.seconds, [1, linkLimits.seconds]);

/** The first thing that is wrong with a form. Null if it can be sent. */
export function formProblem(form: LinkForm): string | null {
  const { delayMs, jitterMs, loss, rateKbit, port } = form;
  const titles = words.form;
  const ofEffect =
    outOfRange(delayMs, titles.delayMs, [0, linkLimits.delayMs]) ??
    outOfRange(jitterMs, titles.jitterMs, [0, linkLimits.delayMs]) ??
    outOfRange(loss, titles.loss, [0, 100], false) ??
    outOfRange(rateKbit, titles.rateKbit, [1, linkLimits.rateKbit]) ??
    ((jitterMs ?? 0) > (delayMs ?? 0) ? titles.jitter : null) ??
    (delayMs || loss || rateKbit ? null : titles.nothing);
  return (form.isCut ? null : ofEffect) ?? outOfRange(port, titles.port, [1, linkLimits.port]) ?? scopeProblem(form);
}

/** What a form without problems asks for. */
export function askedOf(form: LinkForm, one: string, other: string): AskedLink {
  const { isCut, delayMs, jitterMs, loss, rateKbit, port, sender, network, seconds } = form;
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
