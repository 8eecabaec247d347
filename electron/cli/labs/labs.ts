import { toWireError } from '../../../shared/errors.ts';
import { foreignOwner } from '../../../shared/model/foreign-owner.ts';
import type { LabSummary } from '../../../shared/model/lab.ts';
import { summaryOf, type VerdictSummary } from '../../../shared/verdict/summary.ts';
import { allEnded } from '../../lib/all-ended.ts';
import { needEngine, print, table, type Cli } from '../cli.ts';
import { draftLines } from '../draft-lines.ts';
import { firstValue } from '../first-value.ts';

/**
 * The labs of the engine.
 * @throws LabError 'engine/*' if it does not respond, because no engine does not mean no labs
 */
export async function labSummaries(cli: Cli): Promise<readonly LabSummary[]> {
  await needEngine(cli);
  return firstValue(cli, 'labs', {}, { what: 'the list of labs' });
}

/**
 * Adds what only the nodes know, not the engine: whether each is a member, and the verdict. Null if the lab was
 * destroyed meanwhile.
 */
async function observed(cli: Cli, lab: LabSummary): Promise<WithVerdict | null> {
  const unobserved = { ...lab, verdict: summaryOf(lab) };
  if (!lab.nodes.some(({ state }) => state === 'running' || state === 'paused')) return unobserved;
  try {
    const view = await cli.client.call('lab.inspect', { lab: lab.name, usage: false }, cli.signal);
    return { ...lab, state: view.state, verdict: summaryOf(view) };
  } catch (thrown) {
    const { code } = toWireError(thrown);
    if (code === 'input/unknown') return null;
    // The labs of other engines are still shown.
    if (code === 'engine/unreachable') return unobserved;
    throw thrown;
  }
}

/**
 * Prints the labs, one per line. A terminal shows their names at once, and each headline when its nodes have responded.
 */
export async function list(cli: Cli): Promise<void> {
  const found = await labSummaries(cli);
  const linesOf = (labs: readonly Listed[]) => labLines(labs, !isNarrow(cli.stdout));
  const sofar: (Listed | null)[] = [...found];
  const draft = cli.json ? () => undefined : draftLines(cli.stdout);
  const fillIn = async (lab: LabSummary, at: number) => {
    const one = (sofar[at] = await observed(cli, lab));
    draft(linesOf(sofar.filter((other) => other !== null)));
    return one;
  };
  draft(linesOf(found));
  const asked = found.map(fillIn);
  // After Ctrl+C or an error, the draft stays.
  await allEnded(asked);
  const labs = (await Promise.all(asked)).filter((lab) => lab !== null);
  draft([]);
  print(cli, 'list', labs, () => linesOf(labs));
}

type WithVerdict = LabSummary & { readonly verdict: VerdictSummary };
type Listed = LabSummary & { readonly verdict?: VerdictSummary };

/** There, the time of creation would push the headline into a second row. A terminal without a size reports 0. */
const isNarrow = ({ isTTY, columns }: Cli['stdout']): boolean => isTTY && columns > 0 && columns < 100;

function labLines(labs: readonly Listed[], showsCreated: boolean): readonly string[] {
  if (labs.length === 0) return ['There are no labs. `quorate recipes` lists what you can deploy.'];
  const hasOthers = labs.some((lab) => foreignOwner(lab) !== null);
  const hasPlaces = labs.some(({ place }) => place !== undefined);
  const heading = ['NAME', 'RECIPE', 'NODES', 'RUNNING', 'STATE', ...(showsCreated ? ['CREATED'] : [])];
  return table([
    [...heading, ...(hasOthers ? ['OWNER'] : []), ...(hasPlaces ? ['ON'] : []), 'HEADLINE'],
    ...labs.map((lab) => [
      lab.name,
      lab.recipe,
      String(lab.nodes.length),
      ...stateCells(lab),
      ...(showsCreated ? [lab.createdAt === null ? '' : new Date(lab.createdAt).toISOString().slice(0, 19) + 'Z'] : []),
      ...(hasOthers ? [foreignOwner(lab) ?? ''] : []),
      ...(hasPlaces ? [lab.place ?? ''] : []),
      headlineCell(lab),
    ]),
  ]);
}

/** The table has neither the second line of a headline nor its colour, so this adds what they would say. */
function headlineCell({ nodes, verdict }: Listed): string {
  if (verdict === undefined) return 'Checking…';
  const { text, margin, healthy } = verdict;
  const atRest = ['stopped', 'paused'].find((rest) => nodes.length > 0 && nodes.every(({ state }) => state === rest));
  if (atRest !== undefined) return `${text} (all nodes are ${atRest})`;
  return margin > 0 && !healthy ? `${text} (not healthy)` : text;
}

/** The number of running nodes, and the state. Nobody knows them while the engine does not respond. */
function stateCells({ nodes, state, verdict }: Listed): readonly string[] {
  if (nodes.length > 0 && nodes.every((node) => node.state === 'unreachable')) return ['?', 'unreachable'];
  return [String(nodes.filter((node) => node.state === 'running').length), verdict === undefined ? '…' : state];
}
