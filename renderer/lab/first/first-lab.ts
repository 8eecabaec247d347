const key = 'quorate.firstLab';

/**
 * Remembers a finished deploy. If it is the first one, its lab suggests first steps.
 * @param isOnly there is no other lab
 */
export function rememberDeploy(storage: Storage, lab: string, isOnly: boolean): void {
  if (read(storage) === null) write(storage, isOnly ? lab : '');
}

/** Whether this is the user's first lab, and its suggestions were not dismissed. */
export function isFirstLab(storage: Storage, lab: string): boolean {
  return read(storage) === lab;
}

/** Dismisses the suggestions for good. */
export function dismissFirstLab(storage: Storage): void {
  write(storage, '');
}

/**
 * Name of the first lab; empty once dismissed, null before the first deploy. Without storage, nothing is ever
 * suggested.
 */
function read(storage: Storage): string | null {
  try {
    return storage.getItem(key);
  } catch {
    return '';
  }
}

function write(storage: Storage, lab: string): void {
  try {
    storage.setItem(key, lab);
  } catch {
    return;
  }
}
