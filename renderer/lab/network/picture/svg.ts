import { placedOf } from './figures.ts';
import type { Picture } from './layout.ts';
import { area, type Shape } from './shapes.ts';
import { printable } from './text.ts';

/** Around the picture, in world units. */
export const svgMargin = 24;

const escaped = (text: string) => printable(text).replace(/[<>&"']/g, (one) => `&#${one.charCodeAt(0)};`);

/**
 * The whole picture as a file that needs nothing else. Shortened names are complete in the tooltips.
 * @param valueOf of a token such as `--ink`
 */
export function svgOf(picture: Picture, valueOf: (token: string) => string): string {
  const element = ({ tag, attributes, text = '' }: Shape) => {
    const pairs = Object.entries(attributes).map(([name, value]) => {
      const plain = String(value).replace(/var\((--[\w-]+)\)/g, (_, token: string) => valueOf(token));
      return ` ${name}="${escaped(plain.replace(/\s+/g, ' ').trim())}"`;
    });
    return `<${tag}${pairs.join('')}>${escaped(text)}</${tag}>`;
  };
  const figures = placedOf(picture).map((placed) => {
    const { shapes, targets } = placed.draw(1);
    const parts = targets.map((one) => `<g><title>${escaped(one.name)}</title>${one.shapes.map(element).join('')}</g>`);
    return `<g class="${placed.kind}">${shapes.map(element).join('')}${parts.join('')}</g>`;
  });
  const [width, height] = [picture.layout.width + 2 * svgMargin, picture.layout.height + 2 * svgMargin];
  const viewBox = [-svgMargin, -svgMargin, width, height].join(' ');
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="${viewBox}">`,
    element(area({ x: -svgMargin, y: -svgMargin, width, height }, 0, 'sunken')),
    ...figures,
    '</svg>\n',
  ].join('\n');
}
