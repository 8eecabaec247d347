import { formatLinkChangeTitle } from '../../../shared/links/titles.ts';
import type { DrillParameters } from '../../../shared/model/drill.ts';
import { formatList, plural } from '../../../shared/text/sentences.ts';
import { findRole } from '../../../shared/model/role-words.ts';
import { formatCountWithNoun } from '../format.ts';

const drillVerbs = {
  kill: 'Kill',
  pause: 'Pause',
  cut: 'Disconnect',
  process: 'Kill the database process of',
} as const;

/** Shortens a value to its beginning: one line of at most 60 characters, without backticks. */
function excerpt(value: string): string {
  const start = /^[^\n`]{0,60}/.exec(value)?.[0] ?? '';
  return start === value ? value : `${start}…`;
}

/**
 * The user interface texts of walkthroughs: their list on the home page, their dialogs, and the pane beside the canvas.
 * A *lead* is the explanation under a dialog's title.
 */
export const walkthroughWords = {
  walkthrough: {
    homeSectionTitle: 'Learn',
    homeSectionNote: (total: number, done: number) =>
      `${formatCountWithNoun(total, 'walkthrough')} on real labs${done === 0 ? '' : `, ${String(done)} finished`}`,
    listDialogLead: 'Each one runs on a real cluster, with checks that see what you did.',
    openListDialog: 'All walkthroughs…',
    listDialogTitle: 'All walkthroughs',
    finishedCount: (done: number, total: number) => `${String(done)} of ${String(total)} finished`,
    ownFiles: 'Your own files',
    minutes: (minutes: number) => formatCountWithNoun(Math.ceil(minutes), 'minute'),
    requiredLab: (nodes: number, recipe: string) => `${recipe}, ${formatCountWithNoun(nodes, 'node')}`,
    progress: (done: number, total: number) => `${String(done)} of ${String(total)} steps done`,
    finished: 'Finished',
    start: 'Start',
    resume: 'Continue',
    startAgain: 'Start again',
    startName: (title: string) => `Start: ${title}`,
    startIn: (lab: string, title: string) => `Start in ${lab}: ${title}`,
    resumeName: (title: string) => `Continue: ${title}`,

    openFile: 'Open file…',
    openFileName: 'Open a walkthrough file…',
    cannotOpen: 'The walkthrough could not be opened',

    paletteGroup: 'Walkthroughs',
    labMenuTitle: 'Start a walkthrough',
    confirmTitle: (title: string) => `Start "${title}"?`,
    confirmLead:
      'This walkthrough is not part of Quorate. It offers these commands, and they can do anything in its lab:',
    commands: 'Commands',
    fileErrors: 'The file has mistakes. Correct them in your editor. This list updates when you save.',
    runsAutomaticallyOn: (location: string) => `${location}, automatically`,
    fileWarnings: 'These lines may not be interpreted as intended.',
    fileLab: (lab: string) => `Lab: ${lab}`,
    commandCount: (commands: number) => formatCountWithNoun(commands, 'command'),
    privileges: 'Its nodes get:',
    noCommands: 'It has no commands.',
    hostPrivileges: 'This walkthrough gets rights over your machine',
    allowHostPrivileges: 'I trust its author with my machine',
    confirmStartButton: 'Start the walkthrough',

    record: 'Record a walkthrough',
    endRecording: 'Stop recording',
    recording: 'Recording',
    draftTitle: (lab: string) => `Draft from ${lab}`,
    draftLead: (path: string) =>
      `Read it before you share it: Quorate cannot recognise every secret. It is also saved as \`${path}\`.`,
    tryDraft: 'Try it',
    saveDraft: 'Save…',

    paneLabel: 'Walkthrough',
    paneWidthLabel: 'Width of the walkthrough',
    stepPosition: (title: string, stepNumber: number, total: number) =>
      `Step ${String(stepNumber)} of ${String(total)} · ${title}`,
    hidePane: 'Hide the walkthrough',
    moreMenuLabel: 'More about this walkthrough',
    restartStep: 'Restart this step…',
    goToStepMenu: 'Go to a step',
    endWalkthrough: 'End the walkthrough',
    stepMenuEntry: (stepNumber: number, title: string) => `${String(stepNumber)}. ${title}`,
    stepStates: { done: 'Done', skipped: 'Skipped', todo: 'Not done yet' },
    restoresSnapshot: 'Restores a snapshot',
    runsEarlierSteps: 'Runs the steps before it first',

    jumpTitle: (stepNumber: number) => `Go to step ${String(stepNumber)}?`,
    restartTitle: 'Restart this step?',
    jumpLead: (step: string) => `The lab is restored to the start of "${step}". All changes since then are lost.`,
    jumpLeadWithReplay: (step: string) =>
      `The lab is restored to an earlier state, and Quorate runs the steps up to "${step}". Your own changes are lost.`,
    jumpLeadWithDeploy: (step: string) => `Quorate deploys a new lab, and brings it to the start of "${step}".`,
    stepDeploysLab: 'This step deploys a new lab.',
    redeployTitle: (lab: string) => `Deploy ${lab} again?`,
    redeployLoss: (lab: string) => `The present ${lab} is destroyed, with its data and its snapshots.`,
    redeployConfirmButton: 'Destroy and deploy again',
    jumpConfirmButton: 'Restore the lab',
    showStep: (stepNumber: number) => `Show step ${String(stepNumber)}`,
    skippedSteps: (steps: readonly number[]) =>
      `You skipped ${plural(steps.length, 'step', 'steps')} ${formatList(steps.map(String))}, so the lab may not be as this step expects.`,
    prepareLab: 'Prepare the lab…',
    waitingForNodes: 'Waiting for the nodes that this step is about…',

    nodePrefixByStatus: {
      todo: 'On',
      running: 'Running on',
      done: 'Ran on',
      failedAsMeant: 'Failed as expected on',
      failed: 'Problem on',
    },
    typeIntoTerminal: (node: string) => `Type into the terminal of ${node}, without Enter`,
    run: 'Run',
    runAgain: 'Again',
    runOn: (node: string, isRepeat: boolean) => `Run ${isRepeat ? 'again ' : ''}on ${node}`,
    alreadyRun: 'Done',
    running: 'Running',
    commandFailed: 'Failed',
    output: 'Output',
    variableValue: (name: string, value: string) => `In the terminals, \`$${name}\` is \`${excerpt(value)}\``,
    variableNotSetYet: (name: string) => `First run the command that prints \`$${name}\`.`,
    variableFromEarlierStep: (name: string, step: number) =>
      `\`$${name}\` is not known. A command in step ${String(step)} prints it.`,
    expectedToFail: 'This command is meant to fail.',
    tryAgain: 'Try again',
    stop: 'Stop',

    runAction: 'Do it',
    action: {
      allNodes: 'all nodes',
      addMember: 'Add a node',
      replaceMember: (node: string, force: boolean) => `Replace ${node}${force ? ' by force' : ''}`,
      removeMember: (node: string, force: boolean) => `Remove ${node} from the cluster${force ? ' by force' : ''}`,
      recipeAction: (title: string, details: readonly string[]) =>
        details.length === 0 ? title : `${title} (${details.join(', ')})`,
      drill: ({ fault, target }: DrillParameters) => {
        // The target is a role or a node's name, and reads e.g. `the active server`, `one follower` or `node-2`.
        const targetText = ['active', 'promoted', 'unpromoted'].includes(target) ? `${target} server` : target;
        const isNodeName = /\d$/.test(target);
        const definiteArticle = isNodeName ? '' : 'the ';
        const article = findRole(target) === 'follower' ? 'one ' : definiteArticle;
        return `${drillVerbs[fault]} ${article}${targetText} and measure the failover`;
      },
      link: formatLinkChangeTitle,
      heal: 'Heal all links and disks',
      experiment: (source: { readonly shipped: string } | { readonly seed: number }) =>
        'seed' in source ? `Run random faults from the seed ${source.seed}` : `Run the experiment ${source.shipped}`,
      capture: (place: string) => `Capture packets ${place}`,
      deploy: (recipe: string, nodes: number) =>
        `Replace this lab with a new one (${recipe}, ${formatCountWithNoun(nodes, 'node')})`,
    },
    actionLead: {
      node: 'This affects every node of the lab.',
      disk: 'Only the data of the lab is affected, never the disk of this computer.',
      form: 'The nodes that are not members yet join the cluster.',
      'add-member': 'A new node joins the cluster.',
      'remove-member': 'The node leaves the cluster, and its data is removed.',
      'replace-member': 'The node and its data are removed, and an empty one with its name joins.',
      do: 'This is an action of the recipe.',
      drill: 'A test client keeps writing, and Quorate measures how long its writes stop.',
      link: 'The fault lasts until the link is repaired or healed.',
      partition: 'The nodes keep running, but packets between the sides are dropped.',
      heal: 'All faults of links and disks end.',
      experiment:
        'A client on every node writes while the faults run. Afterwards, the faults are ended and the rows removed.',
      capture: 'This replaces the last capture of the lab.',
      deploy: 'The nodes of this lab and their data are removed. The walkthrough continues in the new lab.',
    },
    lossLabel: 'What is lost',
    equivalentCommandLabel: 'Same as',

    checks: 'Checks',
    checksDone: (done: number, total: number) => `${String(done)} of ${String(total)} checks are done`,
    checking: 'Checking…',
    couldNotCheck: 'Could not check',
    checkStates: { done: 'Done', open: 'Not done yet', unknown: 'Could not check' },
    hint: 'Hint',
    solution: 'Solution',
    correctAnswer: 'Right',
    wrongAnswer: 'Not quite',

    back: 'Back',
    next: 'Next',
    skip: 'Skip',
    finish: 'Finish',
    solveStep: 'Do it for me',
    summaryTitle: 'Summary',
    learnedTitle: 'What you learned',
    stepsDone: (done: number, total: number) =>
      done === total
        ? 'All steps are done.'
        : `${String(done)} of ${formatCountWithNoun(total, 'step')} done. You skipped:`,
    nextSectionLabel: 'Next walkthrough',
    nextTitle: (title: string) => `Next: ${title}`,
    labSectionTitle: 'This lab',
    finishedNote: (lab: string) => `${lab} keeps running until you destroy it. You can go on experimenting in it.`,
    destroy: 'Destroy the lab…',
    closeSummary: 'Close',
    deployFailureTitle: 'The lab could not be deployed',
    needsLab: 'The walkthrough begins when its lab is running.',
    deployAgain: 'Deploy again',
    failureTitle: 'That did not work',
    fileHasErrors: 'The file has mistakes. This is the last version without them.',
    errorAtLine: (line: number, message: string) => `Line ${String(line)}: ${message}`,
  },
} as const;
