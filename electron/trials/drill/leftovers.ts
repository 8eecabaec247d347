import { LabError } from '../../../shared/errors.ts';
import { isOwnSeries, ownerOf } from '../../recipes/series.ts';
import type { Canary } from '../clients/writer.ts';

type Rows = Pick<Canary, 'rows' | 'remove'>;

/** How long to watch whether another drill still writes, in ms. */
const watchTime = 500;

/**
 * Removes the rows of drills that ended without removing them. If the number of rows still grows, a drill is
 * running in another process.
 * @throws LabError 'lab/busy' in that case; the error of the last server that was tried
 */
export async function removeLeftovers(canary: Rows, lab: string): Promise<void> {
  const before = await ownRows(canary);
  if (before.size === 0) return;
  await new Promise((resolve) => setTimeout(resolve, watchTime));
  const after = await ownRows(canary);
  const grows = [...after].some(([drill, rows]) => rows.size > (before.get(drill)?.size ?? 0));
  if (grows) throw otherDrill(lab);
  await canary.remove([...after.keys()]);
}

/**
 * Checks for another drill again, because two drills can start at the same time.
 * @throws LabError 'lab/busy'; the error of the last server that was tried
 */
export async function refuseOthers(canary: Rows, drill: string, lab: string): Promise<void> {
  const others = [...(await ownRows(canary)).keys()].filter((series) => ownerOf(series) !== drill);
  if (others.length > 0) throw otherDrill(lab);
}

/** Users can have rows in the same table, or keys with the same prefix. */
const ownRows = async (canary: Rows) => new Map([...(await canary.rows())].filter(([series]) => isOwnSeries(series)));

const otherDrill = (lab: string) =>
  new LabError('lab/busy', `Another drill or experiment is running in ${lab}.`, { fix: 'Wait until it has ended.' });
