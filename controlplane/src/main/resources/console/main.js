// SPDX-License-Identifier: Apache-2.0
// The frame around the pages: navigation, theme, sign-in and the state of the connection.
import { setToken, token } from './api.js';
import { h, render } from './dom.js';
import { outageBanner } from './findings.js';
import { ago, clock, clusterLabel, timeZone } from './format.js';
import { node } from './pages/node.js';
import { overview } from './pages/overview.js';
import { plans } from './pages/plans.js';
import { readiness } from './pages/readiness.js';
import { settings } from './pages/settings.js';
import { slots } from './pages/slots.js';
import { timeline } from './pages/timeline.js';
import { topology } from './pages/topology.js';
import { traffic } from './pages/traffic.js';
import { workflows } from './pages/workflows.js';
import { changes, connect, may, oldestPollMs, redraw, state } from './state.js';
import { badge, commandLine, empty, field, form, muted, notice } from './widgets.js';

const PAGES = Object.entries({
  Overview: overview,
  Slots: slots,
  Topology: topology,
  Traffic: traffic,
  Plans: plans,
  Workflows: workflows,
  Timeline: timeline,
  Readiness: readiness,
  Settings: settings,
});
/** Links lead to these. They are not in the navigation. */
const DETAIL_PAGES = Object.entries({ Node: node });
/** The control plane polls every 5 s, and a quiet stream sends a line as often. */
const LIVE_AGE_MS_MAX = 15_000;
const root = document.documentElement;
const app = /** @type {HTMLElement} */ (document.getElementById('app'));

/** @type {{hash: string, title: string, view: ReturnType<PageSetup>, leave: AbortController} | undefined} */
let page;

/** Whether a caller who has a role without a token has asked to sign in. */
let signingIn = false;

/** @param {boolean} shown */
function showSignIn(shown) {
  signingIn = shown;
  redraw();
}

function currentPage() {
  if (page?.hash === location.hash) return page;
  page?.leave.abort();
  const [name, query] = location.hash.slice(2).split('?');
  const [title, setup] = [...PAGES, ...DETAIL_PAGES].find(([known]) => known.toLowerCase() === name) ?? ['Overview', overview];
  const leave = new AbortController();
  return (page = { hash: location.hash, title, leave, view: setup({ signal: leave.signal, query: new URLSearchParams(query) }) });
}

/** @param {string} text a token, or its line in the token file */
function useToken(text) {
  setToken(text.trim().split(/\s+/).at(-1) ?? '');
  location.reload();
}

const brand = () => h('div.brand', {}, h('img', { src: 'icon.svg', alt: '', width: 28, height: 28 }), 'Dunlin');

function signIn() {
  return h(
    'main.card.sign-in',
    {},
    brand(),
    h('h1', {}, 'Sign in'),
    h('p.muted', {}, 'Use your token, or run this on the control plane’s machine. The token is kept only in this tab.'),
    commandLine('clusterctl token'),
    token() && notice('bad', 'The control plane does not accept this token.'),
    form(
      (value) => useToken(value('token')),
      field('Token', 'token', { type: 'password', required: true, maxlength: 1000, pattern: '[ -~]+' }),
      h('button.primary', {}, 'Sign in'),
    ),
    token() && h('button', { onclick: () => useToken('') }, 'Forget this token'),
    may('viewer') && h('button', { onclick: () => showSignIn(false) }, 'Continue without a token'),
  );
}

function toggleTheme() {
  root.dataset.theme = root.dataset.theme === 'dark' ? 'light' : 'dark';
  localStorage.setItem('theme', root.dataset.theme);
  redraw();
}

/** The age of what the page keeps current by itself. Other results show their own. */
function liveBadge() {
  const [statusAgeMs, pollAgeMs] = [Date.now() - state.statusLocalMs, Date.now() - oldestPollMs()];
  if (!state.status) return badge('warn', 'Not live');
  if (state.link !== 'live' || statusAgeMs > LIVE_AGE_MS_MAX) return badge('warn', `Not live · updated ${ago(statusAgeMs)}`);
  if (pollAgeMs > LIVE_AGE_MS_MAX) return badge('warn', `Partly live · some data is from ${ago(pollAgeMs)}`);
  return badge('plain', `Live · ${clock(state.statusMs)} ${timeZone(state.statusMs)}`);
}

function lostLink() {
  const age = state.status && ` This page shows the state at ${clock(state.statusMs)}.`;
  if (state.link === 'lost')
    return notice(
      'bad',
      h('strong', {}, 'The control plane cannot be reached.'),
      ' Nodes serve and fail over without it.',
      age,
      ' Reconnecting…',
    );
  return (
    state.link === 'no-nodes' &&
    notice('bad', h('p', {}, h('strong', {}, 'The control plane cannot reach any node.'), age), commandLine('clusterctl check'))
  );
}

function frame() {
  const shown = state.session && currentPage();
  const running = state.status?.running.length ?? 0;
  const live = state.link === 'live';
  const cluster = clusterLabel(state.status?.cluster);
  document.title = [cluster, shown?.title, 'Dunlin'].filter(Boolean).join(' · ');
  return [
    h(
      'aside',
      {},
      h('button.skip', { onclick: () => document.querySelector('h1')?.focus() }, 'Skip to content'),
      brand(),
      h(
        'nav',
        { 'aria-label': 'Pages' },
        PAGES.map(([title]) =>
          h(
            'a',
            { href: `#/${title.toLowerCase()}`, 'aria-current': title === shown?.title && 'page' },
            title,
            title === 'Workflows' && running > 0 && badge('plain', `${running} running`),
          ),
        ),
      ),
      h(
        'footer',
        {},
        state.session && h('p', {}, state.session.caller, h('br'), muted(`Role: ${state.session.role}`)),
        h('button', { onclick: toggleTheme }, root.dataset.theme === 'dark' ? 'Light theme' : 'Dark theme'),
        token() && h('button', { onclick: () => useToken('') }, 'Sign out'),
        state.session && !token() && !may('admin') && h('button', { onclick: () => showSignIn(true) }, 'Sign in'),
      ),
    ),
    h(
      'main',
      {},
      h(
        'header',
        {},
        h('h1', { tabindex: -1 }, shown?.title ?? 'Dunlin'),
        cluster && h('strong.cluster', { title: `Cluster id ${state.status?.cluster?.id}` }, cluster),
        liveBadge(),
      ),
      lostLink(),
      // The overview starts with the same verdict.
      live && shown && shown.title !== 'Overview' && state.status && outageBanner(state.status, shown.title),
      h(
        'div.page',
        { id: `page${shown?.hash}` },
        shown && state.status ? shown.view(state.status) : state.link === 'connecting' && empty('Connecting…'),
      ),
    ),
  ];
}

changes.addEventListener('redraw', () => {
  const signedOut = state.session?.role === 'none';
  if (signedOut) page?.leave.abort();
  render(app, signedOut || signingIn ? signIn() : frame());
});
addEventListener('hashchange', () => {
  document.querySelector('h1')?.focus();
  redraw();
});
root.dataset.theme = localStorage.getItem('theme') ?? (matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light');
void connect(new AbortController());
// Ages grow also when nothing arrives.
setInterval(redraw, 1000);
redraw();
