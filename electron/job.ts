import { toWireError } from '../shared/errors.ts';
import { jobNames } from './backend/start-job.ts';
import { createWorkbench } from './backend/workbench.ts';

/**
 * The entry point of the background process that `startJob` starts, as `job.js JOB LAB`. It runs one job for one lab. A
 * failure is logged to stderr, unless it only means that the lab has been destroyed.
 */
const [name, lab = ''] = process.argv.slice(2);
const job = jobNames.find((one) => one === name);
if (job === undefined) throw new Error(`There is no job "${name}".`);
const workbench = createWorkbench();
try {
  await workbench.runJob(job, lab);
} catch (error) {
  const { code, message } = toWireError(error);
  // 'input/unknown' is the error code for a lab that does not exist.
  const isLabDestroyed = code === 'input/unknown';
  if (!isLabDestroyed) process.stderr.write(`${new Date().toISOString()} ${job} ${lab}: ${message}\n`);
}
await workbench.close();
process.exit();
