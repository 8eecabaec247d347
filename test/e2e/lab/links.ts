import { KnownLinks } from '../../../shared/verdict/known-links.ts';
import { withLinkWarnings } from '../../../shared/verdict/link-warnings.ts';
import { viewWithLinks } from '../../../shared/links/change.ts';
import { planPartition } from '../../../shared/links/partition.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { LinkState, Partition } from '../../../shared/model/link.ts';

/** A fault in one network, or in all. */
export type Fault = LinkState & { readonly network?: string };

/** The lab with these faults. Its databases have not noticed them. */
export function withFaults(view: LabView, faults: readonly Fault[]): LabView {
  const roles = view.networks.map(({ role }) => role);
  const links = faults.flatMap((fault) =>
    (fault.network === undefined ? roles : [fault.network]).map((network) => ({ ...fault, network })),
  );
  const linked = viewWithLinks(view, links);
  return { ...linked, warnings: withLinkWarnings(linked, new KnownLinks(linked)) };
}

/** The faults of a partition. */
export function cutsOf(view: LabView, partition: Partition): readonly Fault[] {
  return planPartition(view, partition).links.map(({ from, to }) => ({ from, to, delayMs: 0, loss: 100 }));
}
