import {
  formatDataCounts,
  formatDataErrorCount,
  formatDataError,
  type DataPreview,
} from '../../../shared/model/data.ts';

type Findings = Pick<DataPreview, 'leftOut' | 'notes' | 'errors'>;

/**
 * How many harmless errors are printed. `pg_dump --clean` causes one for each object, which would push everything else
 * off the screen.
 */
const maxHarmlessErrors = 20;

/** Formats the preview of `quorate data load`: what the files contain, what they replace, and the findings. */
export function formatDataPreview(
  labName: string,
  filesLabel: string,
  preview: DataPreview,
  addsToExistingData: boolean,
): readonly string[] {
  const { has: countsInFiles, replaces: countsInLab } = preview;
  return [
    `${filesLabel}: ${preview.database}, ${preview.format}`,
    ...withLabel(addsToExistingData ? 'It adds' : 'It has', [formatDataCounts(countsInFiles)]),
    ...withLabel('Replaces', [`${formatDataCounts(countsInLab)} in ${labName}`]),
    ...formatDataFindings(preview),
  ];
}

/** Formats the findings of a data load or save: what is left out, the notes, and the errors. */
export function formatDataFindings({ leftOut, notes, errors }: Findings): readonly string[] {
  const formatErrorGroup = ({ losesData, maxLines }: { losesData: boolean; maxLines: number }) => {
    const lines = errors.filter((error) => error.losesData === losesData).map((error) => `  ${formatDataError(error)}`);
    const overflowNote =
      lines.length > maxLines ? [`  and ${lines.length - maxLines} more, which \`--json\` lists`] : [];
    return lines.length === 0
      ? []
      : [`${formatDataErrorCount(lines.length, losesData)}:`, ...lines.slice(0, maxLines), ...overflowNote];
  };
  const harmlessErrors = formatErrorGroup({ losesData: false, maxLines: maxHarmlessErrors });
  const dataLossErrors = formatErrorGroup({ losesData: true, maxLines: Infinity });
  return [
    ...withLabel(
      'Left out',
      leftOut.map(({ what, why }) => `${what}. ${why}`),
    ),
    ...withLabel('Notes', notes),
    ...withLabel('Errors', [...harmlessErrors, ...dataLossErrors]),
  ];
}

/** Indents the lines, and puts the label in front of the first line. */
const withLabel = (label: string, lines: readonly string[]): readonly string[] =>
  lines.map((line, index) => `  ${(index === 0 ? `${label}:` : '').padEnd(11)}${line}`);

/**
 * Returns the findings that appeared during the load itself. Each list of the result starts with the findings of the
 * preview.
 */
export const getFindingsAfterPreview = (preview: Findings, result: Findings): Findings => ({
  leftOut: result.leftOut.slice(preview.leftOut.length),
  notes: result.notes.slice(preview.notes.length),
  errors: result.errors.slice(preview.errors.length),
});
