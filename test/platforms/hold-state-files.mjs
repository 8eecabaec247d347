/**
 * hold-state-files.mjs MARKER
 * Acts as a virus scanner under Wine. It opens all of Quorate's state files, and creates the file MARKER. When Quorate
 * has tried for a second to replace one of them, it closes them, waits for the replacement, and prints the file's path.
 */
import { closeSync, existsSync, openSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';

const files = readdirSync(join(process.env.LOCALAPPDATA, 'Quorate'), { recursive: true, withFileTypes: true })
  .filter((entry) => entry.isFile())
  .map(({ parentPath, name }) => join(parentPath, name))
  .map((path) => ({ path, fd: openSync(path, 'r') }));
writeFileSync(process.argv[2], '');

async function waitFor(what, find) {
  for (const deadlineAt = Date.now() + 60_000; Date.now() < deadlineAt; await setTimeout(20)) {
    const found = find();
    if (found) return found;
  }
  throw new Error(`Timed out waiting for ${what}. Files: ${files.map(({ path }) => path).join(', ')}`);
}

const { path } = await waitFor('a new version of a file', () => files.find((file) => existsSync(`${file.path}.next`)));
const { ino: draftId } = statSync(`${path}.next`, { bigint: true });
await setTimeout(1000);
if (!existsSync(`${path}.next`)) throw new Error(`${path} was replaced while it was open.`);
for (const file of files) closeSync(file.fd);
await waitFor(`the replacement of ${path}`, () => statSync(path, { bigint: true }).ino === draftId);
console.log(path);
