import { renderExperimentReport } from '../../shared/experiment/report-html.ts';
import type { StoredDrill } from '../../shared/model/drill.ts';
import type { ResultEntry } from '../../shared/model/result.ts';
import { savePcap } from '../lib/save-pcap.ts';
import { saveFile } from '../lib/save-file.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import type { MenuItem } from '../parts/kinds.ts';
import { formatDrillsCsv } from './drill/result-table.ts';
import type { FullResultReport } from './full-report.ts';
import { resultWords } from './words.ts';

const words = resultWords.save;

/**
 * Builds the Save menu of a result, with one item per file format.
 * @param drills the drills of all labs, which become the rows of the CSV file
 */
export function buildSaveMenuItems(
  shell: Shell,
  result: ResultEntry,
  report: FullResultReport,
  drills: readonly StoredDrill[],
): readonly MenuItem[] {
  const { experiment } = report;
  const fileName = experiment === undefined ? result.id : `${experiment.lab}-${experiment.name}-${experiment.id}`;
  const formatJson = () => `${JSON.stringify(experiment ?? { ...result, ...report })}\n`;
  const saveCsv = () => void saveFile(shell, 'drills.csv', formatDrillsCsv(drills));
  const saveCapture = () =>
    void savePcap(shell, fileName, (offset) => shell.client.call('result.file', { id: result.id, from: offset }));
  const isCapture = result.kind === 'capture';
  const isMeasuredDrill = result.kind === 'drill' && result.figures !== null;
  const items: MenuItem[] = [];
  if (isCapture) items.push({ id: 'pcap', title: words.pcap, run: saveCapture });
  if (isMeasuredDrill) items.push({ id: 'csv', title: words.csv, note: words.allDrills, run: saveCsv });
  items.push({
    id: 'json',
    title: words.json,
    run: () => void saveFile(shell, `${fileName}.json`, formatJson()),
  });
  if (experiment !== undefined) {
    const saveHtml = () => void saveFile(shell, `${fileName}.html`, renderExperimentReport(experiment));
    items.push({ id: 'html', title: words.html, run: saveHtml });
  }
  return items;
}
