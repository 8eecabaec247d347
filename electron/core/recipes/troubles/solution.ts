import type { RecipeTroubles, SolutionStep, Trouble } from './trouble.ts';

/** Model repairs, by the name of their trouble. */
export type Solutions = Readonly<Record<string, readonly SolutionStep[]>>;

/** Returns the troubles, with these model repairs in their challenges. A challenge that has one already keeps it. */
export const addSolutions = (troubles: readonly Trouble[], solutions: Solutions): readonly Trouble[] =>
  troubles.map((trouble) => {
    const { name, challenge } = trouble;
    const solution = challenge?.solution ?? solutions[name];
    return challenge === undefined || solution === undefined
      ? trouble
      : { ...trouble, challenge: { ...challenge, solution } };
  });

/**
 * Completes a built-in recipe's troubles for challenges.
 * @param worksOnSurvivor see `ClientScripts.worksOnSurvivor`
 */
export const withSolutions = (
  recipeTroubles: RecipeTroubles,
  solutions: Solutions,
  worksOnSurvivor?: string,
): RecipeTroubles => ({
  ...recipeTroubles,
  client: { ...recipeTroubles.client, ...(worksOnSurvivor !== undefined && { worksOnSurvivor }) },
  troubles: addSolutions(recipeTroubles.troubles, solutions),
});

/**
 * Builds the model repair of a service that was stopped on a follower.
 * @param subject what the service is, at the start of a sentence
 */
export const buildStartSolution = (subject: string, startCommand: string): readonly SolutionStep[] => [
  {
    on: 'follower',
    why: `${subject} was stopped on $follower, and did not crash, so nothing starts it again. Its configuration and data are intact.`,
    run: startCommand,
  },
];

/** Builds the model repairs of the troubles that every service of a recipe folder gets. */
export const buildServiceSolutions = (service: string): Solutions => ({
  [`${service}-stopped`]: buildStartSolution(`The service ${service}`, `systemctl start ${service}`),
  [`${service}-crashes`]: [
    {
      on: 'follower',
      why: `The script that starts ${service} reads a file that does not exist, and ends before it reaches the server. A restart runs the same script, so that line has to go.`,
      run: `sed -i /missing.conf/d /etc/service/${service}/script && systemctl restart ${service}`,
    },
  ],
});
