/**
 * Re-exports the implementations of the commands. `program.ts` and the `*-verbs.ts` files only declare the commands and
 * import this module lazily, so that `--help`, `--version` and `exec` do not have to load it.
 */
export { capture } from './capture/capture.ts';
export { checkChallenge, giveUpChallenge, hintAtChallenge } from './challenges/play.ts';
export { challenge } from './challenges/start.ts';
export { cutPower, disk } from './labs/disk.ts';
export { addMember, change, finish, removeMember, replaceMember } from './labs/change.ts';
export { candidates, verbsOf } from './machine/complete.ts';
export { apply } from './labs/apply.ts';
export { exportLab } from './labs/export.ts';
export { forward } from './nodes/forward.ts';
export { loadData, saveData } from './labs/data.ts';
export { deploy } from './labs/deploy.ts';
export { destroy } from './labs/destroy.ts';
export { doAction } from './labs/do.ts';
export { doctor } from './machine/doctor.ts';
export { drill } from './labs/drill.ts';
export { events } from './labs/events.ts';
export { experiment } from './labs/experiment.ts';
export { files } from './labs/files.ts';
export { inspect } from './labs/inspect.ts';
export { list } from './labs/labs.ts';
export { heal, link, partition } from './labs/link.ts';
export { logs } from './nodes/logs.ts';
export { graph, trace } from './labs/network.ts';
export { newRecipe } from './recipes/new.ts';
export { prove } from './labs/prove.ts';
export { addRecipe, showRecipe } from './recipes/add.ts';
export { removeRecipe } from './recipes/remove.ts';
export { report } from './labs/report.ts';
export { shell } from './nodes/shell.ts';
export { recipes, script } from './labs/show.ts';
export { listSnapshots, removeSnapshot, restoreSnapshot, takeSnapshot } from './labs/snapshot.ts';
export { testRecipe } from './recipes/test.ts';
export { validate } from './labs/validate.ts';
export { wait } from './labs/wait.ts';
export { importWalkthrough } from './walkthroughs/import.ts';
export { recordWalkthrough } from './walkthroughs/record.ts';
export { listWalkthroughs, startWalkthrough } from './walkthroughs/start.ts';
export { runWalkthroughFile } from './walkthroughs/run.ts';
