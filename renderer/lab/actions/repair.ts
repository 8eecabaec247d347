import type { Remedy } from '../../../shared/verdict/remedy.ts';

/** A remedy as a button or a line of a menu. */
export interface Repair {
  readonly id: string;
  readonly title: string;
  readonly remedy: Remedy;
  /** What it can lose or split in this lab. Null if it is safe: only then can it be a primary button. */
  readonly cost: string | null;
  run(): Promise<void>;
}
