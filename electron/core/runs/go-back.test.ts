import { beforeEach, expect, it } from 'vitest';
import { deferred } from '../../lib/deferred.ts';
import { stepStates, ToyRuns } from '../../../test/fakes/runs/toy-runs.ts';

let toy: ToyRuns;
beforeEach(async () => {
  toy = new ToyRuns();
  await toy.deploy();
  toy.typed = [];
});

/** Runs the switchover of the toy recipe, in which these commands fail. */
function switchOver(...failing: readonly string[]) {
  toy.answer = (words) => (failing.includes(words) ? { exitCode: 1, stderr: `no ${words}` } : { stdout: 'far' });
  return toy.action({ action: 'switch' });
}

it('shows the commands and the result of a procedure', async () => {
  const { steps } = await switchOver();
  expect(steps[1]).toMatchObject({ note: 'far', commands: [{ line: 'compare', output: 'far', state: 'done' }] });
});

it('starts what it has stopped without being asked, and only once', async () => {
  const run = await switchOver('compare');
  expect([run.state, ...stepStates(run).slice(0, 3)]).toEqual([
    'failed',
    'stop undone',
    'compare failed',
    'promote todo',
  ]);
  await toy.undo(run.id);
  expect(toy.typed).toEqual(['stop', 'compare', 'start']);
});

it.each([
  ['goes back if the decisive step had no effect', ['promote'], ['promote', 'is-standby', 'start']],
  ['stays if that is not certain', ['promote', 'is-standby'], ['promote', 'is-standby']],
  ['stays if that step is done', ['follow'], ['promote', 'follow']],
])('%s', async (_what, failing, typed) => {
  await switchOver(...failing);
  expect(toy.typed.slice(2)).toEqual(typed);
});

it('does not go back later on request either, if the decisive step is done', async () => {
  await toy.undo((await switchOver('follow')).id);
  expect(toy.typed).not.toContain('start');
});

it('says so if going back fails', async () => {
  expect((await switchOver('compare', 'start')).error?.message).toBe(
    '`compare` on node-1 ended with exit code 1. The rollback failed too: start: no start',
  );
});

it.each([
  ['before the decisive step goes back', 'compare', ['stop', 'compare', 'start']],
  ['during it finishes the change', 'promote', ['stop', 'compare', 'promote', 'follow']],
])('a cancel %s', async (_what, during, typed) => {
  const [reached, cancelled] = [deferred(), deferred()];
  toy.answer = async (words) => {
    if (words !== during) return {};
    reached.resolve();
    await cancelled.promise;
    return {};
  };
  const { runId } = await toy.runs.startAction('a', { action: 'switch' });
  await reached.promise;
  const ended = toy.runs.cancel(runId);
  cancelled.resolve();
  await ended;
  expect(toy.typed).toEqual(typed);
});
