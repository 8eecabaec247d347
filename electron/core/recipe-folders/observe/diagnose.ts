import type { LogLine } from '../../../../shared/model/logs.ts';
import { memberActions } from '../../../../shared/model/member-actions.ts';
import type { Quote } from '../../../../shared/model/quote.ts';
import { causeIndex } from '../../../../shared/text/cause-line.ts';
import { matches } from '../../../../shared/text/matches.ts';
import { actionRemedy, advise, type Advice } from '../../../../shared/verdict/remedy.ts';
import { quoteOf, unknownCause } from '../../recipes/causes.ts';
import { foreignText } from '../foreign-text.ts';
import { startServicesId, type FileCause, type RecipeFile } from '../format/recipe-file.ts';
import type { Look } from '../../recipes/service-looks.ts';

/** Milliseconds for which a line of a log can explain a problem. */
const recent = 120_000;

/** Milliseconds before the end of a service in which it has logged why. */
const lastWords = 3000;

/** Milliseconds within which lines belong together, e.g. an error and the panic that repeats only a part of it. */
const oneReport = 200;

/** A problem of one node. */
export interface Symptom {
  readonly node: string;
  /** The service that it is about. Its lines from before its last start explain nothing, unless it keeps crashing. */
  readonly service: string | null;
  /** What a client or the status script has got. */
  readonly error?: Quote | null;
  readonly look: Look | null;
  /** When the node was last seen without a problem, if it was. */
  readonly fineAt: number | null;
}

/** Explains the problems of a lab by its recipe's table of causes. */
export class Diagnosis {
  constructor(
    private readonly lab: string,
    private readonly file: RecipeFile,
  ) {}

  /**
   * The advice of the cause that the error matches, or else the newest report in a log that matches one. Null if none
   * does.
   */
  known(symptom: Symptom): Advice | null {
    const { node, error = null } = symptom;
    const ofError = error === null ? null : this.#firstCause([error], node);
    if (ofError !== null) return ofError;
    const lines = recentLines(symptom).toReversed();
    const newest = lines.find((line) => this.causeOf(quoteOf(line).text) !== undefined);
    if (newest === undefined) return null;
    const report = lines.filter(({ file, at }) => file === newest.file && newest.at - at <= oneReport);
    return this.#firstCause(report.map(quoteOf), node);
  }

  /** The same for the `outage` or `warning` of a status line, which needs no quote. */
  ofSentence(sentence: string, node: string): Advice | null {
    const cause = this.causeOf(sentence);
    return cause === undefined ? null : this.#adviceOf(cause, node);
  }

  causeOf(text: string): FileCause | undefined {
    return this.file.causes.find((cause) => explains(cause, text));
  }

  /** {@link known}, or else that the cause is not known, with the best line. */
  advice(symptom: Symptom): Advice {
    const quote = symptom.error ?? bestLine(symptom);
    return this.known(symptom) ?? { ...unknownCause(), ...(quote === null ? {} : { quote }) };
  }

  /** The button for an id in `repair`. Null if the recipe has no such repair. */
  repair(id: string | null | undefined, node: string): Advice | null {
    const { lab, file } = this;
    if (id === memberActions.remove.id && file.join.length > 0)
      return advise(lab, `Replace ${node}`, { do: 'replace-member', node });
    if (id === startServicesId) return advise(lab, 'Start the services', actionRemedy(id, node));
    const action = file.actions.find((one) => one.id === id);
    if (action === undefined) return null;
    return advise(lab, action.title, actionRemedy(action.id, action.on === 'node' ? node : undefined));
  }

  #firstCause(quotes: readonly Quote[], node: string): Advice | null {
    for (const cause of this.file.causes) {
      const quote = quotes.find(({ text }) => explains(cause, text));
      if (quote !== undefined) return { ...this.#adviceOf(cause, node), quote: readable(quote) };
    }
    return null;
  }

  #adviceOf({ sentence, repair, command }: FileCause, node: string): Advice {
    const button =
      command === null ? this.repair(repair, node) : advise(this.lab, 'Run', { do: 'type', node, command });
    const said = foreignText(sentence).replace(/\.?$/, '.');
    return { ...button, fix: button === null ? said : `${said} ${button.fix}` };
  }
}

const explains = ({ pattern }: FileCause, text: string) => pattern.some((one) => matches(text, one));

function recentLines({ look, service, fineAt }: Symptom): readonly LogLine[] {
  if (look === null) return [];
  const state = look.services.get(service ?? '');
  const startedAt =
    state === undefined || state.pid === null || state.isCrashing ? 0 : look.at - (state.seconds + 1) * 1000;
  // A problem is logged a moment before a status shows it.
  const since = Math.max(look.at - recent, startedAt, (fineAt ?? 0) - 5000);
  return look.lines.filter(({ at }) => at >= since);
}

/** The line that says why a service has ended, or else the last error in any log. Null if the lines only inform. */
export function bestLine(symptom: Symptom): Quote | null {
  const { look, service } = symptom;
  const state = look?.services.get(service ?? '');
  const hasEnded = state !== undefined && (state.pid === null || state.isCrashing);
  const all = look?.lines.filter(({ file }) => file === service) ?? [];
  const own = all.filter(({ at }) => (all.at(-1)?.at ?? 0) - at <= lastWords);
  const last = hasEnded ? own[causeIndex(own.map(({ text }) => text))] : undefined;
  const line =
    (hasEnded ? own : recentLines(symptom)).findLast(({ level }) => level === 'error') ??
    (last === undefined || /\b(?:info|notice)\b/i.test(last.text) ? undefined : last);
  return line === undefined ? null : readable(quoteOf(line));
}

/** Of a line of JSON, only the message and the error, since the rest can be a whole stack. */
function readable(quote: Quote): Quote {
  const parts = [...quote.text.matchAll(/"(?:msg|message|error)": ?"((?:[^"\\]|\\.)*)"/g)].map(([, text]) => text);
  return quote.text.startsWith('{') && parts.length > 0 ? { ...quote, text: parts.join(': ') } : quote;
}
