import type { GuideStepOf } from './guide-step.ts';
import type { NodeCommand } from './step.ts';

/** A step of the product's guide, in a plan. */
export type GuideStep = GuideStepOf<NodeCommand>;

/**
 * Returns commands as one step of the guide.
 * @param mainIndex the command that stands for the step in a list; by default the last one
 */
export const guided = (guide: GuideStep, commands: readonly NodeCommand[], mainIndex = -1): readonly NodeCommand[] =>
  commands.map((command) => ({ ...command, guide, ...(command === commands.at(mainIndex) && { isMain: true }) }));

/** Returns the result, subject and id of a step by which `node` creates the cluster. */
export const bootstrapOf = (node: string, id: string): Pick<GuideStep, 'id' | 'result' | 'subject'> => ({
  id: `${id}:${node}`,
  result: `Bootstrap ${node}`,
  subject: node,
});

/** Returns the result, subject and id of a step by which `node` joins the cluster. */
export const joinOf = (node: string, id: string): Pick<GuideStep, 'id' | 'result' | 'subject'> => ({
  id: `${id}:${node}`,
  result: `Add ${node}`,
  subject: node,
});

/** The `isDone` of a step whose result only its probe can see. */
export const onlyByProbe = (): boolean => false;
