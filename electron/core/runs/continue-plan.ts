import type { ConductedRun, RunPlan } from './run-plan.ts';

/** Work that follows a plan. */
export type Continuation = Required<Pick<RunPlan, 'conductedRun'>> & Pick<RunPlan, 'getLoadResult'>;

/**
 * Continues a plan, and all plans that follow it, with further work. If that fails, nothing before it is undone.
 * @param findContinuation is called once everything before has succeeded, and returns null if nothing is left to do
 */
export function continuePlan(plan: RunPlan, findContinuation: () => Promise<Continuation | null>): RunPlan {
  const { kind, lab, title, snapshot, planNext, conductedRun } = plan;
  if (planNext !== undefined)
    return { ...plan, planNext: async () => continuePlan(await planNext(), findContinuation) };
  if (conductedRun === undefined)
    return {
      ...plan,
      planNext: async () => {
        await plan.onDone?.();
        const identity = { kind, lab, title, ...(snapshot !== undefined && { snapshot }) };
        return {
          ...identity,
          steps: [],
          ...(await findContinuation()),
          replan: async () => null,
          closeTerminals: () => 0,
        };
      },
    };
  let current = conductedRun;
  const both: ConductedRun = {
    conduct: async (conductor) => {
      await conductedRun.conduct(conductor);
      const next = (await findContinuation())?.conductedRun;
      current = next ?? current;
      await next?.conduct(conductor);
    },
    isRolledBack: () => current.isRolledBack(),
    get recoveryAdvice() {
      return current.recoveryAdvice;
    },
  };
  return { ...plan, conductedRun: both };
}
