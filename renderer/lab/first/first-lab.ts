const storageKey = 'quorate.firstLab';

/**
 * Records a finished deploy in the browser's storage. Only the first deploy is recorded. If no other lab exists then,
 * the screen of the deployed lab suggests first steps. Otherwise the user is not new, and an empty name is stored, so
 * that no lab suggests them.
 * @param isOnly whether there is no other lab
 */
export function rememberDeploy(storage: Storage, lab: string, isOnly: boolean): void {
  if (readFirstLab(storage) === null) writeFirstLab(storage, isOnly ? lab : '');
}

/** Whether this is the user's first lab, and its suggestions were not dismissed. */
export function isFirstLab(storage: Storage, lab: string): boolean {
  return readFirstLab(storage) === lab;
}

/** Dismisses the suggestions permanently. */
export function dismissFirstLab(storage: Storage): void {
  writeFirstLab(storage, '');
}

/**
 * Returns the name of the first lab: empty once dismissed, and null before the first deploy. If storage is unavailable
 * it returns an empty string, so that nothing is ever suggested.
 */
function readFirstLab(storage: Storage): string | null {
  try {
    return storage.getItem(storageKey);
  } catch {
    return '';
  }
}

function writeFirstLab(storage: Storage, lab: string): void {
  try {
    storage.setItem(storageKey, lab);
  } catch {
    // Storage is unavailable, and `readFirstLab` then suggests nothing.
    return;
  }
}
