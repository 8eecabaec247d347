/**
 * Stores in the browser how long the last run of each kind, recipe and node count took, in milliseconds, so that the
 * next one can show an estimate.
 */
export class RunDurationStore {
  constructor(private readonly storage: Pick<Storage, 'getItem' | 'setItem'>) {}

  get(kind: string, recipe: string, nodeCount: number): number | null {
    const stored = Number(this.storage.getItem(getStorageKey(kind, recipe, nodeCount)));
    return Number.isFinite(stored) && stored > 0 ? stored : null;
  }

  set(kind: string, recipe: string, nodeCount: number, durationMs: number): void {
    this.storage.setItem(getStorageKey(kind, recipe, nodeCount), String(Math.round(durationMs)));
  }
}

function getStorageKey(kind: string, recipe: string, nodeCount: number): string {
  return `quorate.took.${kind}.${recipe}.${nodeCount}`;
}
