import { exportDeployedLab } from '../../features/lab-files/export-lab.ts';
import { printNote, printResult, requireEngine, type CliContext } from '../cli.ts';

/**
 * Runs `quorate export`: prints a lab file that would deploy the lab again, and warns if the file would not reproduce
 * it.
 * @throws LabError 'input/unknown' | 'engine/*'
 */
export async function exportLab(cli: CliContext, lab: string): Promise<void> {
  await requireEngine(cli);
  const { file, text, warnings } = await exportDeployedLab(cli, lab);
  printResult(cli, 'export', file, () => [text.replace(/\n$/, '')]);
  for (const warning of warnings) printNote(cli, `warning: ${warning}`);
}
