import { KnownLinks } from '../../../shared/verdict/known-links.ts';
import { withLinkWarnings } from '../../../shared/verdict/link-warnings.ts';
import { viewWithLinks } from '../../../shared/links/change.ts';
import { planPartition } from '../../../shared/links/partition.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { LinkState, Partition } from '../../../shared/model/link.ts';

/** A link fault in the named network, or in all of the lab's networks if `network` is omitted. */
export type Fault = LinkState & { readonly network?: string };

/** Returns the lab view with these link faults and their warnings. The databases' state is unchanged. */
export function withFaults(view: LabView, faults: readonly Fault[]): LabView {
  const roles = view.networks.map(({ role }) => role);
  const links = faults.flatMap((fault) =>
    (fault.network === undefined ? roles : [fault.network]).map((network) => ({ ...fault, network })),
  );
  const linked = viewWithLinks(view, links);
  return { ...linked, warnings: withLinkWarnings(linked, new KnownLinks(linked)) };
}

/** Returns the link faults (100 % packet loss) that make up a partition. */
export function cutsOf(view: LabView, partition: Partition): readonly Fault[] {
  return planPartition(view, partition).links.map(({ from, to }) => ({ from, to, delayMs: 0, loss: 100 }));
}
