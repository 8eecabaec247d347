import type { Remedy } from '../../../shared/verdict/remedy.ts';

/** A remedy for the open lab, prepared for use as a button or a menu item. */
export interface RepairOption {
  readonly id: string;
  readonly title: string;
  readonly remedy: Remedy;
  /**
   * A warning about the data loss or split brain that the remedy can cause in this lab. Null if it is safe, and only
   * then may it be a primary button.
   */
  readonly riskWarning: string | null;
  run(): Promise<void>;
}
