import { describe, expect, test } from 'vitest';
import type { LabView } from '../../shared/model/lab.ts';
import type { RecipeInfo } from '../../shared/model/recipe.ts';
import { findRootCause, foldWarnings, type Warning } from '../../shared/model/warning.ts';
import { formatRemedyCommand, getRemedyKey, isNodeRemoval, type Remedy } from '../../shared/verdict/remedy.ts';
import { listRepairs } from '../../shared/verdict/repairs.ts';
import { withRootCauses } from '../../shared/verdict/root-causes.ts';
import { summariseVerdict } from '../../shared/verdict/summary.ts';
import { quorateRecipes } from '../fakes/quorate-recipes.ts';
import { hasRecording, readRecording } from './recording.ts';
import { replayView } from './replay.ts';
import { getRecipeSubject } from './subjects.ts';

// Holds every recorded view to the rules of "Causes and consequences" in docs/contributing/diagnosis.md.

type Rule = (view: LabView, recipe: RecipeInfo) => readonly string[];

const describeWarning = ({ code, node = '' }: Warning) => `${code} ${node}`;
const describeRemedy = (remedy: Remedy) => formatRemedyCommand('LAB', remedy);
const isOfferedBy = (remedy: Remedy) => (warning: Warning) =>
  warning.remedies?.some((own) => getRemedyKey(own) === getRemedyKey(remedy)) === true;

/** Each rule returns its violations. */
const rules: Readonly<Record<string, Rule>> = {
  'a consequence names a root cause that matters': ({ warnings }) =>
    warnings
      .filter((warning) => {
        const cause = findRootCause(warning, warnings);
        if (cause === null) return warning.followsFrom !== undefined;
        return cause.informational === true && warning.informational !== true;
      })
      .map(describeWarning),

  'linking a view again changes nothing': (view) =>
    JSON.stringify(withRootCauses(view).warnings) === JSON.stringify(view.warnings) ? [] : ['the warnings differ'],

  'no repair of a consequence comes before that of its cause': (view, { actions }) => {
    const repairs = listRepairs(view, actions).filter((remedy) => !('caution' in remedy));
    return foldWarnings(view.warnings).flatMap(({ warning, consequences }) => {
      const ownIndex = repairs.findIndex((remedy) => isOfferedBy(remedy)(warning));
      return repairs
        .slice(0, Math.max(0, ownIndex))
        .filter((remedy) => consequences.some(isOfferedBy(remedy)))
        .map(describeRemedy);
    });
  },

  'no repair starts what runs': (view, { actions }) => {
    const runs = (name: string) => view.nodes.some((node) => node.name === name && node.state === 'running');
    const servesAll = (name: string) =>
      view.databases.every(({ replicas }) => replicas.every(({ node, answers }) => node !== name || answers));
    return listRepairs(view, actions)
      .filter((remedy) => {
        if (remedy.do === 'start' || remedy.do === 'resume') return remedy.nodes.some(runs);
        if (remedy.do !== 'action' || remedy.node === undefined) return false;
        return (
          actions.some(({ id, repairs }) => id === remedy.action && repairs === 'server') && servesAll(remedy.node)
        );
      })
      .map(describeRemedy);
  },

  'unusable data is offered a replacement': (view, { actions, canResize }) => {
    const removedNodes = listRepairs(view, actions).flatMap((remedy) => (isNodeRemoval(remedy) ? [remedy.node] : []));
    if (!canResize || summariseVerdict(view).mark === 'danger') return [];
    return view.warnings
      .filter(({ code, node = '' }) => /^replica\/(damaged|foreign|lost)$/.test(code) && !removedNodes.includes(node))
      .map(describeWarning);
  },

  'an informational warning changes neither the headline nor the repairs': (view, { actions }) => {
    const notes = view.nodes.map(({ name }): Warning => ({
      code: 'resource/failed',
      message: 'A backup job has failed.',
      remedies: [{ do: 'type', command: 'retry-backup' }],
      node: name,
      informational: true,
    }));
    const judge = (lab: LabView) => JSON.stringify([summariseVerdict(lab), listRepairs(lab, actions)]);
    return judge(withRootCauses({ ...view, warnings: [...notes, ...view.warnings] })) === judge(view)
      ? []
      : ['it does'];
  },

  'an independent fault is not folded': (view) => {
    const faults = view.nodes
      .filter(({ state, cut }) => state === 'running' && !cut)
      .flatMap(({ name: node }): readonly Warning[] => [
        { code: 'replica/damaged', message: 'Its log is damaged.', node },
        { code: 'agent/stopped', message: 'Its agent is stopped.', node },
      ]);
    const isFenced = ({ node }: Warning) =>
      view.warnings.some((one) => one.node === node && one.code.startsWith('fencing/'));
    return withRootCauses({ ...view, warnings: [...faults, ...view.warnings] })
      .warnings.slice(0, faults.length)
      .filter((fault) => fault.followsFrom !== undefined && !isFenced(fault))
      .map(describeWarning);
  },
};

describe.each([...quorateRecipes.keys()])('%s', (name) => {
  const { recipe, troubles } = getRecipeSubject(name);
  for (const trouble of troubles.filter((one) => hasRecording(name, one.name)))
    test(`troubles/${trouble.name}`, () => {
      const violations = readRecording(name, trouble.name)
        .filter(({ kind }) => kind !== 'healthy' && kind !== 'repaired')
        .flatMap(({ kind, observed }) => {
          const view = replayView(recipe, observed);
          return Object.entries(rules).flatMap(([rule, check]) =>
            check(view, recipe.info).map((violation) => `${kind}: ${rule}: ${violation}`),
          );
        });
      expect(violations).toEqual([]);
    });
});
