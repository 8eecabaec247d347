import type { LabRequest } from '../../shared/model/request.ts';

/**
 * The current page. A run is usually shown on the page of its lab, and only has its own page if the lab does not exist.
 */
export type Route =
  | { readonly page: 'home' }
  /**
   * With `view`, the Results view replaces the cluster on the lab's page. `result` is the id of the result that is
   * shown.
   */
  | { readonly page: 'lab'; readonly lab: string; readonly view?: 'results'; readonly result?: string }
  /** The results of all labs. */
  | { readonly page: 'results'; readonly result?: string }
  | { readonly page: 'run'; readonly runId: string }
  /** A `quorate://` link. The page shows the deploy form, filled in from `asked`, and the user decides. */
  | { readonly page: 'link'; readonly asked: Partial<LabRequest> & { readonly recipe: string } };

/** A route that can show results. */
export type ResultsRoute = Extract<Route, { page: 'lab' | 'results' }>;

/** Builds the route to Results: inside a lab's page, or as a page of its own if `lab` is null. */
export function buildResultsRoute(lab: string | null, resultId?: string): ResultsRoute {
  const resultField = resultId === undefined ? {} : { result: resultId };
  return lab === null ? { page: 'results', ...resultField } : { page: 'lab', lab, view: 'results', ...resultField };
}

/** Parses the fragment of a URL into a route. An unknown fragment leads to the home page. */
export function parseRoute(hash: string): Route {
  if (hash.startsWith('#/link?')) return parseDeployLink(new URLSearchParams(hash.slice('#/link?'.length)));
  // Matches `#/results`, `#/results/ID`, `#/lab/LAB/results` and `#/lab/LAB/results/ID`.
  const resultsMatch = /^#(?:\/lab\/([^/]+))?\/results(?:\/([^/]+))?$/.exec(hash);
  if (resultsMatch !== null) return parseResultsRoute(resultsMatch[1], resultsMatch[2]);
  const [, page, encodedId] = /^#\/(lab|run)\/([^/]+)$/.exec(hash) ?? [];
  if (page === undefined || encodedId === undefined) return { page: 'home' };
  const id = tryDecode(encodedId);
  if (id === null) return { page: 'home' };
  return page === 'lab' ? { page, lab: id } : { page: 'run', runId: id };
}

/** Builds the route to Results from the URL-encoded name of the lab and id of the result. Either can be missing. */
function parseResultsRoute(encodedLab: string | undefined, encodedResultId: string | undefined): Route {
  const lab = encodedLab === undefined ? undefined : tryDecode(encodedLab);
  const resultId = encodedResultId === undefined ? undefined : tryDecode(encodedResultId);
  const isUndecodable = lab === null || resultId === null;
  return isUndecodable ? { page: 'home' } : buildResultsRoute(lab ?? null, resultId);
}

/** Parses a deploy link's query, e.g. `recipe=postgres&name=demo&nodes=3`. An invalid number of nodes is ignored. */
function parseDeployLink(params: URLSearchParams): Route {
  const recipe = params.get('recipe');
  if (recipe === null) return { page: 'home' };
  const name = params.get('name');
  const nodes = Number(/^\d+$/.exec(params.get('nodes') ?? '')?.[0]);
  return {
    page: 'link',
    asked: { recipe, ...(name === null ? {} : { name }), ...(Number.isInteger(nodes) && nodes > 0 ? { nodes } : {}) },
  };
}

/**
 * Formats a route as a URL fragment, the inverse of {@link parseRoute}. Link routes are excluded, because the app never
 * navigates to them.
 */
export function formatRouteHash(route: Exclude<Route, { page: 'link' }>): string {
  if (route.page === 'home') return '#/';
  if (route.page === 'run') return `#/run/${encodeURIComponent(route.runId)}`;
  const resultsSegments = ['results', ...(route.result === undefined ? [] : [route.result])];
  let parts = resultsSegments;
  if (route.page === 'lab') parts = ['lab', route.lab, ...(route.view === undefined ? [] : resultsSegments)];
  return `#/${parts.map(encodeURIComponent).join('/')}`;
}

function tryDecode(text: string): string | null {
  try {
    return decodeURIComponent(text);
  } catch {
    return null;
  }
}

/** Holds the current route, and keeps it in sync with the URL, including the browser's back and forward buttons. */
export class Router {
  #route = $state.raw<Route>({ page: 'home' });

  constructor(private readonly window: Window) {
    this.#route = parseRoute(window.location.hash);
    window.addEventListener('hashchange', () => (this.#route = parseRoute(window.location.hash)));
  }

  get route(): Route {
    return this.#route;
  }

  go(route: Exclude<Route, { page: 'link' }>): void {
    this.window.location.hash = formatRouteHash(route);
  }

  /** Replaces the current page in the history, so that the back button skips it. */
  replace(route: Exclude<Route, { page: 'link' }>): void {
    this.window.history.replaceState(null, '', formatRouteHash(route));
    this.#route = route;
  }
}
