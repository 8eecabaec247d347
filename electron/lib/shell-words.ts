import { shellLine } from '../../shared/text/shell-line.ts';

/** A command line after an engine's command, which can have options, e.g. `docker --context far`. */
export const engineLine = (cli: string, words: readonly string[]): string => `${cli} ${shellLine(words)}`;
