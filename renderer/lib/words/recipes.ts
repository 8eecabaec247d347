import type { RecipeTestResult, ReviewedFile, ReviewedPrivilege } from '../../../shared/model/recipe-folder.ts';
import { formatCountWithNoun } from '../format.ts';

const testKinds = { full: 'recipe test', quick: 'quick recipe test', part: 'part of recipe test' } as const;

/** The user interface texts for adding, reviewing and removing recipe folders, and for dropping files on the window. */
export const recipeWords = {
  files: {
    drop: 'Drop a lab file, a walkthrough or the folder of a recipe',
    dropInLab: 'Drop files on a node to copy them there. Elsewhere, a lab file, a walkthrough or a recipe is opened.',
    tooManyFiles: (limit: number) => `These are more than ${limit} files. Use the command line for so many.`,
  },

  needConsent: {
    question: (title: string) => `Give ${title} rights over this machine?`,
    risk: 'Its nodes need a privilege with which root in a node can take over this machine. Run only software that you trust in them.',
    networkQuestion: (lab: string) => `Open the network of ${lab}?`,
    networkRisk: 'Programs in its nodes could send its data elsewhere, and reach the servers that its data names.',
    packages: 'A closed lab can have Debian’s packages too. Name them under Packages in its options.',
    oneLab: 'This holds only for this lab, with its later members and its snapshots.',
    privilege: 'Privilege',
    alternative: 'Alternative',
    virtualMachines: 'Virtual machines do not need it. Choose them in the options of the recipe.',
    remembered: (title: string) =>
      `The app remembers this for all labs of ${title}. You can withdraw it in the options of the recipe.`,
    allow: 'Allow',
    given: 'You have given this recipe rights over this machine',
    afterWithdrawal: 'If you withdraw them, the next deploy asks again. Existing labs keep them.',
    withdraw: 'Withdraw',
  },

  layer: {
    question: 'Run this code in the lab?',
    warning: 'Nothing has run yet. Only approve what you trust.',
    moreFiles: (count: number) => `not shown: ${formatCountWithNoun(count, 'more file')}`,
    packageNotShown: (bytes: number) =>
      `not shown: the contents of this package (${formatCountWithNoun(bytes, 'byte')})`,
  },

  recipe: {
    add: 'Add a recipe…',
    addFolder: 'Add a recipe from a folder…',
    showFiles: 'Show the files…',
    showRecipe: (title: string) => `Show the files of ${title}…`,
    remove: 'Remove…',
    removeRecipe: (title: string) => `Remove the recipe ${title}…`,
    removeQuestion: (title: string) => `Remove the recipe ${title}?`,
    removeExplanation:
      'It is taken off the list, and has to be approved again before it runs. Its folder is not changed.',
    labsKeepWorking: (labs: readonly string[]) => `These labs keep working: ${labs.join(', ')}.`,
    removeButton: (name: string) => `Remove ${name}`,
    added: (title: string) => `Added ${title} to your recipes`,
    dropWholeFolder:
      'A browser cannot read the files beside recipe.yaml. Drop the whole folder, or use "Add a recipe…".',
    tooLarge: (limit: number) =>
      `A browser can send at most ${limit} KiB of a recipe. Use \`quorate recipe add FOLDER\`, or the desktop app.`,

    /** A short line with the result of a recipe's test, e.g. `Passed quick recipe test`. */
    testResult: (result: RecipeTestResult | undefined) =>
      result === undefined ? 'Recipe not tested' : `${result.passed ? 'Passed' : 'Failed'} ${testKinds[result.scope]}`,

    readingRecipe: 'Reading the recipe…',
    cannotRead: 'Cannot read the recipe',
    validationErrorCount: (number: number) => `${formatCountWithNoun(number, 'mistake')}. Nothing has run.`,
    checkAgain: 'Check again',
    chooseAgain: 'Choose the folder again…',
    warnings: 'Possible mistakes',
    addQuestion: (title: string) => `Add the recipe ${title}?`,
    runQuestion: (title: string) => `Run the recipe ${title}?`,
    title: (title: string) => `The recipe ${title}`,
    approvalWarning:
      'Its Dockerfile runs with access to the network, and its scripts run in the nodes. Nothing has run yet. Only approve what you trust.',
    alreadyApproved: 'You have approved this version.',
    shippedWithQuorate: 'It is part of Quorate.',
    name: 'Name',
    summary: 'Summary',
    version: 'Version',
    folder: 'Folder',
    replacesVersion: (hash: string) => `replaces ${hash} for new labs`,
    onlyRecipeFileKnown: 'Only its recipe.yaml is known, from a lab. Its image cannot be built here.',
    privileges: 'Privileges of its nodes',
    noPrivileges: 'None: the nodes get no capability and no device.',
    privilegeLevels: { usual: '', network: 'network', host: 'dangerous for this machine' } satisfies Record<
      ReviewedPrivilege['level'],
      string
    >,
    newBadge: 'new',
    authorsReason: (reason: string) => `The author's reason: ${reason}`,
    allowHostPrivileges: (needs: readonly string[]) =>
      `Also grant what is dangerous for this machine (${needs.join(', ')}). Otherwise it only runs in virtual machines.`,
    files: 'Files',
    comparedWith: (hash: string) => `compared with ${hash}, which you have approved`,
    changeLabels: { new: 'new', changed: 'changed', same: 'unchanged' } satisfies Record<
      NonNullable<ReviewedFile['change']>,
      string
    >,
    removed: 'removed',
    changesOfFile: (path: string) => `Changes of ${path}`,
    wholeFile: 'Show the whole file',
    onlyChanges: 'Show only the changes',
    fileNotShown: (bytes: number) => `not shown: binary or too long (${formatCountWithNoun(bytes, 'byte')})`,
    trustFolder:
      'I am the author of this recipe: also approve later versions in its folder, unless they need more privileges',
    approve: 'Approve',
    approveAndAdd: 'Approve and add',
    addButton: 'Add',
  },
} as const;
