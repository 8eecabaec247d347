import { LabError } from '../../../shared/errors.ts';
import type { LabSummary, LabView } from '../../../shared/model/lab.ts';
import type { RunView } from '../../../shared/model/run.ts';
import type { Handlers } from '../../lib/rpc/door.ts';
import type { Challenges } from './challenges.ts';
import { concealedSummary, concealedView } from './concealed-lab.ts';
import { isNumbered } from '../../../shared/model/role-words.ts';
import { resolveNode } from '../../../shared/verdict/roles.ts';

/**
 * The handlers for the app and the command line. They give away no trouble of a challenge, and keep its record in step
 * with its lab.
 */
export function concealing(open: Handlers, challenges: Challenges): Handlers {
  return {
    ...open,
    calls: { ...open.calls, ...concealingCalls(open.calls, challenges) },
    topics: { ...open.topics, ...concealingTopics(open.topics, challenges) },
  };
}

const reportIn = (challenges: Challenges, lab: string): string => challenges.of(lab)?.report ?? '';

const shown = (challenges: Challenges, view: LabView): LabView =>
  challenges.conceals(view.name) ? concealedView(view, reportIn(challenges, view.name)) : view;

function concealingCalls(calls: Handlers['calls'], challenges: Challenges): Partial<Handlers['calls']> {
  type Call<I, O> = (input: I, signal: AbortSignal) => Promise<O>;
  /** For what would print the verdict, or take the data of the challenge for its own rows. */
  const refused =
    <I extends { readonly lab?: string | undefined }, O>(call: Call<I, O>): Call<I, O> =>
    async (input, signal) => {
      const { lab } = input;
      if (lab === undefined || !challenges.conceals(lab)) return call(input, signal);
      throw new LabError('input/invalid', `That would give away the challenge in ${lab}.`, {
        field: 'lab',
        fix: `Solve it first, or give up in its pane or with \`quorate challenge give-up ${lab}\`.`,
      });
    };
  /** For what deletes a node with the history of its shell. */
  const afterTyped =
    <I extends { readonly lab: string }, O>(call: Call<I, O>): Call<I, O> =>
    async (input, signal) => {
      await challenges.keepTyped(input.lab);
      return call(input, signal);
    };
  return {
    'lab.inspect': async (input, signal) => shown(challenges, await calls['lab.inspect'](input, signal)),
    'lab.past': async (input, signal) => {
      const past = await calls['lab.past'](input, signal);
      return { ...past, view: past.view && shown(challenges, past.view) };
    },
    'lab.possibleActions': async (input, signal) => {
      if (!challenges.conceals(input.lab)) return calls['lab.possibleActions'](input, signal);
      const { card } = await calls['lab.recipe']({ lab: input.lab }, signal);
      return card?.actions.filter(({ on }) => (on === 'node') === (input.node !== undefined)).map(({ id }) => id) ?? [];
    },
    'node.resolve': async (input, signal) => {
      if (!challenges.conceals(input.lab) || input.words.every(isNumbered)) return calls['node.resolve'](input, signal);
      const view = shown(
        challenges,
        await calls['lab.inspect']({ lab: input.lab, usage: false, warnings: false }, signal),
      );
      return input.words.map((word) => (isNumbered(word) ? { node: word, says: null } : resolveNode(view, word)));
    },
    'lab.drill': refused(calls['lab.drill']),
    'lab.prove': refused(calls['lab.prove']),
    'proof.preview': refused(calls['proof.preview']),
    'lab.experiment': refused(calls['lab.experiment']),
    'experiment.preview': refused(calls['experiment.preview']),
    'writing.start': refused(calls['writing.start']),
    'walkthrough.start': refused(calls['walkthrough.start']),
    'walkthrough.record': refused(calls['walkthrough.record']),
    'member.remove': afterTyped(calls['member.remove']),
    'member.replace': afterTyped(calls['member.replace']),
    'snapshot.restore': afterTyped(calls['snapshot.restore']),
    'lab.destroy': afterTyped(async (input, signal) => {
      const started = await calls['lab.destroy'](input, signal);
      await challenges.leaveOrReport(input.lab);
      return started;
    }),
    'lab.deploy': async (input, signal) => {
      const started = await calls['lab.deploy'](input, signal);
      // That of an earlier lab with this name, which was removed without Quorate.
      await challenges.leaveOrReport(started.lab);
      return started;
    },
  };
}

function concealingTopics(topics: Handlers['topics'], challenges: Challenges): Partial<Handlers['topics']> {
  /** Subscribes again whenever the lab is hidden or shown. */
  const switched = (lab: string, subscribe: (isConcealed: boolean) => () => void) => {
    let isConcealed = challenges.conceals(lab);
    let stop = subscribe(isConcealed);
    const unwatch = challenges.onChange(() => {
      if (challenges.conceals(lab) === isConcealed) return;
      isConcealed = !isConcealed;
      stop();
      stop = subscribe(isConcealed);
    });
    return () => {
      unwatch();
      stop();
    };
  };
  const only = (send: () => void) => {
    send();
    return () => undefined;
  };
  const listed = (lab: LabSummary) =>
    challenges.conceals(lab.name) ? concealedSummary(lab, reportIn(challenges, lab.name)) : lab;
  const stages = ({ lab, kind }: RunView) => kind === 'action' && challenges.of(lab)?.state === 'starting';
  return {
    lab: (input, push, end) =>
      switched(input.lab, () => topics.lab(input, (view) => push(shown(challenges, view)), end)),
    labs: (input, push, end) => {
      let last: readonly LabSummary[] | null = null;
      const pass = () => last !== null && push(last.map(listed));
      const onLabs = (all: readonly LabSummary[]) => {
        last = all;
        pass();
      };
      const stops = [topics.labs(input, onLabs, end), challenges.onChange(pass)];
      return () => stops.forEach((stop) => stop());
    },
    events: (input, push, end) =>
      switched(input.lab, (isConcealed) => (isConcealed ? only(() => push([])) : topics.events(input, push, end))),
    history: (input, push, end) => {
      const error = { code: 'input/invalid', message: 'A challenge hides the command history.' } as const;
      return switched(input.lab, (isConcealed) =>
        isConcealed ? only(() => push({ entries: [], error })) : topics.history(input, push, end),
      );
    },
    runs: (input, push, end) => topics.runs(input, (runs) => push(runs.filter((run) => !stages(run))), end),
  };
}
