// Keeps the page of a run up to date, until the last event turns it into the run's report.
/** @typedef {{ title: string, ink: string, isOver: boolean, seconds: number, page: string, shape?: Shape, blocks: Record<string, string> }} News */

const MOST_LIVE_ROWS = 50, NO_NEWS_AFTER = 5000;

// After an hour, the dashboard merges older intervals. The page then fetches them again, instead of growing.
const MOST_ADDED = 1000;

const feed = {
  /** @type {EventSource | null} */
  source: null,
  after: '',
  firstCount: 0,
  width: 0,
  heard: performance.now(),
  isOver: false,
  isHeldBack: false,
  showing: Promise.resolve(),
};

/** @type {(table: Element) => string} */
const tableName = table => table.getAttribute('aria-labelledby') ?? table.querySelector('caption')?.textContent ?? '';

/** @type {(table: HTMLTableElement) => void} Gives a new table the order and layout of the one that it replaces. */
const arrange = table => {
  const old = [...document.querySelectorAll('main > :not(#time, #more) table')].find(other => tableName(other) === tableName(table));
  const head = old?.querySelector('[aria-sort]');
  table.classList.toggle('cards', Boolean(old?.matches('.cards')));
  if (head instanceof HTMLTableCellElement && table.rows[0].cells[head.cellIndex]) {
    table.rows[0].cells[head.cellIndex].ariaSort = head.ariaSort;
    sort(table, head.cellIndex, head.ariaSort === 'descending' ? -1 : 1);
  }
};

/** @type {(table: HTMLTableElement) => void} */
const shorten = table => {
  const rows = [...table.querySelectorAll('tbody tr')];
  if (rows.length <= MOST_LIVE_ROWS) return;
  for (const row of tableName(table) === 'table-events' ? rows.slice(0, -MOST_LIVE_ROWS) : rows.slice(MOST_LIVE_ROWS)) row.remove();
  for (const body of [...table.tBodies]) if (!body.rows.length) body.remove();
  table.parentElement?.after(element('p', {}, `${MOST_LIVE_ROWS} of ${grouped(rows.length)} rows. The report will have all.`));
};

/** @type {(option: Element | null) => string} A new step changes the IDs of others, so they are recognized by name. */
const scopeName = option => `${option?.parentElement?.getAttribute('label')}/${option?.textContent}`;

/** @type {(html: string, isOver: boolean) => void} */
const showText = (html, isOver) => {
  const fresh = parse(html), chosen = scopeName(document.querySelector('#scope optgroup :checked'));
  prepareTables(fresh);
  fresh.querySelectorAll('table').forEach(arrange);
  if (!isOver) fresh.querySelectorAll('table').forEach(shorten);

  // A sentence whose length changes every second would make the charts jump.
  const isSameState = fresh.querySelector('.verdict')?.textContent === one('.verdict').textContent && feed.width === innerWidth
    && fresh.querySelector('#overview')?.childElementCount === one('#overview').childElementCount;
  if (isSameState) fresh.querySelector('#overview')?.setAttribute('style', `min-height:${one('#overview').offsetHeight}px`);
  feed.width = innerWidth;
  morph(one('main'), fresh);
  for (const option of one('main').querySelectorAll('option')) if (scopeName(option) === chosen) option.selected = true;
  fit();
};

/** @type {(news: News) => Promise<void>} */
const showReport = async ({ blocks }) => {
  view.live = null;
  delete document.body.dataset.run;
  byId('stop')?.remove();
  document.body.append(...Object.entries(blocks).map(([id, text]) => element('script', { type: 'text/plain', id: `block-${id}` }, text)));
  if (blocks.run) await showBlocks();
};

/** @type {(isFirst: boolean) => void} */
const showCharts = isFirst => {
  setUpCharts();
  measure();
  showBase();
  // A screen reader would read it every second.
  one('#window').ariaLive = 'off';
  one('main').style.setProperty('--latest', `"in the last ${view.run.interval === 1 ? 'second' : clock(view.run.interval)}"`);
  if (!one('#strip').contains(document.activeElement)) strip();
  windowFigures();
  if (isFirst) redraw();
  else charts.forEach(it => it.update());
  if (!document.documentElement.dataset.until) requestAnimationFrame(() => performance.mark('orca-open'));
  document.documentElement.dataset.until = view.scope.to.at(-1);
};

/** @type {(news: News, id: string, source: EventSource, scope: string) => Promise<void>} */
const showNews = async (news, id, source, scope) => {
  const [page, run, figures, series] =
    await Promise.all([news.page, news.blocks.run, news.blocks[scope], news.blocks.series].map(text => text && unzip(text)));
  if (!view.live || (source !== feed.source && !news.isOver)) return;
  nameTab(news.title, news.ink);
  const isFirst = !feed.after, isShown = isFirst || news.isOver || !document.hidden;
  if (isShown) showText(page.html, news.isOver);
  if (news.isOver) return showReport(news);
  if (!figures || !id) return;
  if (input('scope').value !== scope) return listenFromStart();

  const isWhole = !view.run || view.to >= view.run.seconds;
  appendIntervals({ ...run, seconds: Math.max(news.seconds, run.seconds) }, figures, series, isFirst);
  if (isWhole) view.to = view.run.seconds;
  if (isFirst) feed.firstCount = run.to.length;
  feed.after = id;
  steering.shape = news.shape ?? null;
  if (isShown) showCharts(isFirst);
  if (view.scope.to.length > feed.firstCount + MOST_ADDED) listenFromStart();
};

const listen = () => {
  const scope = input('scope')?.value ?? 'all';
  feed.source?.close();
  const source = feed.source = new EventSource(`${ROOT}api/${RUN}/events?scope=${scope}&after=${feed.after}&single=${feed.isHeldBack}`);
  source.onmessage = ({ data, lastEventId }) => {
    const news = JSON.parse(data);
    if (news.isOver) source.close();
    feed.isOver ||= news.isOver;
    feed.heard = performance.now();
    document.body.classList.remove('silent');
    feed.showing = feed.showing.then(() => showNews(news, lastEventId, source, scope)).catch(reportError);
  };
};

const listenFromStart = () => {
  feed.after = '';
  listen();
};

const checkSilence = async () => {
  if (feed.isOver || performance.now() - feed.heard < NO_NEWS_AFTER) return;
  const response = await fetch(`${ROOT}api/${RUN}`, { signal: AbortSignal.timeout(1500), redirect: 'manual' }).catch(() => null);
  if (isSignedOut(response)) {
    feed.isOver = true;
    feed.source?.close();
    return offerSignIn();
  }
  if (feed.isOver || performance.now() - feed.heard < NO_NEWS_AFTER) return;
  const isRefused = feed.source?.readyState === EventSource.CLOSED;
  // The dashboard answers, so a proxy may hold the stream back.
  const beginsToAsk = Boolean(response?.ok) && !feed.isHeldBack;
  feed.isHeldBack ||= beginsToAsk;
  if (isRefused || beginsToAsk) listen();
  if (one('.verdict').textContent !== 'no news') one('.verdict').textContent = 'no news';
  one('#overview').className = 'lead aborted';
  document.body.classList.add('silent');
  one('h1').textContent = `No news since ${clock(view.scope?.to.at(-1) ?? 0)}. ${isRefused ? 'Reload the page to see why.' : 'This page keeps trying.'}`;
  nameTab('no news · Orca', 'quiet');
};

if (document.body.dataset.run) {
  view.live = { choose: listenFromStart, describeLoad };
  listen();
  setInterval(checkSilence, 2000);
}
