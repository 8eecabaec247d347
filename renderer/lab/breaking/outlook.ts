import { hasVotes } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { needsOf } from '../../../shared/verdict/can-write.ts';
import { losesLeader } from '../../../shared/verdict/link-needs.ts';
import { obstaclesOf } from '../../../shared/verdict/needs.ts';
import { quorumOf } from '../../../shared/verdict/quorum.ts';
import { labWords } from '../words.ts';

const words = labWords.break.outlook;

/** A forecast in a few words. */
export interface Outlook {
  readonly mark: 'ok' | 'warn' | 'danger' | 'todo';
  readonly text: string;
}

/** What clients get if a node stops responding. It comes from the same needs as the headline. */
export function lossOutlook(view: LabView, node: string): Outlook {
  const needs = needsOf(view);
  const now = obstaclesOf(needs, []);
  if (now.some(({ cause }) => cause === 'unknown' || cause === 'electing'))
    return { mark: 'todo', text: words.unknown };
  if (now.length > 0) return { mark: 'danger', text: words.already };
  const then = obstaclesOf(needs, [node]);
  if (then.length === 0) {
    const led = view.databases.filter((one) =>
      one.withoutQuorum === undefined ? losesLeader(quorumOf(one), [node]) : quorumOf(one).leader === node,
    );
    const manager = led.find((one) => !hasVotes(one))?.promotedBy;
    return { mark: 'ok', text: manager !== undefined ? words.fails : led.length > 0 ? words.elects : words.goOn };
  }
  if (then.every(({ maybe }) => maybe === true)) return { mark: 'warn', text: words.mayStop };
  if (then.every(({ cause }) => cause === 'by-hand')) return { mark: 'danger', text: words.byHand };
  if (then.some(({ cause }) => cause === 'bad-successor')) return { mark: 'danger', text: words.badSuccessor };
  return { mark: 'danger', text: then.every(({ cause }) => cause === 'part') ? words.noEffect : words.stop };
}

/** The same if the node goes on running, but reaches no other member. */
export function isolationOutlook(view: LabView, node: string): Outlook {
  const loss = lossOutlook(view, node);
  if (obstaclesOf(needsOf(view), []).length > 0) return loss;
  if (view.databases.some((one) => !hasVotes(one) && quorumOf(one).leader === node))
    return { mark: loss.mark === 'ok' ? 'warn' : 'danger', text: words.atRisk };
  if (loss.mark === 'ok') return { mark: 'warn', text: words.notOn(node) };
  return { mark: loss.mark, text: words.others };
}
