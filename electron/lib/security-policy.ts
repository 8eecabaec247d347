/**
 * The Content-Security-Policy of all pages, in the desktop app and in browsers, based on OWASP's CSP cheat sheet. xterm
 * and Svelte Flow need inline styles. The only inline script is that of renderer/index.html, which is allowed by its
 * hash.
 */
export const contentSecurityPolicy = [
  "default-src 'none'",
  "script-src 'self' 'sha256-x2DPuMMdh2tSTnMqK5Ptf95W7V9n+cg483vHG9NiGic='",
  "style-src 'self' 'unsafe-inline'",
  "img-src 'self' data:",
  'font-src data:',
  "connect-src 'self'",
  "worker-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join('; ');
