import type { CallInput, CallName, CallOutput } from '../../shared/rpc/rpc.ts';
import type { RpcHandlers } from '../lib/rpc/handlers.ts';
import { trackTransfers } from './track-transfers.ts';
import { toWorkOutcome, type Work, type WorkInProgress } from './work-in-progress.ts';

type Calls = RpcHandlers['calls'];
type Call<N extends CallName> = (input: CallInput<N>, signal: AbortSignal) => Promise<CallOutput<N>>;

/**
 * Wraps the RPC handlers, so that the calls that change a lab without a run, or that consist of several runs, are
 * listed as work in progress. Runs are listed by `trackRun`.
 */
export function withWorkTracking(handlers: RpcHandlers, registry: WorkInProgress): RpcHandlers {
  const { calls } = handlers;
  /** Lists a call while it is pending. It is not aborted here: the services stop their own work when they close. */
  const track =
    <N extends CallName>(name: N, describe: (input: CallInput<N>) => Work): Call<N> =>
    async (input, signal) => {
      const end = registry.begin(describe(input));
      try {
        const output = await calls[name](input, signal);
        end({ state: 'finished' });
        return output;
      } catch (error) {
        end(toWorkOutcome(error));
        throw error;
      }
    };
  const withoutRollback = (lab: string, title: string): Work => ({ lab, title, lacksRollback: true });
  const changeLinks = ({ lab }: { readonly lab: string }) => withoutRollback(lab, `Change the links of ${lab}`);
  const wrappedCalls: Partial<Calls> = {
    'lab.act': track('lab.act', ({ lab, action }) => withoutRollback(lab, `${capitalize(action)} ${lab}`)),
    'node.act': track('node.act', ({ lab, node, action }) =>
      withoutRollback(lab, `${capitalize(action)} ${node} of ${lab}`),
    ),
    'zone.act': track('zone.act', ({ lab, zone, action }) =>
      withoutRollback(lab, `${capitalize(action)} ${zone} of ${lab}`),
    ),
    'link.set': track('link.set', changeLinks),
    'links.set': track('links.set', changeLinks),
    'links.partition': track('links.partition', changeLinks),
    'links.heal': track('links.heal', changeLinks),
    'snapshot.remove': track('snapshot.remove', ({ lab, name }) =>
      withoutRollback(lab, `Remove the snapshot ${name} of ${lab}`),
    ),
    'challenge.again': track('challenge.again', ({ lab }) => withoutRollback(lab, `Restart the challenge in ${lab}`)),
    'walkthrough.solve': track('walkthrough.solve', ({ lab }) =>
      withoutRollback(lab, `Solve a walkthrough step in ${lab}`),
    ),
    'walkthrough.jump': track('walkthrough.jump', ({ lab }) =>
      withoutRollback(lab, `Jump to a walkthrough step in ${lab}`),
    ),
    'walkthrough.run': track('walkthrough.run', ({ lab }) =>
      withoutRollback(lab, `Run a walkthrough command in ${lab}`),
    ),
    'labFile.apply': track('labFile.apply', ({ lab }) => withoutRollback(lab, `Apply a lab file to ${lab}`)),
    ...trackTransfers(calls, registry),
  };
  return { ...handlers, calls: { ...calls, ...wrappedCalls } };
}

const capitalize = (word: string) => word.charAt(0).toUpperCase() + word.slice(1);
