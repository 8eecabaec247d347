import { foreignOwner } from '../../../shared/model/foreign-owner.ts';
import type { LabState, LabSummary } from '../../../shared/model/lab.ts';
import { needEngine, print, table, type Cli } from '../cli.ts';
import { firstValue } from '../first-value.ts';

/**
 * The labs of the engine.
 * @throws LabError 'engine/*' if it does not respond, because no engine does not mean no labs
 */
export async function labSummaries(cli: Cli): Promise<readonly LabSummary[]> {
  await needEngine(cli);
  return firstValue(cli, 'labs', {}, { what: 'the list of labs' });
}

/** How long to wait for the states of all labs, in ms. They are read in parallel. */
const stateTimeout = 2500;

/**
 * Whether every node is a member. Only the nodes know this, not the engine. `unknown` if they do not respond in
 * time, or none is running.
 */
function stateOf(cli: Cli, { name, nodes, state }: LabSummary): Promise<LabState> {
  if (state !== 'unknown' || nodes.every((node) => node.state !== 'running')) return Promise.resolve(state);
  return new Promise((resolve) => {
    let seen: LabState = state;
    const finish = () => {
      clearTimeout(timer);
      // The first view can arrive before `subscribe` has returned.
      queueMicrotask(() => undo());
      resolve(seen);
    };
    const timer = setTimeout(finish, stateTimeout);
    const onView = (view: { readonly state: LabState }) => {
      seen = view.state;
      // A lab can look incomplete until all nodes have responded.
      if (seen === 'complete') finish();
    };
    const undo = cli.client.subscribe('lab', { lab: name }, onView, finish);
  });
}

/** Prints the labs, one per line. */
export async function list(cli: Cli): Promise<void> {
  const found = await labSummaries(cli);
  const labs = await Promise.all(found.map(async (lab) => ({ ...lab, state: await stateOf(cli, lab) })));
  print(cli, labs, () => {
    if (labs.length === 0) return ['There are no labs. `quorate recipes` lists what you can deploy.'];
    const hasOthers = labs.some((lab) => foreignOwner(lab) !== null);
    const hasPlaces = labs.some(({ place }) => place !== undefined);
    const heading = ['NAME', 'RECIPE', 'NODES', 'RUNNING', 'STATE', 'CREATED'];
    return table([
      [...heading, ...(hasOthers ? ['OWNER'] : []), ...(hasPlaces ? ['ON'] : [])],
      ...labs.map((lab) => [
        lab.name,
        lab.recipe,
        String(lab.nodes.length),
        ...stateCells(lab),
        lab.createdAt === null ? '' : new Date(lab.createdAt).toISOString().slice(0, 19) + 'Z',
        ...(hasOthers ? [foreignOwner(lab) ?? ''] : []),
        ...(hasPlaces ? [lab.place ?? ''] : []),
      ]),
    ]);
  });
}

/** The number of running nodes, and the state. Nobody knows them while the engine does not respond. */
function stateCells({ nodes, state }: LabSummary): readonly string[] {
  if (nodes.length > 0 && nodes.every((node) => node.state === 'unreachable')) return ['?', 'unreachable'];
  return [String(nodes.filter((node) => node.state === 'running').length), state];
}
