import { fromWireError, LabError, toWireError } from '../../../shared/errors.ts';
import type { AddedRemote } from '../../../shared/model/remote.ts';
import { thisHost } from '../../lib/host.ts';
import { IncusRemotes } from './remotes.ts';
import { addRemote } from './trust.ts';

/**
 * Adds a remote to those of this user, and returns what the app may see of it, which leaves out its private key.
 * @throws LabError 'input/*' | 'engine/*'
 */
export async function addUserRemote(request: Parameters<typeof addRemote>[1]): Promise<AddedRemote> {
  const { remote, health } = await addRemote(new IncusRemotes(thisHost()), request).catch((error: unknown) => {
    if (!(error instanceof LabError) || error.field !== 'project' || request.project !== undefined) throw error;
    // The original message names an option of the command line.
    const message = 'This token needs a project, and is used up now. Ask for a new one.';
    throw fromWireError({ ...toWireError(error), message });
  });
  return { target: `incus:${remote.name}`, health };
}
