import { join } from 'node:path';
import { LabError } from '../../../../shared/errors.ts';
import { StateFile } from '../../../lib/state/state-file.ts';

/** Characters that a file name cannot have on one of the systems. */
const impossible = /[\\/:*?"<>|\p{Cc}]/gu;

/** The folder with walkthroughs that Quorate keeps for the user: copies from browsers, and recorded drafts. */
export class FileStore {
  constructor(private readonly folder: string) {}

  /**
   * Keeps a file, in place of an earlier one with this name. Returns its path.
   * @throws LabError 'input/invalid' if it is not Markdown, Error of the file system if it cannot be written
   */
  async keep(fileName: string, content: string | Uint8Array): Promise<string> {
    const name = fileName.replaceAll(impossible, '_');
    if (!/.\.(?:md|markdown)$/i.test(name))
      throw new LabError('input/invalid', `${fileName} is not a walkthrough.`, {
        field: 'fileName',
        fix: 'Walkthroughs are Markdown files, whose names end with .md.',
      });
    const path = join(this.folder, name);
    await new StateFile(path).write(content);
    return path;
  }

  /** Keeps a draft under a name that is still free, e.g. `microovn-1-2.md`. Returns its path. */
  async keepDraft(lab: string, text: string): Promise<string> {
    for (let number = 1; ; number += 1) {
      const path = join(this.folder, `${lab}${number === 1 ? '' : `-${number}`}.md`);
      if (await new StateFile(path).create(text)) return path;
    }
  }
}
