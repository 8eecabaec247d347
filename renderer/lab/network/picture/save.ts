import { saveText } from '../../../lib/save-text.ts';
import { networkWords } from '../words.ts';
import type { Picture } from './layout.ts';
import { svgOf } from './svg.ts';

/** Pixels that a canvas can have in all browsers, on one side and in all. */
const most = { side: 16_384, area: 64_000_000 };

/**
 * Saves the picture in the colours of the current theme. A PNG has two pixels for each of the screen, unless that is too large for a canvas.
 * @param name of the file, without its extension
 * @throws Error if the browser cannot create the PNG
 */
export async function savePicture(picture: Picture, name: string, format: 'svg' | 'png'): Promise<void> {
  const style = getComputedStyle(document.documentElement);
  const svg = svgOf(picture, (token) => style.getPropertyValue(token));
  if (format === 'svg') return saveText(`${name}.svg`, svg, 'image/svg+xml');

  const image = new Image();
  // The security policy allows images from `data:`, but not from `blob:`.
  image.src = `data:image/svg+xml,${encodeURIComponent(svg)}`;
  await image.decode();
  const { width, height } = image;
  const scale = Math.min(2, most.side / Math.max(width, height), Math.sqrt(most.area / (width * height)));
  const canvas = new OffscreenCanvas(Math.floor(width * scale), Math.floor(height * scale));
  const context = canvas.getContext('2d');
  if (context === null) throw new Error(networkWords.view.notExported);
  context.drawImage(image, 0, 0, canvas.width, canvas.height);
  saveText(`${name}.png`, await canvas.convertToBlob(), 'image/png');
}
