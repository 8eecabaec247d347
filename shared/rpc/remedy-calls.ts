import { assertNever } from '../errors.ts';
import type { Remedy } from '../verdict/remedy.ts';
import type { BackendClient } from './client.ts';

/** A remedy that the backend applies as a run, which has steps and can be cancelled. */
export type RunRemedy = Extract<
  Remedy,
  { do: 'action' | 'finish' | 'add-member' | 'remove-member' | 'replace-member' }
>;

/**
 * Starts the run of a remedy, without waiting for its end.
 * @param force whether to accept a loss of data that the guard would refuse
 * @throws LabError if the backend refuses the run
 */
export function startRemedyRun(
  client: Pick<BackendClient, 'call'>,
  lab: string,
  remedy: RunRemedy,
  { force = false } = {},
): Promise<{ readonly runId: string }> {
  switch (remedy.do) {
    case 'action': {
      const { action, node } = remedy;
      const settings = { ...remedy.settings, ...(force ? { force } : {}) };
      return client.call('lab.action', { lab, action, settings, ...(node === undefined ? {} : { node }) });
    }
    case 'finish':
      return client.call('lab.finish', {
        lab,
        form: remedy.form,
        ...(remedy.from === undefined ? {} : { from: remedy.from }),
      });
    case 'add-member':
      return client.call('member.add', { lab });
    case 'remove-member':
    case 'replace-member': {
      const method = remedy.do === 'remove-member' ? 'member.remove' : 'member.replace';
      return client.call(method, { lab, node: remedy.node, force: force || remedy.force === true });
    }
    default:
      return assertNever(remedy);
  }
}
