import './lib/base.css';
import { mount } from 'svelte';
import App from './app.svelte';
import { BackendConnection } from './lib/connection.svelte.ts';
import { DesktopLink } from './lib/desktop-link.svelte.ts';
import { dialBridge, dialSocket, moveTokenToStorage } from './lib/dial.ts';
import { Router } from './lib/route.svelte.ts';
import { Shell } from './lib/shell.svelte.ts';
import { loadFonts, loadStyles } from './lib/styles.ts';
import { Theme } from './lib/theme.svelte.ts';
import { installTruncationTooltips } from './lib/truncation-tooltips.ts';

// The entry point of the page: connects to the backend (through the desktop app's bridge, or else a WebSocket) and
// mounts the app. The token is removed from the address first, before the router reads it.
const token = moveTokenToStorage(location, history, sessionStorage);
const theme = new Theme(document.documentElement, localStorage, matchMedia('(prefers-color-scheme: dark)'));
// Read this before mounting: afterwards, `window.quorate` could also resolve to an element with the id "quorate".
const bridge = window.quorate;
const dial = bridge === undefined ? dialSocket(location.origin, token) : dialBridge(bridge);
const shell = new Shell(new BackendConnection(dial), new Router(window), theme, bridge ?? null);
const context = new Map(bridge === undefined ? [] : [[DesktopLink, new DesktopLink(bridge)]]);

installTruncationTooltips(document);
await loadStyles(document);
await loadFonts(document);
const target = document.getElementById('app');
if (target !== null) {
  target.replaceChildren();
  mount(App, { target, props: { shell }, context });
  if (bridge !== undefined) {
    // The backend sends this topic at once, even without an engine.
    const unsubscribe = shell.client.subscribe('runs', {}, () => {
      bridge.reportConnected();
      unsubscribe();
    });
  }
}
