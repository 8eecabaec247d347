import * as v from 'valibot';

/** The input of a call or a topic that is about one lab. */
export const labNameInput = v.strictObject({ lab: v.string() });
/** The input of a call or a topic that is about one run. */
export const runIdInput = v.strictObject({ runId: v.string() });
/** The input of a call or a topic that is about one terminal. */
export const terminalIdInput = v.strictObject({ terminalId: v.string() });
/**
 * The field that names a walkthrough: one that ships with Quorate, e.g. `first-lab`, or the absolute path of a file.
 */
export const walkthroughNameField = { name: v.pipe(v.string(), v.maxLength(4096)) };
/** The fields of a call that changes a lab. `force` skips the guard's refusal of a change that would lose writes. */
export const labAndForceFields = { lab: v.string(), force: v.optional(v.boolean()) };
