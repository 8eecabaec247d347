import { listLabLinks } from '../../../shared/links/reach.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { labelKeys } from '../../engines/labels.ts';
import type { MessageOrigin } from './decode/tcp-flow.ts';

/**
 * A direction of a link in which all packets are dropped. If `from` is missing, the node `to` is disconnected from the
 * network, so the sender does not matter.
 */
interface Cut {
  readonly network: string;
  readonly from?: string;
  readonly to: string;
  readonly port?: number | undefined;
}

/**
 * When a cut existed: the first and last polls of the lab that saw it, and the polls before and after them that did
 * not.
 */
interface CutPeriod {
  readonly cut: Cut;
  readonly absentBeforeAt: Millis;
  readonly firstSeenAt: Millis;
  lastSeenAt: Millis;
  absentAfterAt: Millis;
}

const maxPeriods = 10_000;
/** How long a cut can be in effect before the engine lists it, and after it stops listing it. */
const listingDelayMs = 2000;

/**
 * The cut links and disconnected nodes of a lab during a packet capture, used to mark messages as lost. They are only
 * known from polls, so each cut begins and ends somewhere between two polls.
 */
export class CutHistory {
  readonly #periods: CutPeriod[] = [];
  #ongoingPeriods = new Map<string, CutPeriod>();
  #lastQueriedAt = -Infinity;

  /** Records the cuts that a poll of the engine found. */
  recordPoll(found: FoundResources, poll: { readonly queriedAt: Millis; readonly respondedAt: Millis }): void {
    const ongoingPeriods = new Map<string, CutPeriod>();
    for (const cut of listCuts(found)) {
      const key = JSON.stringify(cut);
      const knownPeriod = this.#ongoingPeriods.get(key);
      // The engine read its state at some moment between query and response. The cut certainly existed from the first
      // poll's response to the last poll's query.
      const period = knownPeriod ?? {
        cut,
        absentBeforeAt: this.#lastQueriedAt,
        firstSeenAt: poll.respondedAt,
        lastSeenAt: poll.queriedAt,
        absentAfterAt: Infinity,
      };
      period.lastSeenAt = poll.queriedAt;
      if (knownPeriod === undefined) {
        this.#periods.push(period);
        if (this.#periods.length > maxPeriods) this.#periods.shift();
      }
      ongoingPeriods.set(key, period);
    }
    for (const [key, period] of this.#ongoingPeriods)
      if (!ongoingPeriods.has(key)) period.absentAfterAt = poll.respondedAt;
    this.#ongoingPeriods = ongoingPeriods;
    this.#lastQueriedAt = poll.queriedAt;
  }

  /** Whether a packet was sent into a cut. Returns `maybe` near the cut's beginning or end. */
  wasSentIntoCut({ micros, network, from, to, ports }: MessageOrigin): 'yes' | 'maybe' | 'no' {
    const sentAt = micros / 1000;
    const matchingPeriods = this.#periods.filter(({ cut, absentBeforeAt, absentAfterAt }) => {
      const mayHaveExisted = sentAt >= absentBeforeAt - listingDelayMs && sentAt <= absentAfterAt + listingDelayMs;
      const matchesSender = cut.from === undefined || cut.from === from;
      const matchesPort = cut.port === undefined || ports.includes(cut.port);
      return mayHaveExisted && cut.network === network && cut.to === to && matchesSender && matchesPort;
    });
    if (matchingPeriods.length === 0) return 'no';
    return matchingPeriods.some(({ firstSeenAt, lastSeenAt }) => sentAt >= firstSeenAt && sentAt <= lastSeenAt)
      ? 'yes'
      : 'maybe';
  }
}

/**
 * Lists the links with 100% loss, and each network that a running node is not attached to. Networks are named by role.
 */
function listCuts({ nodes, networks: found }: FoundResources): readonly Cut[] {
  const networks = found.map((network) => ({ ...network, role: network.labels[labelKeys.role] ?? network.name }));
  const cutLinks = listLabLinks({ networks }).filter(({ loss }) => loss === 100);
  const disconnectedNodes = networks.flatMap(({ name, role }) =>
    nodes
      .filter(
        ({ state, attachedNetworks }) =>
          state === 'running' && attachedNetworks.every(({ network }) => network !== name),
      )
      .map(({ node }) => ({ network: role, to: node })),
  );
  return [...cutLinks.map(({ network, from, to, port }) => ({ network, from, to, port })), ...disconnectedNodes];
}
