import { maxUserFileBytes } from '../../shared/model/checked-file.ts';
import type { LabFileUpload } from '../../shared/model/lab-file.ts';
import { toBase64 } from '../lib/base64.ts';
import { chooseFile } from '../lib/chosen-file.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { words } from '../lib/words.ts';

/** Lets the user choose a lab file, and opens the dialog that shows what it would change in a lab. */
export async function chooseLabFileToApply(shell: Shell, lab: string): Promise<void> {
  const choosing = chooseFile('application/yaml', ['.yaml', '.yml', '.json'], /* needs a handle */ false);
  const file = (await shell.awaitOrShowError(choosing))?.file;
  if (file !== undefined) shell.labDialogs.open({ kind: 'apply-lab-file', lab, file });
}

/** Reads a lab file for the backend. @throws Error if it is too large, or cannot be read */
export async function readLabFileUpload(shell: Shell, lab: string, file: File): Promise<LabFileUpload> {
  if (file.size > maxUserFileBytes) throw new Error(words.home.fileTooLarge(maxUserFileBytes / 1024));
  const content = toBase64(new Uint8Array(await file.arrayBuffer()));
  const path = shell.desktop?.pathOf(file) ?? '';
  return { lab, content, fileName: file.name, ...(path === '' ? {} : { path }) };
}
