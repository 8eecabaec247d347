import type { Setting } from '../../../../shared/model/request.ts';
import type { RecipeFile } from '../../../core/recipe-folders/format/recipe-file.ts';
import type { RecipeUnderTest } from '../scripted/recipe-under-test.ts';
import type { WriteLoss } from '../scripted/canary-client.ts';
import type { LabFixture } from './lab/lab-fixture.ts';
import type { CaseCheck } from './report.ts';
import type { JudgedMoment } from './moment.ts';

/**
 * What one case of `quorate recipe test` works with: the recipe, a lab fixture, and callbacks for its results and
 * progress.
 */
export interface CaseContext<R extends RecipeUnderTest = RecipeUnderTest> {
  /** The id of the case. */
  readonly id: string;
  readonly recipe: R;
  /** Deploys and holds the lab in which the case runs. */
  readonly labFixture: LabFixture;
  /** Skips the kills after which the headline promises nothing. They take longest, and can only end in a warning. */
  readonly skipsUnpromisedKills: boolean;
  /** The kills that any case of this run has begun, each with the id of that case, so that none is repeated. */
  readonly triedKills: Map<string, string>;
  /**
   * Skips the kills of a trouble for which it must be staged a second time, or which wait for a failover that never
   * comes.
   */
  readonly skipsSlowKills: boolean;
  reportCheck(check: CaseCheck): void;
  /** Receives each view that the case judges, so that it can be recorded. */
  onJudgedMoment(moment: JudgedMoment): void;
  /** Reports what the case is currently doing. */
  reportProgress(text: string): void;
}

/** One case of a recipe test, which is one line of `quorate recipe test --list`. Each case can run alone. */
export interface RecipeTestCase<R extends RecipeUnderTest = RecipeUnderTest> {
  /** `GROUP/NAME`. */
  readonly id: string;
  readonly title: string;
  /** Set if the case is part of a quick run. */
  readonly isInQuickRun?: true;
  /** The settings that its lab gets in addition, which can need the user's consent. */
  readonly settings?: Readonly<Record<string, Setting>> | undefined;
  /** Runs the case. @throws LabError if a step of the recipe fails, which fails the case; 'cancelled', 'engine/*' */
  readonly run: (context: CaseContext<R>) => Promise<void>;
}

/** The context of the cases that test the scripts of a recipe folder. */
export type FolderCaseContext = CaseContext<RecipeFile>;
/** A case that only applies to a recipe folder, not to a built-in recipe. */
export type FolderCase = RecipeTestCase<RecipeFile>;

/**
 * Builds a check that either passes or fails.
 * @param what what is checked
 * @param claimed the expected outcome
 * @param failure what happened instead; null if the outcome was as expected
 */
export function buildCheck(
  what: string,
  claimed: string,
  failure: string | WriteLoss | null,
  details: readonly string[] = [],
): CaseCheck {
  if (failure === null) return { what, claimed, happened: 'as claimed', result: 'passed' };
  return {
    what,
    claimed,
    ...(typeof failure === 'string' ? { happened: failure } : failure),
    result: 'failed',
    details,
  };
}
