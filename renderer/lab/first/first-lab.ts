const storageKey = 'quorate.firstLab';

/** Stored in place of a lab's name to turn the suggestions off. */
const noFirstLab = '';

/**
 * Records the first finished deploy in the browser's storage, so that the screen of that lab suggests first steps. If
 * other labs exist then, the user is not new, and no lab suggests them.
 */
export function rememberDeploy(storage: Storage, lab: string, isOnlyLab: boolean): void {
  if (readFirstLab(storage) === null) writeFirstLab(storage, isOnlyLab ? lab : noFirstLab);
}

/** Whether this is the user's first lab, and its suggestions were not dismissed. */
export function isFirstLab(storage: Storage, lab: string): boolean {
  return readFirstLab(storage) === lab;
}

/** Dismisses the suggestions permanently. */
export function dismissFirstLab(storage: Storage): void {
  writeFirstLab(storage, noFirstLab);
}

/**
 * Returns the name of the first lab, or null before the first deploy. Returns `noFirstLab` if the suggestions are off
 * or storage is unavailable.
 */
function readFirstLab(storage: Storage): string | null {
  try {
    return storage.getItem(storageKey);
  } catch {
    return noFirstLab;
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
