import type { LabConfig } from '../../../shared/model/request.ts';
import { containsPattern } from '../../../shared/text/matches.ts';
import { findCauseLine } from '../../../shared/text/cause-line.ts';
import { sanitiseScriptText } from '../../../shared/text/sanitise-script-text.ts';
import type { FailureExplanation, NodeCommand, Step } from '../steps/step.ts';
import type { LabContext } from './lab.ts';

/** A parameter that Quorate itself depends on. */
export interface ReservedParameter {
  /** The setting of the recipe that changes it instead. Missing if there is none. */
  readonly setting?: string;
}

/**
 * How a recipe passes the key `config` of a lab on to its product. The product validates the values, so a command or
 * step must fail with its message. Values are the user's text: they may only become arguments, variables or input.
 * A secret is a marker until its command starts, so a command that quotes values needs `escapeSecret`.
 */
export interface RecipeConfig {
  /** What the parameters are, as the end of a sentence, e.g. `the parameters of postgresql.conf`. */
  readonly about: string;
  /** E.g. `work_mem=32MB`. */
  readonly example: string;
  /** Returns why Quorate refuses a key, in any spelling that the product accepts, or null if it is the user's. */
  findReserved(key: string): ReservedParameter | null;
  /** Refuses what the product would silently ignore or misread. @throws LabError 'input/*' with a field `config.KEY` */
  check?(config: LabConfig): void;
  /** Returns the commands that configure a new member, before any of its servers starts. They must be idempotent. */
  buildNodeCommands?(node: string, config: LabConfig): readonly NodeCommand[];
  /** Returns the last steps of a deploy, for the parameters that the cluster stores for all its members. */
  planClusterSteps?(lab: LabContext, config: LabConfig): readonly Step[];
}

/** The names of reserved parameters, in which `*` stands for any characters, and the setting that replaces them. */
export interface ReservedPattern {
  readonly pattern: string;
  readonly setting: string | null;
}

/** Implements `RecipeConfig.findReserved` with the first pattern that matches. Case is ignored, and `-` equals `_`. */
export function findReservedParameter(patterns: readonly ReservedPattern[], key: string): ReservedParameter | null {
  // No name contains a space, so the spaces anchor the pattern at both ends.
  const normalise = (name: string) => ` ${name.toLowerCase().replaceAll('_', '-')} `;
  const match = patterns.find(({ pattern }) => containsPattern(normalise(key), normalise(pattern)));
  if (match === undefined) return null;
  return match.setting === null ? {} : { setting: match.setting };
}

/**
 * Returns the `explainFailure` of a command in which the product validates parameters. It quotes the product's message.
 * @param subject what the command validates, as the start of a sentence
 */
export const explainRefusedConfig =
  (node: string, subject = 'Your `config`') =>
  (output: string): FailureExplanation => {
    const cause = sanitiseScriptText(findCauseLine(output));
    return { message: `${subject} was refused on ${node}${cause === '' ? ', without a reason.' : `: ${cause}`}` };
  };
