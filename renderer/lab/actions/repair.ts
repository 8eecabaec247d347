import type { Remedy } from '../../../shared/verdict/remedy.ts';

/** A remedy as a button or a line of a menu. */
export interface Repair {
  readonly id: string;
  readonly title: string;
  readonly remedy: Remedy;
  /** It would make a second primary, so it is never a primary button. */
  readonly isRisky?: true;
  run(): Promise<void>;
}
