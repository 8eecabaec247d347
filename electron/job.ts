import { toWireError } from '../shared/errors.ts';
import { jobNames } from './backend/start-job.ts';
import { createWorkbench } from './backend/workbench.ts';

/** Entry of the process that `startJob` starts: `job.js JOB LAB`. */
const [name, lab = ''] = process.argv.slice(2);
const job = jobNames.find((one) => one === name);
if (job === undefined) throw new Error(`There is no job "${name}".`);
const workbench = createWorkbench();
try {
  await workbench.runJob(job, lab);
} catch (error) {
  const { code, message } = toWireError(error);
  const isDestroyed = code === 'input/unknown';
  if (!isDestroyed) process.stderr.write(`${new Date().toISOString()} ${job} ${lab}: ${message}\n`);
}
await workbench.close();
process.exit();
