import type { LabSummary, LabView } from '../../../shared/model/lab.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import type { Observed } from '../../../shared/model/observed.ts';

const unknown: Observed = { source: 'hidden by a challenge', observedAt: null, answers: false };

const warningOf = (lab: string, report: string): Warning => ({
  code: 'challenge/running',
  message: `A challenge hides the warnings, repairs and roles of ${lab}.${report === '' ? '' : ` Its report: ${report}`}`,
  fix: `Go on in its pane or with \`quorate challenge check ${lab}\` and \`quorate challenge hint ${lab}\`.`,
});

/** What the engine knows of a lab. It names each key that stays, so that a new one is hidden. */
export function concealedView(view: LabView, report: string): LabView {
  const { name, request, recipeTitle, createdAt, runId, observed, networks, at, place, cli } = view;
  return {
    name,
    request,
    recipeTitle,
    createdAt,
    runId,
    observed,
    networks,
    at,
    ...(place === undefined ? {} : { place, cli: cli ?? null }),
    concealed: true,
    state: runId === null ? 'unknown' : 'forming',
    nodes: view.nodes.map((node) => {
      const {
        name: short,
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
        name: short,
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
        answers: unknown,
      };
    }),
    tunnels: [],
    members: [],
    databases: [],
    logical: { switches: [], routers: [], ports: [], chassis: [], nb: unknown, sb: unknown },
    entities: null,
    warnings: [warningOf(name, report)],
  };
}

/** The same for a lab in a list. */
export function concealedSummary(lab: LabSummary, report: string): LabSummary {
  const { name, recipe, recipeTitle, createdAt, runId, owner, place } = lab;
  return {
    name,
    recipe,
    recipeTitle,
    createdAt,
    runId,
    ...(owner && { owner }),
    ...(place && { place }),
    concealed: true,
    state: runId === null ? 'unknown' : 'forming',
    nodes: lab.nodes.map(({ name: short, state, cut, auxiliary, host }) => ({
      name: short,
      state,
      cut,
      ...(auxiliary && { auxiliary }),
      ...(host && { host }),
    })),
    databases: [],
    warnings: [warningOf(name, report)],
  };
}
