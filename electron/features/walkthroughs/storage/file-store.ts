import { join } from 'node:path';
import { LabError } from '../../../../shared/errors.ts';
import { StateFile } from '../../../lib/state/state-file.ts';

/** The characters that a file name cannot contain on at least one supported operating system. */
const forbiddenCharacters = /[\\/:*?"<>|\p{Cc}]/gu;

/** The folder in which Quorate stores walkthroughs for the user: files uploaded from a browser, and recorded drafts. */
export class WalkthroughFileStore {
  constructor(private readonly folder: string) {}

  /**
   * Stores a file, replacing an earlier one with this name, and returns its path.
   * @throws LabError 'input/invalid' if it is not Markdown, or the file system's Error if it cannot be written
   */
  async store(fileName: string, content: string | Uint8Array): Promise<string> {
    const name = fileName.replaceAll(forbiddenCharacters, '_');
    if (!/.\.(?:md|markdown)$/i.test(name))
      throw new LabError('input/invalid', `${fileName} is not a walkthrough.`, {
        field: 'fileName',
        fix: 'Walkthroughs are Markdown files, whose names end with .md.',
      });
    const path = join(this.folder, name);
    await new StateFile(path).write(content);
    return path;
  }

  /** Stores a draft under an unused name, e.g. `microovn-1-2.md`, and returns its path. */
  async storeDraft(lab: string, text: string): Promise<string> {
    for (let number = 1; ; number += 1) {
      const path = join(this.folder, `${lab}${number === 1 ? '' : `-${number}`}.md`);
      if (await new StateFile(path).writeIfMissing(text)) return path;
    }
  }
}
