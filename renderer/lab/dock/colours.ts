import type { ITheme } from '@xterm/xterm';

/** The 16 ANSI colours, first the normal, then the bright ones. All are readable on the terminal's background. */
const ansiColours = {
  light: [
    '#1b2427',
    '#b3261e',
    '#1a7040',
    '#875000',
    '#1f5fa8',
    '#8a3c8f',
    '#006880',
    '#5c686b',
    '#435054',
    '#c8362d',
    '#1f8a4e',
    '#9c5f00',
    '#2a72c4',
    '#a04ba6',
    '#007d99',
    '#7d888b',
  ],
  dark: [
    '#3d494d',
    '#ff8f82',
    '#62c98d',
    '#f0b350',
    '#82b4ff',
    '#d9a0e0',
    '#58c4dc',
    '#dbe3e4',
    '#8f9da0',
    '#ffaba1',
    '#84dba7',
    '#f7c877',
    '#a5caff',
    '#e6bdea',
    '#7bd3e6',
    '#ffffff',
  ],
} as const;

const ansiColourNames = [
  'black',
  'red',
  'green',
  'yellow',
  'blue',
  'magenta',
  'cyan',
  'white',
  'brightBlack',
  'brightRed',
  'brightGreen',
  'brightYellow',
  'brightBlue',
  'brightMagenta',
  'brightCyan',
  'brightWhite',
] as const;

const buildMatchColours = (matchColour: string, activeMatchColour: string, activeMatchBorder: string) => ({
  matchBackground: matchColour,
  matchOverviewRuler: matchColour,
  activeMatchBackground: activeMatchColour,
  activeMatchBorder,
  activeMatchColorOverviewRuler: activeMatchColour,
});

/** The colours of a terminal's search highlights. xterm only accepts `#RRGGBB` here. */
export const matchColours = {
  light: buildMatchColours('#ffe066', '#ffab40', '#875000'),
  dark: buildMatchColours('#6b5300', '#a85400', '#f0b350'),
} as const;

/**
 * Builds the xterm theme for the page's light or dark theme. The background and text colours come from the CSS
 * variables `--term-*`.
 */
export function buildTerminalTheme(theme: 'light' | 'dark', styles: CSSStyleDeclaration): ITheme {
  const readCssVariable = (name: string): string => styles.getPropertyValue(name).trim();
  const palette = Object.fromEntries(ansiColourNames.map((name, index) => [name, ansiColours[theme][index]]));
  return {
    ...palette,
    background: readCssVariable('--term-bg'),
    foreground: readCssVariable('--term-ink'),
    cursor: readCssVariable('--term-ink'),
    cursorAccent: readCssVariable('--term-bg'),
    selectionBackground: readCssVariable('--accent-soft'),
    selectionForeground: readCssVariable('--ink'),
    // A search selects its active match while the terminal is unfocused. The selection hides the match's highlight, so
    // it gets the highlight's colour.
    selectionInactiveBackground: matchColours[theme].activeMatchBackground,
  };
}
