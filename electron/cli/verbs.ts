/**
 * Re-exports the implementations of the commands. `program.ts` and the `*-verbs.ts` files only declare the commands and
 * import this module lazily, so that `--help`, `--version` and `exec` do not have to load it.
 */
export { runCaptureCommand } from './capture/capture.ts';
export { checkChallenge, giveUpChallenge, hintAtChallenge } from './challenges/play.ts';
export { runChallengeCommand } from './challenges/start.ts';
export { cutPower, runDiskCommand } from './labs/disk.ts';
export { addMember, runNodeActionCommand, runFinishCommand, removeMember, replaceMember } from './labs/change.ts';
export { listCompletions, listCompletableCommands } from './machine/complete.ts';
export { runApplyCommand } from './labs/apply.ts';
export { exportLab } from './labs/export.ts';
export { runForwardCommand } from './nodes/forward.ts';
export { loadData, saveData } from './labs/data.ts';
export { runDeployCommand } from './labs/deploy.ts';
export { runDestroyCommand } from './labs/destroy.ts';
export { doAction } from './labs/do.ts';
export { runDoctorCommand } from './machine/doctor.ts';
export { runDrillCommand } from './labs/drill.ts';
export { runEventsCommand } from './labs/events.ts';
export { runExperimentCommand } from './labs/experiment.ts';
export { runFilesCommand } from './labs/files.ts';
export { runInspectCommand } from './labs/inspect.ts';
export { runListCommand } from './labs/labs.ts';
export { runHealCommand, runLinkCommand, runPartitionCommand } from './labs/link.ts';
export { runLogsCommand } from './nodes/logs.ts';
export { runGraphCommand, runTraceCommand } from './labs/network.ts';
export { runRecipeNewCommand } from './recipes/new.ts';
export { runProveCommand } from './labs/prove.ts';
export { addRecipe, showRecipe } from './recipes/add.ts';
export { removeRecipe } from './recipes/remove.ts';
export { runRepairCommand } from './repair/repair.ts';
export { runReportCommand } from './labs/report.ts';
export { runApplicationCommand } from './run/run.ts';
export { runShellCommand } from './nodes/shell.ts';
export { runRecipesCommand, runScriptCommand } from './labs/show.ts';
export { listSnapshots, removeSnapshot, restoreSnapshot, takeSnapshot } from './labs/snapshot.ts';
export { testRecipe } from './recipes/test.ts';
export { runValidateCommand } from './labs/validate.ts';
export { runWaitCommand } from './labs/wait.ts';
export { importWalkthrough } from './walkthroughs/import.ts';
export { recordWalkthrough } from './walkthroughs/record.ts';
export { listWalkthroughs, startWalkthrough } from './walkthroughs/start.ts';
export { runWalkthroughFile } from './walkthroughs/run.ts';
