/**
 * `npm run record`: stages each trouble of the named recipes in a real lab, and renews its recording of observations if
 * the test passes.
 */
import { parseScriptOptions, exitWithUsage } from './options.mjs';
import { runResumable } from './resumable-run.mjs';
import { recipeSuites } from './suites.mjs';
import { recipeNames } from './test-parts.mjs';

const usage = `Usage: npm run record -- RECIPE…              renews the recordings of these recipes
       npm run record -- --all                renews all recordings, which takes hours
       npm run record -- --missing [RECIPE…]  only records the troubles that have no recording

To renew one recording, delete its file and use --missing.
Recipes: ${recipeNames.join(', ')}`;

const { flags, names } = parseScriptOptions(['missing', 'all'], usage);
const unknownRecipe = names.find((name) => !recipeNames.includes(name));
if (unknownRecipe !== undefined) exitWithUsage(`Unknown recipe "${unknownRecipe}".`, usage);
if (flags.size === 0 && names.length === 0) exitWithUsage('Say what to record.', usage);
process.env['RECORD'] = flags.has('missing') ? 'missing' : 'all';
await runResumable(`record-${process.env['RECORD']}`, recipeSuites(names.length > 0 ? names : recipeNames), []);
