/** `npm run record [--missing] [RECIPE…]`: stages troubles in real labs, and renews the recordings of those that pass. */
import { runResumable } from './resumable-run.mjs';
import { say } from './say.mjs';
import { recipeSuites } from './suites.mjs';
import { recipeNames } from './test-parts.mjs';
import { yesFlags } from './permission.mjs';

const words = process.argv.slice(2);
const named = words.filter((word) => word !== '--missing' && !yesFlags.includes(word));
const unknown = named.find((name) => !recipeNames.includes(name));
if (unknown !== undefined) {
  say(`Unknown recipe "${unknown}". Available: "${recipeNames.join('", "')}".`);
  process.exit(2);
}
process.env['RECORD'] = words.includes('--missing') ? 'missing' : 'all';
await runResumable(`record-${process.env['RECORD']}`, recipeSuites(named.length > 0 ? named : recipeNames), []);
