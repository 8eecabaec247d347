/**
 * The SVG paths of the symbols for writes, relative to their centres. A shape has the same meaning in the flight
 * recorder and in the plot of an experiment.
 */
export const writeSymbols = {
  failed: 'm-2.5-2.5l5 5m0-5l-5 5',
  refused: 'm-2 0h4',
  unknown: 'm-2.5 0a2.5 2.5 0 1 0 5 0a2.5 2.5 0 1 0-5 0',
  'at-risk': 'm0-3l3 5.5h-6z',
  lost: 'm-2.5-2.5h5v5h-5z',
} as const;
