import type { Partition } from '../../../shared/model/link.ts';
import { formatCountWithNoun } from '../../lib/format.ts';

/**
 * Formats a remaining time, e.g. `27 s` or `4 min 5 s`. It counts down, so it is rounded up. Non-breaking spaces keep
 * each number with its unit.
 */
function formatRemaining(ms: number): string {
  const seconds = Math.ceil(ms / 1000);
  if (seconds < 60) return `${seconds}\u00a0s`;
  const minutes = Math.floor(seconds / 60);
  return minutes < 60
    ? `${minutes}\u00a0min ${seconds % 60}\u00a0s`
    : `${Math.floor(minutes / 60)}\u00a0h ${minutes % 60}\u00a0min`;
}

/**
 * The texts of link faults and partitions on the lab screen. Those that the command line also prints are in
 * `shared/links/overview.ts`.
 */
export const linkWords = {
  links: {
    group: 'Links',
    faultyLinksTitle: 'Bad links',
    canvasLabel: 'Bad links between the nodes',
    lane: 'Links',
    healed: 'Links healed',
    faultyLinkCount: (count: number) => formatCountWithNoun(count, 'bad link'),
    side: (letters: string) => `side ${letters}`,
    sideTitle: (letter: string) => `Side ${letter}`,
    bridge: 'Bridge',
    /** @param ms the time until the fault expires */
    endsIn: (ms: number) => (ms > 0 ? `ends in ${formatRemaining(ms)}` : 'ending…'),
    nextEndsIn: (ms: number) => (ms > 0 ? `next ends in ${formatRemaining(ms)}` : 'ending…'),
    healAll: 'Heal all links',
    healThisLink: 'Heal this link',
    applying: 'Changing the links…',
    buildingImage: 'Building the image quorate/net. This is only needed once.',
    willBuildImage: 'Quorate first builds the image quorate/net, which needs the internet.',
    engineCommands: 'What the engine runs',
    loadingPreview: 'Loading…',
    noChange: 'Nothing: the links are already like this.',
    buildingImageShort: 'Building quorate/net…',
    linkBetween: (from: string, to: string) => `Delay or cut the link between ${from} and ${to}`,
    /** Further search terms that find a link in the command palette. */
    searchKeywords: 'latency, jitter, loss, rate',

    scope: {
      network: 'Network',
      allNetworks: 'all networks',
      seconds: 'Heal after (s)',
      untilHealed: 'until healed',
    },
    /** Formats a field's validation error. It drops the unit from the title, so `Delay (ms)` becomes `Delay`. */
    invalidField: (title: string, reason: string) => `${title.replace(/ \(.*/, '')} ${reason}.`,

    form: {
      title: 'Link',
      noFaults: 'No fault is set on this link.',
      cut: 'Cut: lose all packets',
      delayMs: 'Delay (ms)',
      jitterMs: 'Jitter (± ms)',
      loss: 'Loss (%)',
      rateKbit: 'Rate (kbit/s)',
      port: 'Port',
      emptyPlaceholder: 'none',
      noLimit: 'no limit',
      allPorts: 'all',
      direction: 'Direction',
      bothDirections: 'both ways',
      oneWay: (from: string, to: string) => `only ${from} → ${to}`,
      noEffect: 'Enter a delay, a loss or a rate, or cut the link.',
      jitterExceedsDelay: 'Jitter cannot be more than the delay.',
      actionTitle: (isCut: boolean) => (isCut ? 'Cut the link' : 'Degrade the link'),
      confirmQuestion: (action: string, from: string, to: string) => `${action} between ${from} and ${to}?`,
      fault: 'Fault',
      durationLabel: 'Lasts',
      duration: (seconds: number) => formatRemaining(seconds * 1000),
    },

    zones: {
      title: (from: string, to: string) => `Links between ${from} and ${to}`,
      introduction: 'The fault applies between each node of one zone and each node of the other.',
      applyButton: (isCut: boolean) => (isCut ? 'Cut the links' : 'Degrade the links'),
    },

    partition: {
      menuItem: 'Partition…',
      isolate: (node: string) => `Isolate ${node}…`,
      isolateSelected: 'Cut them off from the others…',
      title: (lab: string) => `Partition ${lab}`,
      introduction: 'The nodes keep running, and packets between the sides are dropped. This replaces earlier cuts.',
      shape: 'Shape',
      shapes: {
        isolate: ['Isolate a node', 'One node against all others'],
        groups: ['Choose the sides', 'No side reaches another'],
        bridge: ['Bridge', 'Two halves, and one node that reaches both'],
        ring: ['Ring', 'Each node reaches a majority, and no two the same one'],
        'one-way': ['One way', 'A node can send, but receives nothing'],
      } satisfies Record<Partition['shape'], readonly [title: string, note: string]>,
      paletteTitles: {
        isolate: 'Partition: isolate the leader…',
        groups: 'Partition: choose the sides…',
        bridge: 'Partition: bridge…',
        ring: 'Partition: ring…',
        'one-way': 'Partition: one way…',
      } satisfies Record<Partition['shape'], string>,
      node: 'Node',
      sideOf: (node: string) => `Side of ${node}`,
      sidesHelp: 'As on the canvas, side A is the one with the first node.',
      singleNodes: 'Single nodes',
      allSides: 'all',
      needsTwoSides: 'Put at least one node on another side.',
      forecast: 'Forecast',
      applyButton: (lab: string) => `Partition ${lab}`,
    },
  },
} as const;
