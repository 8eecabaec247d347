/**
 * The types of the JSON that Quorate prints for scripts, which is a stable interface. They import nothing from the
 * internal model, so that the model can change.
 */
export type * from './advice.ts';
export type * from './application.ts';
export type * from './challenge.ts';
export type * from './common.ts';
export type * from './conditions.ts';
export type * from './data.ts';
export type * from './database.ts';
export type * from './drill.ts';
export type * from './error.ts';
export type * from './evidence.ts';
export type * from './experiment.ts';
export type * from './files.ts';
export type * from './graph.ts';
export type * from './inspection.ts';
export type * from './lab.ts';
export type * from './link.ts';
export type * from './machine.ts';
export type * from './outputs.ts';
export type * from './proof.ts';
export type * from './recipe.ts';
export type * from './recipe-folder.ts';
export type * from './replica.ts';
export type * from './run.ts';
export type * from './snapshot.ts';
export type * from './streams.ts';
export type * from './timer.ts';
export type * from './trace.ts';
export type * from './workloads.ts';
