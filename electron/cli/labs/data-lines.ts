import { countWords, errorCountWords, errorWords, type DataPreview } from '../../../shared/model/data.ts';

type Findings = Pick<DataPreview, 'leftOut' | 'notes' | 'errors'>;

/** `pg_dump --clean` causes a harmless error for each object, which would push everything else off the screen. */
const mostHarmlessErrors = 20;

/** What a load would do. */
export const previewLines = (lab: string, name: string, preview: DataPreview, add: boolean): readonly string[] => [
  `${name}: ${preview.database}, ${preview.format}`,
  ...labelled(add ? 'It adds' : 'It has', [countWords(preview.has)]),
  ...labelled('Replaces', [`${countWords(preview.replaces)} in ${lab}`]),
  ...findingLines(preview),
];

/** What is left out, the notes, and the errors. */
export function findingLines({ leftOut, notes, errors }: Findings): readonly string[] {
  const errorGroup = (losesData: boolean, most: number) => {
    const lines = errors.filter((error) => error.losesData === losesData).map((error) => `  ${errorWords(error)}`);
    const more = lines.length > most ? [`  and ${lines.length - most} more, which \`--json\` lists`] : [];
    return lines.length === 0 ? [] : [`${errorCountWords(lines.length, losesData)}:`, ...lines.slice(0, most), ...more];
  };
  return [
    ...labelled(
      'Left out',
      leftOut.map(({ what, why }) => `${what}. ${why}`),
    ),
    ...labelled('Notes', notes),
    ...labelled('Errors', [...errorGroup(false, mostHarmlessErrors), ...errorGroup(true, Infinity)]),
  ];
}

const labelled = (label: string, lines: readonly string[]): readonly string[] =>
  lines.map((line, index) => `  ${(index === 0 ? `${label}:` : '').padEnd(11)}${line}`);

/** What the load itself has added to its preview. */
export const laterFindings = (preview: Findings, result: Findings): Findings => ({
  leftOut: result.leftOut.slice(preview.leftOut.length),
  notes: result.notes.slice(preview.notes.length),
  errors: result.errors.slice(preview.errors.length),
});
