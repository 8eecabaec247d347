import type { Warning } from '../model/warning.ts';
import type { WarningCode } from '../model/warning-codes.ts';
import type { Verdict, VerdictInput } from './verdict-types.ts';

/**
 * An *interruption* is something that happens to the computer or the engine, and so is no fault of the cluster. These
 * are the codes of its warnings, each with the headline that it puts in place of the cluster's.
 */
const headlineByCode: Readonly<Record<WarningCode, Pick<Verdict, 'text' | 'mark'>>> = {
  'computer/waking': { text: 'Checking…', mark: 'run' },
  'engine/away': { text: 'Unknown', mark: 'stopped' },
  'engine/restarted': { text: 'Stopped', mark: 'stopped' },
  'lab/starting': { text: 'Starting…', mark: 'run' },
};

/** Whether a warning is the notice about silent nodes. Their headline is calculated, so it has none of its own. */
export const isSilenceNotice = ({ code }: Pick<Warning, 'code'>): boolean => code === 'computer/overloaded';

type WarnedLab = Pick<VerdictInput, 'warnings'>;

/** Returns the warning about the interruption that keeps the cluster's state from being known now, or null. */
export const findInterruption = ({ warnings = [] }: WarnedLab): Warning | null =>
  warnings.find((one) => one.code in headlineByCode || (isSilenceNotice(one) && !one.informational)) ?? null;

/** Whether a warning is about an interruption, or about a sleep from which the lab has already recovered. */
export const isAboutInterruption = ({ code }: Warning): boolean =>
  code in headlineByCode || isSilenceNotice({ code }) || code === 'computer/slept';

/** Splits the message about an interruption into its first sentence, without a full stop, and the other sentences. */
export function splitInterruptionMessage({ message }: Warning): { readonly title: string; readonly body: string } {
  const [title = '', body = ''] = message.split(/\.(?: (.*)|$)/s);
  return { title, body };
}

/** Returns the headline of a lab during an interruption, or null if there is none. It has no warning colour. */
export function findInterruptionHeadline(lab: WarnedLab): Pick<Verdict, 'text' | 'detail' | 'mark'> | null {
  const warning = findInterruption(lab);
  const headline = warning === null ? undefined : headlineByCode[warning.code];
  return warning === null || headline === undefined
    ? null
    : { ...headline, detail: splitInterruptionMessage(warning).title };
}
