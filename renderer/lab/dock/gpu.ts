/**
 * Whether a WebGL renderer with this name uses a GPU. Terminals use WebGL only then, because software WebGL is slower
 * than xterm's DOM renderer.
 */
export function isGpuRenderer(rendererName: string): boolean {
  return rendererName !== '' && !/swiftshader|llvmpipe|softpipe|software|basic render|virgl/i.test(rendererName);
}

let cachedRendererName: string | undefined;

/**
 * Whether this browser has hardware WebGL. The result is cached, because a WebGL context is slow to create and a page
 * may only have a few.
 */
export function hasGpu(): boolean {
  cachedRendererName ??= readRendererName();
  return isGpuRenderer(cachedRendererName);
}

/** Returns the name of the WebGL renderer, or '' if there is none or the browser hides it. */
function readRendererName(): string {
  const context = document.createElement('canvas').getContext('webgl2');
  const debugInfo = context?.getExtension('WEBGL_debug_renderer_info');
  const name: unknown = debugInfo ? context?.getParameter(debugInfo.UNMASKED_RENDERER_WEBGL) : '';
  return typeof name === 'string' ? name : '';
}
