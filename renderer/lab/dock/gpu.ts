/** Whether a WebGL renderer with this name uses a GPU. Software renderers are slower than the DOM. */
export function isGpu(renderer: string): boolean {
  return renderer !== '' && !/swiftshader|llvmpipe|softpipe|software|basic render|virgl/i.test(renderer);
}

let renderer: string | undefined;

/** Asks only once, since a WebGL context is slow to create and a page may only have a few. */
export const hasGpu = (): boolean => isGpu((renderer ??= rendererName()));

function rendererName(): string {
  const context = document.createElement('canvas').getContext('webgl2');
  const info = context?.getExtension('WEBGL_debug_renderer_info');
  const name: unknown = info ? context?.getParameter(info.UNMASKED_RENDERER_WEBGL) : '';
  return typeof name === 'string' ? name : '';
}
