import type { LabView } from '../../../../../shared/model/lab.ts';
import { listed } from '../../../../../shared/text/sentences.ts';
import { verdictOf } from '../../../../../shared/verdict/verdict.ts';
import { checkOf, type Trying } from '../case.ts';
import type { Check } from '../report.ts';
import { shownLines, type Staged } from './judge-state.ts';
import { isSaid, warningLines } from '../../scripted/judge-warnings.ts';

/** Judges what `quorate inspect` shows: unlike the test, it has not seen the trouble begin. */
export async function judgeFirstLook({ witness }: Trying, { trouble, cast, client }: Staged): Promise<Check> {
  const { lab } = client;
  const about = trouble.says?.about === undefined ? [] : cast.nodes(trouble.says.about);
  const before = lab.view;
  const first = await lab.client.call('lab.inspect', { lab: lab.name, usage: false, afresh: true }, lab.signal);
  witness({ is: 'first look', view: first });
  // The lab may have changed during the look.
  const wrong = missedBy(first, before, about) && missedBy(first, lab.view, about);
  const { text, detail } = verdictOf(first, first.at);
  const details = [...shownLines(client), `A first look says "${text}". ${detail}`, ...warningLines(first)];
  return checkOf('law 4: take a first look', 'it shows the trouble too', wrong, details);
}

/** What a first look lacks of a view that was watched all along; null if nothing. @param about the nodes in trouble */
export function missedBy(first: LabView, watched: LabView, about: readonly string[]): string | null {
  const [seen, known] = [verdictOf(first, first.at), verdictOf(watched, watched.at)];
  const hidesOutage = known.mark === 'danger' && seen.mark !== 'danger';
  if (seen.margin > known.margin || hidesOutage || (seen.mark === 'run' && known.mark !== 'run'))
    return `it says "${seen.text}"`;
  if (seen.healthy && !known.healthy) return 'it calls the lab healthy';
  const unnamed = about.filter((node) => isSaid(watched, {}, [node]) && !isSaid(first, {}, [node]));
  return unnamed.length === 0 ? null : `no warning names ${listed(unnamed)}`;
}
