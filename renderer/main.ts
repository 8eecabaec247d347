import './lib/base.css';
import { mount } from 'svelte';
import App from './app.svelte';
import { Connection } from './lib/connection.svelte.ts';
import { dialBridge, dialSocket, takeToken } from './lib/dial.ts';
import { Router } from './lib/route.svelte.ts';
import { Shell } from './lib/shell.svelte.ts';
import { loadFonts, loadStyles } from './lib/styles.ts';
import { Theme } from './lib/theme.svelte.ts';
import { showWholeTexts } from './lib/whole-text.ts';

// Takes the token out of the address before the router reads it.
const token = takeToken(location, history, sessionStorage);
const theme = new Theme(document.documentElement, localStorage, matchMedia('(prefers-color-scheme: dark)'));
// Later, this name can also mean an element of the page with that id.
const bridge = window.quorate;
const dial = bridge === undefined ? dialSocket(location.origin, token) : dialBridge(bridge);
const shell = new Shell(new Connection(dial), new Router(window), theme, bridge ?? null);

showWholeTexts(document);
await loadStyles(document);
await loadFonts(document);
const target = document.getElementById('app');
if (target !== null) {
  target.replaceChildren();
  mount(App, { target, props: { shell } });
}
