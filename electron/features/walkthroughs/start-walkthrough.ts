import { LabError } from '../../../shared/errors.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import type { CallInput, CallOutput } from '../../../shared/rpc/rpc.ts';
import {
  explainUnsuitableLab,
  type Walkthrough,
  type WalkthroughFile,
} from '../../../shared/walkthrough/walkthrough.ts';
import { isOfEarlierLab, readLabId } from '../../engines/lab-id.ts';
import type { WalkthroughsDeps } from './deps.ts';
import { listHostRightsMarks, refuseHostRights } from './session/host-rights.ts';
import type { WalkthroughSession } from './session/session.ts';
import { waitForRun } from '../../lib/rpc/wait-for-run.ts';
import { canContinueInLab, type WalkthroughSessions } from './sessions.ts';
import { listStepChecks } from './tasks.ts';
import { findOlderImageError } from './older-images.ts';

interface StartContext {
  readonly deps: WalkthroughsDeps;
  readonly sessions: WalkthroughSessions;
  /** Aborted when Quorate exits. */
  readonly signal: AbortSignal;
}

/**
 * Opens a walkthrough in the requested lab, or else in the lab where the user left it, or else in a newly deployed one.
 * @throws LabError 'input/*' if the walkthrough has validation errors, lacks the user's consent, or does not suit the
 *   lab
 */
export async function startWalkthrough(
  {
    name,
    lab: requestedLab,
    confirmed: areCommandsConfirmed,
    hostRights: allowsHostRights,
  }: CallInput<'walkthrough.start'>,
  context: StartContext,
): Promise<CallOutput<'walkthrough.start'>> {
  const { deps, sessions } = context;
  const file = await deps.fileReader.read(name);
  const walkthrough = requireRunnableWalkthrough(file, areCommandsConfirmed === true);
  // The candidate is the existing lab in which the walkthrough might run. Its request is null if there is no such lab.
  const storedProgress = (await deps.progress.readAll())[name] ?? null;
  const candidateLab = requestedLab ?? storedProgress?.lab ?? null;
  const candidateId = candidateLab === null ? null : readLabId(await deps.engine.list(candidateLab));
  const isLabOfProgress = candidateLab === storedProgress?.lab && !isOfEarlierLab(storedProgress.labId, candidateId);
  const isCandidateWanted = candidateLab !== null && (requestedLab !== undefined || isLabOfProgress);
  const candidateRequest = isCandidateWanted ? await deps.findLabRequest(candidateLab) : null;
  const unsuitableReason = explainUnusableLab(name, walkthrough, candidateRequest, isLabOfProgress);
  const canUseCandidate = unsuitableReason === null;
  if (requestedLab !== undefined && !canUseCandidate)
    throw new LabError('input/invalid', `${requestedLab} cannot be used for this walkthrough: ${unsuitableReason}.`, {
      field: 'lab',
    });
  const olderImageError =
    canUseCandidate && candidateLab !== null ? await findOlderImageError(deps.engine, candidateLab, name, file) : null;
  if (olderImageError !== null) throw olderImageError;
  // Host rights are privileges that a lab has over this machine. Without consent, a user's file is refused if its own
  // labs need them, or the requested lab has them.
  const existingLab = requestedLab === undefined ? null : candidateRequest;
  if (allowsHostRights !== true) refuseHostRights(file, existingLab);
  const deployment = canUseCandidate ? null : await deps.client.call('lab.deploy', walkthrough.needs);
  const targetLab = deployment?.lab ?? candidateLab ?? '';
  const resumedProgress = canUseCandidate && isLabOfProgress ? storedProgress : null;
  const openSession = sessions.get(targetLab);
  // Keep a session that is already open, because a new one would lose its saved values and its work in progress. The
  // exception is an idle session of a user's file. That session is reopened, since the file can have new commands to
  // confirm.
  const keepsOpenSession =
    resumedProgress !== null && openSession?.name === name && (file.shipped || openSession.isOperationRunning);
  if (keepsOpenSession) return { lab: targetLab, runId: null };
  // What the user has consented to: the conditions of all checks, which can run commands, and possibly host rights.
  const consents = [...listConditions(walkthrough), ...listHostRightsMarks(file, existingLab)];
  const labId = deployment?.labId ?? candidateId;
  const session = sessions.open(name, { lab: targetLab, labId }, file, resumedProgress, consents);
  if (session === null) throw new LabError('internal', 'The walkthrough could not be opened.');
  if (resumedProgress === null) {
    session.showStep(0);
    void prepareFirstStep(session, deployment?.runId ?? null, context);
  }
  return { lab: targetLab, runId: deployment?.runId ?? null };
}

/** Returns the walkthrough of a file that is valid, and is either shipped with Quorate or confirmed by the user. */
function requireRunnableWalkthrough(
  { walkthrough, problems, shipped }: WalkthroughFile,
  areCommandsConfirmed: boolean,
): Walkthrough {
  if (walkthrough === null) {
    const detail = problems.map(({ line, message }) => `line ${line}: ${message}`).join('\n');
    throw new LabError('input/invalid', 'This walkthrough has mistakes.', { field: 'name', detail });
  }
  if (!shipped && !areCommandsConfirmed)
    throw new LabError('input/invalid', 'This walkthrough is not part of Quorate.', {
      field: 'confirmed',
      fix: 'Look at the commands that it runs, then confirm.',
    });
  return walkthrough;
}

/**
 * Returns why a walkthrough cannot run in the lab with this request, or null if it can. A walkthrough can replace its
 * lab between steps. So the lab in which the user left it may suit any step, whereas another lab must suit the first
 * (`needs`).
 */
function explainUnusableLab(
  name: string,
  walkthrough: Walkthrough,
  request: LabRequest | null,
  isLabOfStoredProgress: boolean,
): string | null {
  if (request === null) return 'it does not exist';
  if (isLabOfStoredProgress && canContinueInLab(name, walkthrough, request)) return null;
  return explainUnsuitableLab(walkthrough.needs, request);
}

/** Waits until a new lab is deployed, and takes a snapshot so that the learner can return to the first step. */
async function prepareFirstStep(
  session: WalkthroughSession,
  runId: string | null,
  { deps, sessions, signal }: StartContext,
): Promise<void> {
  try {
    await session.runOperation('deploy', async (reportProgress) => {
      reportProgress(`Deploying ${session.lab}`, runId ?? undefined);
      if (runId !== null) await waitForRun(deps.client, runId, signal);
      reportProgress('Saving the start of step 1');
      await session.snapshots.take(0, signal);
    });
  } catch {
    // The session shows the error itself. If the failed deployment removed the lab, close the session.
    const isLabKnownToBeGone = await deps.findLabRequest(session.lab).then(
      (request) => request === null,
      () => false,
    );
    if (isLabKnownToBeGone) sessions.close(session.lab);
    else await sessions.closeIfReplaced(session);
  }
}

const listConditions = ({ steps }: Walkthrough): readonly string[] =>
  steps.flatMap(({ blocks }) => listStepChecks(blocks).map(({ condition }) => condition));
