import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundlePrograms } from '../bundle.mjs';

const entryPointsByProgram = { oaconfig: 'src/oaconfig.ts', 'oa-agent': 'src/agent.ts' };

/** Bundles the programs that run in the nodes of the openATTIC image. */
export const buildNodePrograms = () => bundlePrograms(dirname(fileURLToPath(import.meta.url)), entryPointsByProgram);

const isRunAsScript = process.argv[1] === fileURLToPath(import.meta.url);
if (isRunAsScript) await buildNodePrograms();
