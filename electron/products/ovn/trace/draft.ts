import type { TraceHop } from '../../../../shared/network/trace.ts';

/**
 * A hop of a packet trace, described as if the packet had reached it. `stopsPacket` says whether the packet ends at
 * this hop.
 */
export type HopDraft = Omit<TraceHop, 'state'> & { readonly stopsPacket: boolean | 'maybe' };

/** The default fields of a hop that has no node and has matched nothing. */
export const emptyHopFields = { node: null, inPort: null, outPort: null, stage: null, matched: [] } as const;

/**
 * Turns drafts into hops. The first draft that stops the packet, or may do so, becomes `dropped` or `unknown`. The ones
 * before it become `passed`, and the ones after it `unreached`.
 */
export function finaliseHops(drafts: readonly HopDraft[]): readonly TraceHop[] {
  const stopIndex = drafts.findIndex(({ stopsPacket }) => stopsPacket !== false);
  return drafts.map(({ stopsPacket, ...hop }, index) => {
    if (stopIndex === -1 || index < stopIndex) return { ...hop, state: 'passed' };
    if (index === stopIndex) return { ...hop, state: stopsPacket === 'maybe' ? 'unknown' : 'dropped' };
    // The text of a working port says that it receives the packet, which is untrue for an unreached one. Other texts
    // stay.
    const isWorkingPort = hop.kind === 'port' && stopsPacket === false;
    return { ...hop, state: 'unreached', text: isWorkingPort ? 'Not reached' : hop.text };
  });
}
