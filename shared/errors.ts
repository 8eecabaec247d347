import type { LabLayer } from './model/lab-layer.ts';
import type { RecipeNeed } from './model/recipe-need.ts';

/**
 * The codes of all errors, in the form `area/problem`. The app decides by the code what to do, shows the message and
 * offers the fix. The command line maps codes to exit codes: `input/*` is 2, `engine/unreachable` and `engine/denied`
 * are 3, the rest 1.
 */
export type ErrorCode =
  | 'input/invalid' // a value is not valid; `field` names it
  | 'input/unknown' // there is no such recipe, lab, node, option or call
  | 'input/taken' // the name is in use
  | 'input/unapproved' // the user has not approved this recipe, one of its needs, or this layer
  | 'engine/unreachable' // no container engine responds
  | 'engine/denied' // this user has no permission to use the engine
  | 'engine/refused' // the engine responded with an error
  | 'engine/not-found' // the engine has no such object
  | 'engine/conflict' // the engine already has an object with this name
  | 'engine/subnet-taken' // the subnet overlaps with an existing network
  | 'image/unavailable' // a node image is missing, and cannot be downloaded or built
  | 'image/build-failed' // building a node image failed; `detail` has the end of the log
  | 'node/not-running' // the node is stopped or paused
  | 'command/failed' // a command in a node ended with a non-zero exit code
  | 'command/timeout' // a command in a node did not end in time
  | 'step/timeout' // a wait timed out; the message contains the last observation
  | 'lab/busy' // another run is changing this lab
  | 'source/unreadable' // the output of a program could not be parsed
  | 'source/silent' // a source did not respond in time
  | 'auth/refused' // the access token is missing or wrong
  | 'door/closed' // the connection between page and backend was closed
  | 'cancelled' // the user cancelled it, or answered a question with no
  | 'internal'; // an unexpected error, usually a bug in Quorate

/**
 * Distinguishes errors with the same code, for Quorate's own use. Unlike codes, reasons are not a stable interface for
 * scripts.
 */
export type ErrorReason =
  | 'no-listener' // nobody listens on a socket
  | 'no-response' // the request has timed out
  | 'engine-timeout' // the engine has not responded in time, which says nothing about a node
  | 'other-certificate' // the server has another certificate than the client expects
  | 'loses-data' // the guard has refused it, and `force` would accept the loss
  | 'open-password-file' // the client ignores its password, since others can read it
  | 'no-password' // the client has no password to log in with
  | 'lab-replaced' // the lab was destroyed, and another one has its name
  | 'old-lab-remains' // the new lab of a replacement works, but the old one could not be deleted
  | 'empty-file' // a user's file is empty
  | 'no-machines'; // the lab needs virtual machines, and would not get them

/**
 * The `field` of an error about an action of a recipe. JSON output calls an action `flow`, and scripts rely on this
 * value.
 */
export const actionField = 'flow';

/** A position in a text. Both numbers count from 1. */
export interface TextPosition {
  readonly line: number;
  readonly column: number;
}

/** An error as plain data, as it is sent to clients. */
export interface WireError {
  readonly code: ErrorCode;
  /** One sentence that says what is wrong. */
  readonly message: string;
  /** How to fix it. Commands to copy are in backticks. */
  readonly fix?: string;
  /** Distinguishes the error from others with the same code. */
  readonly reason?: ErrorReason;
  /** A valid value for `field`, which a form can fill in. `fix` names it. */
  readonly suggestion?: string;
  /** The invalid input, e.g. `nodes`, or `line 4: nodes` for a lab file. */
  readonly field?: string;
  /** Where the error is, if the input is a text with several lines, e.g. a preseed or a lab file. */
  readonly at?: TextPosition;
  /** The output of the program or the error of the engine, with masked secrets. */
  readonly detail?: string;
  /** The further errors, if several inputs were wrong. Each is about another `field`, or another position in it. */
  readonly others?: readonly WireError[];
  /** With `input/unapproved`: the hash of the recipe version that the user has to review and approve. */
  readonly recipeVersion?: string;
  /** With `input/unapproved`: the need of a built-in recipe that the user has to allow. */
  readonly needToAllow?: RecipeNeed;
  /** With `input/unapproved`: the layer that the user has to review and approve. */
  readonly layerToApprove?: LabLayer;
}

export interface LabErrorOptions {
  readonly cause?: unknown;
  readonly fix?: string;
  readonly reason?: ErrorReason | undefined;
  readonly suggestion?: string;
  readonly field?: string;
  readonly at?: TextPosition;
  readonly detail?: string;
  readonly others?: readonly WireError[];
  readonly recipeVersion?: string;
  readonly needToAllow?: RecipeNeed;
  readonly layerToApprove?: LabLayer;
}

/** The error class of Quorate. Any other error is a bug, and is sent to clients as `internal`. */
export class LabError extends Error {
  override readonly name = 'LabError';
  readonly fix: string | undefined;
  readonly reason: ErrorReason | undefined;
  readonly suggestion: string | undefined;
  readonly field: string | undefined;
  readonly at: TextPosition | undefined;
  readonly detail: string | undefined;
  readonly others: readonly WireError[] | undefined;
  readonly recipeVersion: string | undefined;
  readonly needToAllow: RecipeNeed | undefined;
  readonly layerToApprove: LabLayer | undefined;

  constructor(
    readonly code: ErrorCode,
    message: string,
    options: LabErrorOptions = {},
  ) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.fix = options.fix;
    this.reason = options.reason;
    this.suggestion = options.suggestion;
    this.field = options.field;
    this.at = options.at;
    this.detail = options.detail;
    this.others = options.others;
    this.recipeVersion = options.recipeVersion;
    this.needToAllow = options.needToAllow;
    this.layerToApprove = options.layerToApprove;
  }
}

/** Builds the {@link LabErrorOptions} for an error whose fix is to use another value. */
export const suggestValue = (value: string | number): { readonly fix: string; readonly suggestion: string } => ({
  fix: `Use ${value}`,
  suggestion: String(value),
});

/** Converts any thrown value to plain data. An `AbortError` becomes `cancelled`. */
export function toWireError(thrown: unknown): WireError {
  if (thrown instanceof LabError) {
    return {
      code: thrown.code,
      message: thrown.message,
      ...(thrown.fix === undefined ? {} : { fix: thrown.fix }),
      ...(thrown.reason === undefined ? {} : { reason: thrown.reason }),
      ...(thrown.suggestion === undefined ? {} : { suggestion: thrown.suggestion }),
      ...(thrown.field === undefined ? {} : { field: thrown.field }),
      ...(thrown.at === undefined ? {} : { at: thrown.at }),
      ...(thrown.detail === undefined ? {} : { detail: thrown.detail }),
      ...(thrown.others === undefined ? {} : { others: thrown.others }),
      ...(thrown.recipeVersion === undefined ? {} : { recipeVersion: thrown.recipeVersion }),
      ...(thrown.needToAllow === undefined ? {} : { needToAllow: thrown.needToAllow }),
      ...(thrown.layerToApprove === undefined ? {} : { layerToApprove: thrown.layerToApprove }),
    };
  }
  if (thrown instanceof Error && thrown.name === 'AbortError') return { code: 'cancelled', message: 'Cancelled.' };
  return { code: 'internal', message: thrown instanceof Error ? thrown.message : String(thrown) };
}

/** The inverse of {@link toWireError}, for clients. */
export function fromWireError(wire: WireError): LabError {
  return new LabError(wire.code, wire.message, wire);
}

/** For the `default` case of a `switch` over a union. Does not compile if a case is missing. */
export function assertNever(value: never): never {
  throw new LabError('internal', `Unknown case: ${JSON.stringify(value)}`);
}
