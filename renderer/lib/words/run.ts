import { formatCountWithNoun } from '../format.ts';
import { pendingMemberRole } from '../../../shared/model/members.ts';

const inQuotes = (title: string) => `"${title}"`;

/**
 * The user interface texts of runs such as a deploy: their steps, confirmation dialogs and receipts. In a dialog, a
 * lead is the explanation under the question.
 */
export const runWords = {
  confirmations: {
    startAll: 'Start all nodes',
    proceedAnyway: (actionTitle: string) => `${actionTitle} anyway`,
    stopAllQuestion: (lab: string) => `Stop all nodes of ${lab}?`,
    stopAllLead: 'Its databases are not available until you start the nodes again. No data is lost.',
    nodes: 'Nodes',
    stopAllConfirm: (lab: string) => `Stop ${lab}`,
    destroyQuestion: (lab: string) => `Destroy ${lab}?`,
    destroyLead: 'This permanently removes:',
    destroyForeignLabLead: (owner: string) => `${owner} deployed this lab. This permanently removes:`,
    containers: 'Containers',
    networks: 'Networks',
    terminals: 'Terminals',
    openTerminals: (count: number) => `${count} open`,
    imageKept: 'The node image is kept.',
    snapshots: 'Snapshots',
    snapshotsUnknown: 'all (their names could not be loaded yet)',
    snapshotsKept: (snapshots: string) => `The node image and these snapshots are kept: ${snapshots}.`,
    keepSnapshots: (lab: string) => `Keep the snapshots, to restore ${lab} later`,
    destroyConfirm: (lab: string) => `Destroy ${lab}`,
    cancelQuestion: (runName: string, stepNumber: number, stepCount: number) =>
      `Cancel ${runName} at step ${stepNumber} of ${stepCount}?`,
    cancelLead: (objects: string) => `This removes everything created so far: ${objects}.`,
    cancelRunButton: 'Cancel and remove',
    cancelRestoreLead: (lab: string) =>
      `${lab} stays partly restored: some of its nodes may be missing. You can finish the restore later.`,
    cancelRestoreButton: 'Cancel the restore',
    discardSnapshotLead: (lab: string) => `This removes what was saved so far. ${lab} itself does not change.`,
    keepRunning: 'Keep running',
    undoQuestion: (runName: string) => `Undo ${runName}?`,
    undoLead: (objects: string) => `This removes everything this run created: ${objects}.`,
    undoButton: 'Undo and remove',
    nothingYet: 'nothing yet',
  },

  run: {
    stepCount: (count: number) => `Steps (${count})`,
    /** The name of each kind of run, as it follows "Cancel" and "Undo". */
    kindNames: {
      deploy: 'the deploy',
      finish: 'the deploy',
      'add-node': 'adding the node',
      'remove-node': 'removing the node',
      action: 'the action',
      drill: 'the drill',
      experiment: 'the experiment',
      prove: 'the proof',
      'take-snapshot': 'the snapshot',
      'restore-snapshot': 'the restore',
      'load-data': 'loading the file',
      destroy: 'destroying the lab',
    },
    starting: 'Starting…',
    stepProgress: (stepNumber: number, stepCount: number) => `Step ${stepNumber} of ${stepCount}`,
    stoppedAt: (stepNumber: number, stepCount: number) => `Stopped at step ${stepNumber} of ${stepCount}`,
    undoing: 'Removing what this run created…',
    state: {
      done: {
        deploy: 'Deployed',
        finish: 'Deployed',
        'add-node': 'Added',
        'remove-node': 'Removed',
        action: 'Done',
        drill: 'Measured',
        experiment: 'Ended',
        prove: 'Ended',
        'take-snapshot': 'Saved',
        'restore-snapshot': 'Restored',
        'load-data': 'Loaded',
        destroy: 'Destroyed',
      },
      kept: 'Kept as is',
      undone: 'Undone',
      cancelled: 'Cancelled',
    },
    timeSoFar: (time: string) => `${time} so far`,
    lastDuration: (time: string) => `${time} last time`,
    totalTime: (time: string) => `${time} in total`,
    stepFailed: (title: string) => `${inQuotes(title)} failed.`,
    earlierStepsUndone: 'Earlier steps were undone.',
    earlierStepsKept: 'Earlier steps were kept.',
    cancelling: 'Cancelling…',
    cancellingNote: 'Waiting for the running commands to end. Then everything created so far is removed.',
    cancellingDestroy: 'Waiting for the running commands to end. What was already removed is gone.',
    undoneNote: (leftoverCount: number) =>
      leftoverCount === 0 ? 'Everything it created was removed.' : 'Some of what it created could not be removed.',
    destroyCancelled: 'What was already removed is gone. Everything else was kept.',
    cancellingRestore: 'Waiting for the current step to end.',
    partlyRestored: (lab: string) => `${lab} is only partly restored.`,
    finishRestore: 'Finish restoring',
    restoringNote: (lab: string) =>
      `The nodes of ${lab} are created from the snapshot. Open terminals reconnect automatically.`,
    retryRestore: 'Retry restores the rest.',
    savingSnapshotNote: 'The nodes are paused together, so that they are saved at the same moment.',
    undoRemovesSnapshot: 'Undo removes what was saved so far.',
    labUnchanged: (lab: string) => `${lab} itself did not change.`,
    cancel: 'Cancel…',
    asScript: 'Show as script',
    retry: 'Retry',
    refused: 'Refused',
    closeRefusal: 'Close',
    startAndRetry: (node: string) => `Start ${node} and retry`,
    keepAsItIs: 'Keep as is',
    undo: 'Undo…',
    openShellOn: (node: string) => `Shell on ${node}`,
    openLab: (lab: string) => `Open ${lab}`,
    moreCommands: (count: number) => `and ${count} more`,
    commandCount: (count: number) => formatCountWithNoun(count, 'command'),
    showSecret: 'Show secret',
    hideSecret: 'Hide secret',
    finishedIn: (title: string, time: string) => `${title}: done in ${time}`,
    steps: 'Steps',
    stillRuns: (title: string) => `${title}: still running.`,
    needsDecision: (title: string) => `${title}: a step failed. Choose how to continue.`,
    showSteps: 'Show the steps',
    exitCode: (code: number) => `exit ${code}`,
    expectedExit: (code: number) => `failed as expected, exit ${code}`,
    expectedExitExplanation: 'This step shows that the command is refused.',
    outputOf: (commandLine: string) => `Output of ${commandLine}`,
    createdObjects: (containerCount: number, networkCount: number) =>
      `${formatCountWithNoun(containerCount, 'container')} and ${formatCountWithNoun(networkCount, 'network')}`,
    createdSoFar: (objects: string) => `Created so far: ${objects}. Cancel removes all of it.`,
    createdNothing: 'Nothing created so far.',
    actionChangesNote: 'Changes that the commands made in the cluster are kept.',
    undoRemoves: (objects: string) => `Undo removes what this run created: ${objects}.`,
    announceStep: (stepNumber: number, stepCount: number, title: string) =>
      `Step ${stepNumber} of ${stepCount}: ${title}`,
    announceFailure: (title: string, message: string) => `${inQuotes(title)} failed. ${message}`,
    /**
     * The stages of a node joining a cluster. Each has a condition that must be observed for the stage to count as
     * reached.
     */
    join: {
      title: (node: string) => `Stages of the join of ${node}`,
      token: (node: string) => ({ title: 'token', doneWhen: `a member creates a token for ${node}` }),
      trust: (node: string) => ({ title: 'trust', doneWhen: `the cluster accepts the token and lists ${node}` }),
      member: (node: string) => ({ title: 'member', doneWhen: `the cluster reports ${node} as ONLINE` }),
      replicaDoneWhen: (database: string, node: string) => `${database} has a server on ${node}`,
      role: 'role',
      roleDoneWhen: (node: string, role: string) =>
        role === pendingMemberRole
          ? `${node} has a role other than ${pendingMemberRole}`
          : `${node} is listed as ${role}`,
      observed: (condition: string, time: string) =>
        time === '' ? `Observed: ${condition}.` : `Observed at ${time}: ${condition}.`,
      notObservedYet: (condition: string) => `Not observed yet: ${condition}.`,
      noReplica: (node: string) => `${node} joined, but has no copy.`,
      beforeStep: 'earlier',
    },
    unknownRunTitle: 'Unknown run',
    unknownExplanation: 'The backend was restarted since then, or the address is wrong. Home lists all labs.',
    receipt: {
      title: 'Receipt',
      removed: 'Removed',
      remaining: 'Remaining',
      nothingRemained: 'Nothing is left.',
      keptSnapshotsHint: 'You can restore the lab from them in Results.',
      closedTerminalCount: (count: number) => `${count} closed`,
      inDuration: (time: string) => `in ${time}`,
      kinds: { container: 'Containers', network: 'Networks', volume: 'Volumes', snapshot: 'Snapshots' },
    },
  },
} as const;
