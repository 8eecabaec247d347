import { networkWords } from '../words.ts';
import type { LaidOutDiagram } from './layout.ts';
import { listPlacedFigures } from './figures.ts';
import { buildRectShape, type SvgShape } from './shapes.ts';
import { replaceUnprintable } from './text.ts';

/** The largest HTML canvas that all browsers support, in pixels: the length of a side, and the total area. */
const maxCanvasPx = { side: 16_384, area: 64_000_000 };

/** The margin around an exported diagram, in the diagram's own units. */
const svgMargin = 24;

const escapeXml = (text: string) =>
  replaceUnprintable(text).replace(/[<>&"']/g, (character) => `&#${character.charCodeAt(0)};`);

/**
 * Renders the Network view's diagram as the content of a file, in the colours of the current theme. A PNG has twice the
 * screen's resolution, unless that is too large for a canvas.
 * @throws Error if the browser cannot create the PNG
 */
export async function renderDiagramFile(diagram: LaidOutDiagram, format: 'svg' | 'png'): Promise<string | Blob> {
  const style = getComputedStyle(document.documentElement);
  const svg = renderDiagramSvg(diagram, (token) => style.getPropertyValue(token));
  if (format === 'svg') return svg;

  const image = new Image();
  // The content security policy allows images from `data:`, but not from `blob:`.
  image.src = `data:image/svg+xml,${encodeURIComponent(svg)}`;
  await image.decode();
  const { width, height } = image;
  const scale = Math.min(2, maxCanvasPx.side / Math.max(width, height), Math.sqrt(maxCanvasPx.area / (width * height)));
  const canvas = new OffscreenCanvas(Math.floor(width * scale), Math.floor(height * scale));
  const context = canvas.getContext('2d');
  if (context === null) throw new Error(networkWords.view.pngExportFailed);
  context.drawImage(image, 0, 0, canvas.width, canvas.height);
  return canvas.convertToBlob();
}

/**
 * Renders the whole diagram as a self-contained SVG document. Tooltips have the full text of shortened names.
 * @param resolveToken returns the value of a CSS variable such as `--ink`
 */
export function renderDiagramSvg(diagram: LaidOutDiagram, resolveToken: (token: string) => string): string {
  const toXml = ({ tag, attributes, text = '' }: SvgShape) => {
    const attributeTexts = Object.entries(attributes).map(([name, value]) => {
      // The file has no style sheet, so replace each `var(--ink)` and the like with its value.
      const resolvedValue = String(value).replace(/var\((--[\w-]+)\)/g, (_, token: string) => resolveToken(token));
      return ` ${name}="${escapeXml(resolvedValue.replace(/\s+/g, ' ').trim())}"`;
    });
    return `<${tag}${attributeTexts.join('')}>${escapeXml(text)}</${tag}>`;
  };
  const figureGroups = listPlacedFigures(diagram).map((figure) => {
    const { backgroundShapes, targets: clickTargets } = figure.draw(/* textScale */ 1);
    const groupsWithTooltips = clickTargets.map(
      (target) => `<g><title>${escapeXml(target.name)}</title>${target.shapes.map(toXml).join('')}</g>`,
    );
    return `<g class="${figure.kind}">${backgroundShapes.map(toXml).join('')}${groupsWithTooltips.join('')}</g>`;
  });
  const [width, height] = [diagram.layout.width + 2 * svgMargin, diagram.layout.height + 2 * svgMargin];
  const viewBox = [-svgMargin, -svgMargin, width, height].join(' ');
  const background = buildRectShape(
    { x: -svgMargin, y: -svgMargin, width, height },
    /* radius */ 0,
    /* colour */ 'sunken',
  );
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="${viewBox}">`,
    toXml(background),
    ...figureGroups,
    '</svg>\n',
  ].join('\n');
}
