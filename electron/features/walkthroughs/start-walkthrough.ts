import { LabError } from '../../../shared/errors.ts';
import type { CallInput, CallOutput } from '../../../shared/rpc/rpc.ts';
import { whyUnfit, type Walkthrough } from '../../../shared/walkthrough/walkthrough.ts';
import type { WalkthroughsDeps } from './deps.ts';
import { hostRightsMark, refuseHostRights } from './session/host-rights.ts';
import type { Session } from './session/session.ts';
import { waitForRun } from '../../lib/rpc/wait-for-run.ts';
import { fits, type Sessions } from './sessions.ts';
import { checksOf } from './tasks.ts';

interface Starting {
  readonly deps: WalkthroughsDeps;
  readonly sessions: Sessions;
  /** Aborted when Quorate ends. */
  readonly signal: AbortSignal;
}

/**
 * Opens a walkthrough in the lab that is asked for, in the one where it was left, or in a new one.
 * @throws LabError 'input/*' if the walkthrough has mistakes, is not confirmed, or does not fit the lab
 */
export async function startWalkthrough(
  { name, lab, confirmed, hostRights }: CallInput<'walkthrough.start'>,
  starting: Starting,
): Promise<CallOutput<'walkthrough.start'>> {
  const { deps, sessions } = starting;
  const file = await deps.files.read(name);
  const { walkthrough, problems } = file;
  if (walkthrough === null) {
    const detail = problems.map(({ line, message }) => `line ${line}: ${message}`).join('\n');
    throw new LabError('input/invalid', 'This walkthrough has mistakes.', { field: 'name', detail });
  }
  if (!file.shipped && confirmed !== true)
    throw new LabError('input/invalid', 'This walkthrough is not part of Quorate.', {
      field: 'confirmed',
      fix: 'Look at the commands that it runs, then confirm.',
    });
  const before = (await deps.progress.all())[name] ?? null;
  const used = lab ?? before?.lab ?? null;
  const request = used === null ? null : await deps.requestOf(used);
  const isOwn = request !== null && used === before?.lab && fits(walkthrough, request);
  const why = request === null ? 'it does not exist' : isOwn ? null : whyUnfit(walkthrough.needs, request);
  if (lab !== undefined && why !== null)
    throw new LabError('input/invalid', `${lab} cannot be used for this walkthrough: ${why}.`, { field: 'lab' });
  if (hostRights !== true) refuseHostRights(file, lab === undefined ? null : request);
  const { client } = deps;
  const deploy = why === null ? null : await client.call('lab.deploy', walkthrough.needs);
  const place = deploy?.lab ?? used ?? '';
  const progress = deploy === null && before?.lab === place ? before : null;
  const open = sessions.of(place);
  // A new session would lose the saved values, and what the open one is doing. A file of the user can have new commands
  // to confirm.
  if (progress !== null && open?.name === name && (file.shipped || open.isWorking)) return { lab: place, runId: null };
  const session = sessions.open(name, place, file, progress, [
    ...conditionsOf(walkthrough),
    ...(hostRights === true ? [hostRightsMark] : []),
  ]);
  if (session === null) throw new LabError('internal', 'The walkthrough could not be opened.');
  if (progress === null) {
    session.show(0);
    void begin(session, deploy?.runId ?? null, starting);
  }
  return { lab: place, runId: deploy?.runId ?? null };
}

/** Waits until a new lab is deployed, and saves it, so that the learner can return to the start. */
async function begin(session: Session, runId: string | null, { deps, sessions, signal }: Starting): Promise<void> {
  try {
    await session.work('deploy', async (say) => {
      say(`Deploying ${session.lab}`, runId ?? undefined);
      if (runId !== null) await waitForRun(deps.client, runId, signal);
      say('Saving the start of step 1');
      await session.snapshots.take(0, signal);
    });
  } catch {
    // The session shows the error. If the lab was removed, its walkthrough ends.
    if ((await deps.requestOf(session.lab).catch(() => undefined)) === null) sessions.close(session.lab);
  }
}

const conditionsOf = ({ steps }: Walkthrough): readonly string[] =>
  steps.flatMap(({ blocks }) => checksOf(blocks).map(({ condition }) => condition));
