// @ts-check
/** Checks the shell and Perl files of the project, apart from those in `unchecked-scripts.txt`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkScripts } from './script-checks.mjs';

const exempt = readFileSync(join(import.meta.dirname, 'unchecked-scripts.txt'), 'utf8').match(/^[^#\n].*/gm) ?? [];
const problems = checkScripts(join(import.meta.dirname, '..', '..'), exempt);
for (const problem of problems) console.error(problem);
process.exitCode = problems.length === 0 ? 0 : 1;
