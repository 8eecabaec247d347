import type { ErrorCode } from '../errors.ts';

/** Why a command has failed. */
export interface Failure {
  readonly code: ErrorCode;
  /** One sentence that says what is wrong. */
  readonly message: string;
  /** How to fix it. Commands to copy are in backticks. */
  readonly fix?: string;
  /** The invalid input, e.g. `nodes`, or `line 4: nodes` for a lab file. */
  readonly field?: string;
  /** Where the error is, if the input is a text with several lines, e.g. a preseed or a lab file. */
  readonly at?: TextPosition;
  /** The output of the program or the error of the engine, with masked secrets. */
  readonly detail?: string;
  /** The other errors, if several inputs were wrong. Each has another `field`, or another place in it. */
  readonly others?: readonly Failure[];
  /** With `input/unapproved`: the hash of the version that is not approved. */
  readonly recipeVersion?: string;
}

/** A place in a text. Both numbers count from 1. */
export interface TextPosition {
  readonly line: number;
  readonly column: number;
}
