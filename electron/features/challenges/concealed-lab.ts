import type { LabSummary, LabView } from '../../../shared/model/lab.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import type { Observed } from '../../../shared/model/observed.ts';
import { omitKeys } from '../../../shared/omit-keys.ts';

const hiddenObservation: Observed = { source: 'hidden by a challenge', observedAt: null, answers: false };

const buildChallengeWarning = (lab: string, symptom: string): Warning => ({
  code: 'challenge/running',
  message: `A challenge hides the warnings, repairs and roles of ${lab}.${symptom === '' ? '' : ` Its report: ${symptom}`}`,
  fix: `Go on in its pane or with \`quorate challenge check ${lab}\` and \`quorate challenge hint ${lab}\`.`,
});

/**
 * Strips a lab's view down to what the engine knows, so that it does not reveal a challenge's trouble: no databases,
 * roles or warnings. The keys that stay are listed explicitly, so that a new key is hidden by default. `state` becomes
 * `forming` while a run changes the lab, and is otherwise `unknown`.
 * @param symptom what the learner is told about the trouble; may be empty
 */
export function concealLabView(view: LabView, symptom: string): LabView {
  const { name, labId, request, recipeTitle, createdAt, runId, observed, networks, at, place, cli } = view;
  return {
    name,
    ...(labId && { labId }),
    request,
    recipeTitle,
    createdAt,
    runId,
    observed,
    networks,
    at,
    ...(place === undefined ? {} : { place, cli: cli ?? null }),
    ...(view.clients && { clients: view.clients.map((client) => omitKeys(client, 'connections')) }),
    concealed: true,
    state: runId === null ? 'unknown' : 'forming',
    nodes: view.nodes.map((node) => {
      const {
        name: nodeName,
        id,
        state,
        since,
        exitCode,
        ended,
        cut,
        addresses,
        usage,
        memoryLimitMiB,
        host,
        auxiliary,
      } = node;
      return {
        name: nodeName,
        id,
        state,
        since,
        exitCode,
        ended,
        cut,
        addresses,
        usage,
        memoryLimitMiB,
        ...(host && { host }),
        ...(auxiliary && { auxiliary }),
        services: [],
        answers: hiddenObservation,
      };
    }),
    tunnels: [],
    members: [],
    databases: [],
    logical: { switches: [], routers: [], ports: [], chassis: [], nb: hiddenObservation, sb: hiddenObservation },
    entities: null,
    warnings: [buildChallengeWarning(name, symptom)],
  };
}

/** Strips a lab's summary in the list of labs, like {@link concealLabView}. */
export function concealLabSummary(lab: LabSummary, symptom: string): LabSummary {
  const { name, labId, recipe, recipeTitle, createdAt, runId, owner, place } = lab;
  return {
    name,
    ...(labId && { labId }),
    recipe,
    recipeTitle,
    createdAt,
    runId,
    ...(owner && { owner }),
    ...(place && { place }),
    concealed: true,
    state: runId === null ? 'unknown' : 'forming',
    nodes: lab.nodes.map(({ name: nodeName, state, cut, auxiliary, host }) => ({
      name: nodeName,
      state,
      cut,
      ...(auxiliary && { auxiliary }),
      ...(host && { host }),
    })),
    databases: [],
    warnings: [buildChallengeWarning(name, symptom)],
  };
}
