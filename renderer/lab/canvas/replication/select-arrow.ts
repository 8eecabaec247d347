import type { LabState } from '../../lab-state.svelte.ts';
import type { ReplicationArrow } from './arrows.ts';

/** Opens the side panel for an arrow: that of a standby's link, of another replica, or of the whole database. */
export function selectArrow(lab: LabState, { link, bracket }: ReplicationArrow): void {
  const database = lab.drawnDatabase;
  if (database === undefined) return;
  const hasStream = database.replicas.some(({ node, sync }) => node === link.to && sync !== undefined);
  if (bracket !== null) lab.selectDatabase(database.id);
  else if (!hasStream) lab.selectDatabase(database.id, link.to);
  else lab.selectLink(link.key);
}

/** Whether an arrow's link, or the replica to which it leads, is selected. */
export const isArrowSelected = (lab: LabState, { link, bracket }: ReplicationArrow): boolean =>
  bracket === null &&
  (lab.selectedLinkKey === link.key || (lab.selectedDatabaseId !== null && lab.selectedNode === link.to));
