import type { ExperimentView } from '../model/experiment.ts';
import { describeChangedTimers } from '../text/timer-text.ts';
import { buildApplicationTable, describeOwnClientsVerdict, listApplicationFindings } from './application-text.ts';
import { layOutPlot, type ApplicationLane, type ExperimentPlot, type PlotLane } from './plot.ts';
import { buildClientTable, buildFaultTable, listExperimentFindings, formatExperimentDuration } from './report-text.ts';

const plotWidthPx = 960;
import { writeSymbols } from './write-symbols.ts';

/** Lost writes are squares and unknown ones rings, so that the plot can be read without its colours. */
const style = `
:root { color-scheme: light dark; --text: #1c2024; --quiet: #60646c; --line: #d9dbe0; --page: #fff;
  --good: #18794e; --bad: #cd2b31; --warn: #a35200; --stale: #6550b9; --action: #0b68cb; }
@media (prefers-color-scheme: dark) { :root { --text: #edeef0; --quiet: #b0b4ba; --line: #363a3f; --page: #18191b;
  --good: #3dd68c; --bad: #ff8589; --warn: #ffb224; --stale: #baa7ff; --action: #70b8ff; } }
body { font: 15px/1.5 system-ui, sans-serif; color: var(--text); background: var(--page); max-width: ${plotWidthPx}px;
  margin: 32px auto; padding: 0 16px; overflow-wrap: anywhere; }
h1 { font-size: 24px; margin: 0; } h2 { font-size: 16px; margin: 28px 0 8px; }
.about { color: var(--quiet); margin: 4px 0; }
.verdict { font-size: 20px; font-weight: 600; margin: 20px 0 8px; }
.verdict.kept { color: var(--good); } .verdict.lost { color: var(--bad); } .verdict.unknown { color: var(--warn); }
table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums; }
th, td { text-align: right; padding: 4px 8px; border-bottom: 1px solid var(--line); }
th { color: var(--quiet); font-weight: 500; } tr > :first-child { text-align: left; padding-left: 0; }
svg { width: 100%; height: auto; font-size: 11px; } text { fill: var(--quiet); }
text.name { fill: var(--text); } text.lane { fill: var(--text); font-weight: 600; } line { stroke: var(--line); }
rect.fault { fill: var(--warn); opacity: 0.07; } rect.action { fill: var(--action); opacity: 0.09; }
svg .acknowledged { fill: var(--good); } svg .refused { fill: var(--quiet); opacity: 0.5; }
svg .unknown { fill: none; stroke: var(--warn); stroke-width: 1.4; } svg .lost { fill: var(--bad); }
svg .stale { fill: var(--stale); } svg .gap { fill: var(--bad); }
svg .stdout { fill: var(--action); } svg .stderr { fill: var(--bad); } svg .silence { fill: var(--quiet); opacity: 0.16; }
.timeline td, .timeline th { text-align: left; vertical-align: top; } .timeline td { white-space: pre-wrap; }
.timeline tr > :not(:last-child) { white-space: nowrap; }`;

/**
 * Renders an experiment's report as a self-contained HTML page without scripts: the result, the findings, a plot, and
 * tables of the clients and faults. The plot has one lane for each client.
 */
export function renderExperimentReport(view: ExperimentView): string {
  const {
    lab,
    recipe,
    settings,
    seed,
    at: startedAt,
    title,
    description,
    database,
    duration,
    left: cleanupProblems,
  } = view;
  const subtitleParts = [
    `${lab} (${[recipe, ...settings].join(', ')})`,
    database,
    ...(seed === undefined ? [] : [`seed ${seed}`]),
    ...(startedAt === null
      ? []
      : [
          `${new Date(startedAt).toISOString().slice(0, 16).replace('T', ' ')} UTC`,
          formatExperimentDuration(duration),
        ]),
  ];
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>${escapeHtml(`${title} · ${lab}`)}</title>
<style>${style}
</style>
</head>
<body>
<h1>${escapeHtml(title)}</h1>
<p class="about">${escapeHtml(subtitleParts.join(' · '))}</p>
<p class="about">${escapeHtml(description)}</p>
${renderApplicationVerdict(view)}<p class="verdict ${view.verdict ?? 'unknown'}">${escapeHtml(describeOwnClientsVerdict(view) ?? 'The writes were not checked')}</p>
<ul>${[...listExperimentFindings(view), ...describeChangedTimers(view), ...cleanupProblems].map(renderFinding).join('')}</ul>
<h2>Latency of each write</h2>
${renderPlot(layOutPlot(view, plotWidthPx))}
${renderLegend()}
${renderApplicationTimeline(view)}<h2>Clients</h2>
${renderTable(buildClientTable(view))}
<h2>Faults</h2>
${renderTable(buildFaultTable(view))}
</body>
</html>
`;
}

const escapeHtml = (raw: string) => raw.replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);

const renderFinding = (text: string) => `<li>${escapeHtml(text).replaceAll(/`([^`]+)`/g, '<code>$1</code>')}</li>`;

function renderApplicationVerdict(view: ExperimentView): string {
  const { application } = view;
  if (application === undefined) return '';
  const findings = listApplicationFindings(view, application).map(renderFinding);
  return `<p class="verdict ${application.outcome === 'passed' ? 'kept' : 'lost'}">${escapeHtml(application.summary ?? '')}</p>
<p class="about">${escapeHtml(`${application.image} ${application.command}`)}</p>
<ul>${findings.join('')}</ul>
`;
}

function renderApplicationTimeline(view: ExperimentView): string {
  const { application } = view;
  if (application === undefined) return '';
  const table = renderTable(buildApplicationTable(view, application));
  return `<h2>The application's output</h2>\n<div class="timeline">${table}</div>\n`;
}

function renderTable([headings = [], ...rows]: readonly (readonly string[])[]): string {
  const renderRow = (cells: readonly string[], tag: string) =>
    `<tr>${cells.map((cell) => `<${tag}>${escapeHtml(cell)}</${tag}>`).join('')}</tr>`;
  return `<table>\n${[renderRow(headings, 'th'), ...rows.map((cells) => renderRow(cells, 'td'))].join('\n')}\n</table>`;
}

/**
 * Draws the plot as SVG. Each fault gets two translucent boxes: one for its full span, and one for the span in which it
 * was certainly in effect. Their overlap is darker.
 */
function renderPlot(plot: ExperimentPlot): string {
  const { width, height, bottom, faults } = plot;
  const elements = [
    ...faults.flatMap(({ kind, y, certainSpan, ...fullSpan }) =>
      [fullSpan, certainSpan].map(({ x, width }) =>
        renderBox(kind === 'action' ? 'action' : 'fault', x, y, width, bottom - y),
      ),
    ),
    ...faults.map(({ title, label }) => `<text class="name" x="${label.x}" y="${label.y}">${escapeHtml(title)}</text>`),
    ...(plot.application === null ? [] : renderApplicationLane(plot, plot.application)),
    ...plot.lanes.flatMap((lane) => renderLane(plot, lane)),
    ...plot.gaps.map(({ x, width }) => renderBox('gap', x, bottom, width, 4)),
    ...plot.ticks.map(({ x, y, label }) => `<text x="${x}" y="${y}" text-anchor="middle">${label}</text>`),
  ];
  const ariaLabel = 'The latency of each write over time, for each client';
  return `<svg viewBox="0 0 ${width} ${height}" role="img" aria-label="${ariaLabel}">\n${elements.join('\n')}\n</svg>`;
}

function renderApplicationLane(
  { left }: ExperimentPlot,
  { title, titleY, top, bottom, marks, silence }: ApplicationLane,
): readonly string[] {
  return [
    `<text class="lane" x="${left}" y="${titleY}">${escapeHtml(title)}</text>`,
    `<text x="${left - 6}" y="${top + 9}" text-anchor="end">stdout</text>`,
    `<text x="${left - 6}" y="${bottom}" text-anchor="end">stderr</text>`,
    ...(silence === null
      ? []
      : [
          renderBox('silence', silence.x, top, silence.width, bottom - top),
          `<text class="name" x="${silence.x + silence.width / 2}" y="${top + 15}" text-anchor="middle">${silence.label}</text>`,
        ]),
    marks.map(({ x, y, height, stream }) => renderBox(stream, x - 0.5, y, 1.5, height)).join(''),
  ];
}

function renderLane(
  { left, lanesEnd }: ExperimentPlot,
  { node, titleY, top, bottom, ticks, dots, stale: staleReads }: PlotLane,
): readonly string[] {
  return [
    `<text class="lane" x="${left}" y="${titleY}">${escapeHtml(node)}</text>`,
    ...ticks.flatMap(({ y, label }) => [
      `<line x1="${left}" x2="${lanesEnd.x}" y1="${y}" y2="${y}"/>`,
      `<text x="${left - 6}" y="${y + 4}" text-anchor="end">${label}</text>`,
    ]),
    ...(lanesEnd.label === ''
      ? []
      : [`<text x="${lanesEnd.x + 8}" y="${(top + bottom) / 2 + 12}">${lanesEnd.label}</text>`]),
    dots.map(({ result, x, y }) => renderDot(result, x, y)).join(''),
    staleReads.map(({ x, y, height }) => renderBox('stale', x - 1, y, 2, height)).join(''),
  ];
}

const renderBox = (kind: string, x: number, y: number, width: number, height: number) =>
  `<rect class="${kind}" x="${x}" y="${y}" width="${width}" height="${height}"/>`;

/** Draws one write: a square if it was lost, and otherwise a circle, which CSS styles by the result. */
function renderDot(result: string, x: number, y: number): string {
  if (result === 'lost') return `<path class="lost" d="M${x} ${y}${writeSymbols.lost}"/>`;
  return `<circle class="${result}" cx="${x}" cy="${y}" r="${result === 'unknown' ? 2.5 : 1.8}"/>`;
}

function renderLegend(): string {
  const entries: readonly (readonly [string, (x: number) => string])[] = [
    ['acknowledged', (x) => renderDot('acknowledged', x, 10)],
    ['lost', (x) => renderDot('lost', x, 10)],
    ['unknown', (x) => renderDot('unknown', x, 10)],
    ['refused', (x) => renderDot('refused', x, 10)],
    ['stale read', (x) => renderBox('stale', x - 1, 6, 2, 7)],
    ['writes stopped', (x) => renderBox('gap', x - 6, 8, 12, 4)],
  ];
  const elements = entries.map(([label, renderSymbol], index) => {
    const x = 58 + index * 152;
    return `${renderSymbol(x)}<text x="${x + 10}" y="14">${label}</text>`;
  });
  return `<svg viewBox="0 0 ${plotWidthPx} 20" role="img" aria-label="Legend">${elements.join('')}</svg>`;
}
