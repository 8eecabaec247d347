import { hasVotes } from '../../shared/model/database.ts';
import type { LabView } from '../../shared/model/lab.ts';
import type { Remedy } from '../../shared/verdict/remedy.ts';
import { secondPrimaryBy, type SecondPrimary } from '../../shared/verdict/second-primary.ts';
import { firstView } from './first-view.ts';
import type { Question } from './questions.svelte.ts';
import { remedyTitle } from './remedy-title.ts';
import type { Shell } from './shell.svelte.ts';
import { words } from './words.ts';

type OnNodes = Extract<Remedy, { nodes: unknown }>;

/**
 * What follows the check before nodes are brought back. `go`: `asked` says whether the user had to agree. `instead`:
 * they chose the safe way.
 */
export type Decision =
  | { readonly to: 'go'; readonly asked: boolean }
  | { readonly to: 'cancel' }
  | { readonly to: 'instead'; readonly remedy: Remedy };

/**
 * Asks before nodes are started, resumed, reconnected or restarted, if that would make a second primary. Every such
 * button goes through this.
 * @param does the title of the risky button, if it is not that of the remedy
 */
export async function checkComeback(shell: Shell, lab: string, remedy: OnNodes, does?: string): Promise<Decision> {
  const recipe = shell.stores.recipe(shell.stores.lab(lab)?.recipe ?? '');
  if (remedy.do === 'kill' || recipe?.databases.every(hasVotes) === true) return { to: 'go', asked: false };
  const view = await presentView(shell, lab);
  if (view === undefined) return { to: 'cancel' };
  const actions = shell.stores.recipe(view.request.recipe)?.actions ?? [];
  const second = secondPrimaryBy(view, remedy, actions);
  // Of several primaries that are down, each alone is only a risk if it is the older one.
  const caution = second?.caution ?? remedy.caution;
  if (caution === undefined) return { to: 'go', asked: false };
  const safe = second?.safe ?? null;
  const question = questionOf(does ?? remedyTitle(remedy, actions), caution, safe && remedyTitle(safe, actions));
  const answer = await shell.questions.choose(question);
  if (answer === 'instead' && safe !== null) return { to: 'instead', remedy: safe };
  return answer === 'yes' ? { to: 'go', asked: true } : { to: 'cancel' };
}

function questionOf(title: string, caution: SecondPrimary['caution'], instead: string | null): Question {
  const does = title.replace('…', '');
  return {
    title: `${does}?`,
    lead: caution,
    keep: words.common.cancel,
    go: words.ask.anyway(does),
    risky: { instead },
  };
}

/** The view that the screen of the lab shows, or else a new one. Undefined after an error, which the user is shown. */
async function presentView(shell: Shell, lab: string): Promise<LabView | undefined> {
  const { route } = shell.router;
  const shown = route.page === 'lab' && route.lab === lab ? await firstView(shell.client, lab) : null;
  const isAsking = shown?.databases.some(({ replicas }) => replicas.some(({ asking }) => asking === true));
  if (shown !== null && isAsking !== true) return shown;
  return shell.attempt(shell.client.call('lab.inspect', { lab, usage: false, warnings: false }));
}
