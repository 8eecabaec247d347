import { watch } from 'node:fs';
import { basename, dirname } from 'node:path';
import { toWireError } from '../../../../shared/errors.ts';
import { listRequestedLabs } from '../../../../shared/walkthrough/rights.ts';
import type { Walkthrough, WalkthroughFile } from '../../../../shared/walkthrough/walkthrough.ts';
import type { RequestContext } from '../../../core/requests/request.ts';
import { readWalkthrough } from '../parsing/read-walkthrough.ts';
import {
  isUserWalkthroughPath,
  resolveWalkthroughPath,
  shippedWalkthroughsFolder,
  listShippedWalkthroughs,
  readWalkthroughText,
} from './shipped.ts';
import { listStepChecks, listCommandBlocks } from '../tasks.ts';
import { parseCheckCondition } from '../checks/conditions.ts';
import { findNeededRecipe } from '../needed-recipe.ts';
import { withBaseDirectory } from '../../../core/recipes/catalogue.ts';

/** The delay between a change of a file and reading it, because editors write a file in several steps. */
const debounceMs = 100;

/** Reads, parses and watches the files of walkthroughs, both shipped ones and the user's. */
export class WalkthroughFiles {
  constructor(
    private readonly recipes: RequestContext['recipes'],
    private readonly shippedFolder = shippedWalkthroughsFolder,
  ) {}

  /** Returns the names of the shipped walkthroughs, in the order in which they are shown. */
  listShippedNames(): Promise<readonly string[]> {
    return listShippedWalkthroughs(this.shippedFolder);
  }

  /**
   * Reads and parses a walkthrough. Validation errors are part of the result.
   * @throws LabError 'input/unknown' | 'input/invalid' if there is no such file
   */
  async read(name: string): Promise<WalkthroughFile> {
    const path = await resolveWalkthroughPath(name, this.shippedFolder);
    const recipes = withBaseDirectory(this.recipes, dirname(path));
    const { walkthrough, problems, warnings } = readWalkthrough(await readWalkthroughText(path), recipes);
    return {
      walkthrough,
      problems,
      warnings,
      ...(walkthrough === null
        ? {}
        : { labs: listRequestedLabs(walkthrough, (needs) => findNeededRecipe(recipes, needs)) }),
      shipped: !isUserWalkthroughPath(name),
      commands: walkthrough === null ? [] : listRunnableCommands(walkthrough),
    };
  }

  /** Calls `onFile` with the parsed file, and again after each change. Returns a function that stops watching. */
  watch(name: string, onFile: (file: WalkthroughFile) => void): () => void {
    let debounceTimer: NodeJS.Timeout | null = null;
    let isWatching = true;
    let lastSentJson = '';
    const readAndSend = async () => {
      const file = await this.read(name).catch((thrown: unknown): WalkthroughFile => {
        const { message } = toWireError(thrown);
        return {
          walkthrough: null,
          problems: [{ line: 1, column: 1, message }],
          shipped: !isUserWalkthroughPath(name),
          commands: [],
        };
      });
      // A pending timer means that the file changed while it was read, so the result may be incomplete. Discard it,
      // since the timer reads the file again.
      if (debounceTimer !== null) return;
      const fileJson = JSON.stringify(file);
      if (isWatching && fileJson !== lastSentJson) onFile(file);
      lastSentJson = fileJson;
    };
    const watcherPromise = resolveWalkthroughPath(name, this.shippedFolder).then((path) => {
      if (!isWatching) return null;
      // Watch the folder instead of the file, because many editors replace the file.
      return watch(dirname(path), { persistent: false }, (_event, changedFileName) => {
        if (changedFileName !== null && changedFileName !== basename(path)) return;
        debounceTimer ??= setTimeout(() => {
          debounceTimer = null;
          void readAndSend();
        }, debounceMs);
      }).on('error', () => undefined);
    });
    // Read the file even if it cannot be watched, so that `onFile` learns what is wrong with it.
    void watcherPromise.then(readAndSend, readAndSend);
    return () => {
      isWatching = false;
      if (debounceTimer !== null) clearTimeout(debounceTimer);
      void watcherPromise.then((watcher) => watcher?.close()).catch(() => undefined);
    };
  }
}

/**
 * Lists every command that a walkthrough can run in a lab, for the user to confirm. The commands of checks run
 * automatically, whereas the user starts the others.
 */
export function listRunnableCommands({ steps }: Walkthrough): WalkthroughFile['commands'] {
  return steps.flatMap(({ blocks }) => [
    ...listCommandBlocks(blocks).map(({ node, text }) => ({ on: node ?? 'quorate', text, runsAutomatically: false })),
    ...listStepChecks(blocks).flatMap((check) => {
      const condition = parseCheckCondition(check.condition);
      if (typeof condition === 'string' || condition.kind === 'view') return [];
      return [{ on: condition.node, text: condition.command, runsAutomatically: true }];
    }),
  ]);
}
