// Draws the history of a test with the parts of the report's charts. The x axis has one place for each run.

/**
 * @typedef {object} TrendRun
 * @property {string} time
 * @property {string} [commit]
 * @property {string} [branch]
 * @property {string} state
 * @property {boolean} isApart It can't be compared.
 * @property {boolean} isAside It belongs to another branch than the line.
 * @property {string} link
 * @property {string} [differences]
 */
/**
 * @typedef {object} Trend
 * @property {string} label
 * @property {string} unit
 * @property {(number | null)[]} values
 * @property {(number | null)[]} [limits]
 * @property {number[]} failed
 * @property {number[]} uncertain
 * @property {{ place: number, isWorse: boolean }[]} changes
 */

const TREND_HEIGHT = 170;

/** @type {Record<string, (value: number) => string>} Sizes have the decimal units of thresholds. */
const TREND_FORMATS = {
  ms: time,
  '/s': rate,
  '%': value => percent(value / 100),
  B: value => {
    const step = [999.5, 999.5e3, 999.5e6].filter(least => value >= least).length;
    return `${digits(value / 1000 ** step)} ${['B', 'kB', 'MB', 'GB'][step]}`;
  },
};

/** @type {(trend: Trend) => (value: number) => string} */
const trendFormat = trend => TREND_FORMATS[trend.unit] ?? number;

/** @type {(trend: Trend, place: number) => string} */
const trendValue = (trend, place) => {
  const value = trend.values[place], limit = trend.limits?.[place], format = trendFormat(trend);
  if (value == null) return 'no value';
  return `${format(value)}${trend.uncertain.includes(place) ? '?' : ''}${limit == null ? '' : ` (limit ${format(limit)})`}`;
};

/** @type {(run: TrendRun) => HTMLElement} */
const runLink = run => element('a', { href: run.link }, localTime(new Date(run.time)));

/** @type {(trend: Trend, runs: TrendRun[], place: number) => (Node | string)[]} */
const trendReading = (trend, runs, place) => {
  const run = runs[place], about = [run.commit && `commit ${run.commit}`, run.isApart && run.state, run.differences].filter(Boolean);
  const value = element('b', {}, trendValue(trend, place));
  return [value, ...about.map(text => ` · ${text}`), ' · ', runLink(run), run.branch ? ` · ${run.branch}` : ''];
};

/** @type {(trend: Trend, runs: TrendRun[]) => HTMLElement} */
const trendTable = (trend, runs) => {
  const head = element('tr', {}, ...['run', trend.label, 'commit', 'verdict'].map(name => element('th', { scope: 'col' }, name)));
  const rows = runs.map((run, place) => element('tr', {},
    element('th', { scope: 'row' }, runLink(run)),
    ...[trendValue(trend, place), run.commit ?? '–', run.state].map(text => element('td', {}, text))));
  const table = element('table', {}, element('thead', {}, head), element('tbody', {}, ...rows.reverse()));
  nameCells(table);
  return table;
};

/** @type {(plot: any, trend: Trend, runs: TrendRun[]) => void} Points differ by shape, and not only by color. */
const drawTrendPoints = (plot, trend, runs) => {
  const { ctx } = plot, dot = devicePixelRatio * fine(), radius = Math.max(dot, Math.min(2.5 * dot, plot.bbox.width / runs.length / 3));
  ctx.save();
  ctx.setLineDash([]);
  Object.assign(ctx, { lineWidth: 1.5 * dot, strokeStyle: color('warn'), textAlign: 'center', textBaseline: 'bottom' });
  trend.values.forEach((value, place) => {
    if (value == null) return;
    const x = plot.valToPos(place, 'x', true), y = plot.valToPos(Math.min(value, plot.scales.y.max), 'y', true), large = radius + dot;
    const { isApart, isAside } = runs[place], hasFailed = trend.failed.includes(place), usual = isAside ? 'dim' : 'accent';
    ctx.fillStyle = color(hasFailed ? 'bad' : usual);
    ctx.beginPath();
    ctx.arc(x, y, isApart ? large + dot : radius, 0, 2 * Math.PI);
    if (isApart) ctx.stroke();
    else if (hasFailed) ctx.fillRect(x - large, y - large, 2 * large, 2 * large);
    else ctx.fill();
    if (value > plot.scales.y.max) ctx.fillText('↑', x, y - large);
    else if (trend.uncertain.includes(place)) ctx.fillText('?', x, y - large);
  });
  ctx.restore();
};

/** @type {(plot: any, trend: Trend, runs: TrendRun[]) => void} */
const drawTrendMarks = (plot, trend, runs) => {
  const { ctx, bbox } = plot, dot = devicePixelRatio * fine();
  ctx.save();
  Object.assign(ctx, { fillStyle: color('dim'), textAlign: 'center', textBaseline: 'bottom' });
  runs.forEach((run, place) => run.differences && ctx.fillText('▲', plot.valToPos(place, 'x', true), bbox.top + bbox.height + 5 * dot));

  // The latest change comes first, and keeps its label if two would overlap.
  let free = Infinity;
  for (const { place, isWorse } of trend.changes) {
    const x = plot.valToPos(place - 0.5, 'x', true), label = isWorse ? 'worse' : 'better', half = ctx.measureText(label).width / 2;
    ctx.fillStyle = color(isWorse ? 'bad' : 'good');
    ctx.fillRect(x - dot / 2, bbox.top, dot, bbox.height);
    if (x + half > free) continue;
    ctx.fillText(label, x, bbox.top);
    free = x - half;
  }
  ctx.restore();
};

/** @type {(trend: Trend, runs: TrendRun[]) => object[]} */
const trendAxes = (trend, runs) => {
  const [x, y] = axes(trendFormat(trend));
  const isOneDay = Date.parse(runs[runs.length - 1].time) - Date.parse(runs[0].time) < 86_400_000;
  const dates = new Intl.DateTimeFormat('en-US', isOneDay ? { timeStyle: 'short', hourCycle: 'h23' } : { month: 'short', day: 'numeric' });
  /** @type {(plot: unknown, places: number[]) => string[]} */
  const values = (_, places) => places.map(place => runs[place] ? dates.format(new Date(runs[place].time)) : '');
  return [{ ...x, values, space: 55 * fine(), incrs: [1, 2, 5, 7, 10, 20, 50, 100] }, y];
};

/** @type {(trend: Trend, runs: TrendRun[]) => number[]} A run that is apart, and far above the others, mustn't flatten their line. */
const trendRange = (trend, runs) => {
  const all = [...trend.values, ...trend.limits ?? [], 0].map(value => value ?? 0);
  const highestJoined = Math.max(...all.filter((_, place) => !runs[place]?.isApart && !runs[place]?.isAside));
  return [Math.min(...all), Math.min(Math.max(...all), 2 * highestJoined || Infinity) * 1.08 || 1];
};

/** @type {(it: any, trend: Trend, runs: TrendRun[]) => any} */
const createTrendPlot = (it, trend, runs) => {
  const format = trendFormat(trend);
  const reading = it.figure.querySelector('.reading');
  /** @type {(plot: any) => void} */
  const read = plot => {
    const place = plot.cursor.idx;
    reading.replaceChildren(place == null ? 'Last: ' : '', ...trendReading(trend, runs, place ?? runs.length - 1));
  };
  /** @type {(plot: any) => void} */
  const drawPoints = plot => {
    drawTrendMarks(plot, trend, runs);
    drawTrendPoints(plot, trend, runs);
  };

  // uPlot breaks a line at null, and continues it past undefined.
  const joined = trend.values.map((value, place) => runs[place].isApart || runs[place].isAside ? undefined : value);
  const limits = trend.limits ?? runs.map(() => null);
  const Plot = /** @type {any} */ (uPlot);
  const limitStyle = { dash: [2, 3], paths: Plot.paths.stepped({ align: 1 }), points: { show: isolated(limits), size: 3 } };
  return new Plot({
    ...sizeOf(it),
    padding: [14 * fine(), RIGHT * fine(), 0, 0],
    scales: { x: { time: false, range: [-0.5, runs.length - 0.5] }, y: { range: trendRange(trend, runs) } },
    axes: trendAxes(trend, runs),
    series: [{}, line(trend.label, null, 'accent', format).series, line('limit', null, 'bad', format, limitStyle).series],
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false }, points: { show: false }, sync: { key: 'trends', scales: ['x', null] } },
    hooks: { draw: [drawPoints], ready: [read], setCursor: [read] },
  }, [runs.map((_, place) => place), joined, limits], it.host);
};

/** @type {(plot: any, runs: TrendRun[], event: KeyboardEvent) => void} */
const moveInTrend = (plot, runs, event) => {
  const last = runs.length - 1, place = plot.cursor.idx ?? last, step = event.shiftKey ? 10 : 1;
  if (event.key === 'Enter') location.assign(runs[place].link);
  const next = { ArrowLeft: place - step, ArrowRight: place + step, Home: 0, End: last }[event.key];
  if (next === undefined || event.altKey) return;
  event.preventDefault();
  plot.setCursor({ left: plot.valToPos(Math.min(Math.max(next, 0), last), 'x'), top: 10 });
};

/** @type {(host: HTMLElement, trend: Trend, runs: TrendRun[]) => void} */
const addTrend = (host, trend, runs) => {
  /** @type {any} */
  const it = { host, figure: host.closest('figure'), about: { height: TREND_HEIGHT }, stale: true };
  it.draw = () => {
    it.stale = false;
    it.plot?.destroy();
    it.plot = createTrendPlot(it, trend, runs);
    it.plot.over.addEventListener('click', (/** @type {MouseEvent} */ event) => {
      location.assign(runs[it.plot.posToIdx(event.clientX - it.plot.over.getBoundingClientRect().left)].link);
    });
  };
  host.addEventListener('keydown', event => it.plot && moveInTrend(it.plot, runs, event));

  // All charts follow the cursor, but a screen reader should read only the selected one.
  host.addEventListener('focus', () => it.figure.querySelector('.reading').setAttribute('aria-live', 'polite'));
  host.addEventListener('blur', () => it.figure.querySelector('.reading').removeAttribute('aria-live'));
  const details = it.figure.querySelector('details');
  details.addEventListener('toggle', () => details.querySelector('.scroll').append(trendTable(trend, runs)), { once: true });
  charts.push(it);
  sight.observe(it.figure);
};

/** @type {(control: HTMLInputElement) => void} The fragment returns the focus to the control. */
const chooseRuns = control => {
  const query = new URLSearchParams(location.search);
  if (control.name !== 'figure') query.delete('skip');
  query.set(control.name, control.value);
  location.assign(`?${query}#${control.id}`);
};

const showTrends = async () => {
  /** @type {{ runs: TrendRun[], charts: Trend[] }} */
  const data = await block('trends');
  data.charts.forEach((trend, i) => addTrend(one(`#trend-${i}`), trend, data.runs));
  measure();
  charts.filter(it => it.figure.closest('details').open && it.figure.getBoundingClientRect().top < innerHeight).forEach(it => it.draw());
  document.querySelectorAll('.trends:not([open])').forEach(folded => folded.addEventListener('toggle', drawSoon));
  new MutationObserver(() => {
    drawSoon();
    if (view.paper) drawNow();
  }).observe(document.documentElement, { attributeFilter: ['data-theme'] });
  requestAnimationFrame(() => performance.mark('orca-open'));
  document.documentElement.dataset.ready = 'yes';
};

if (byId('choices') || byId('stored') || byId('plans')) useLocalTimes(one('main'));
if (byId('choices')) {
  on('change', '#choices select', chooseRuns);
  on('click', '#choices button', chooseRuns);
  showTrends();
}
