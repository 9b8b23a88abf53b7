const themes = () => {
  const root = document.documentElement, button = byId('theme');
  const wished = matchMedia('(prefers-color-scheme: dark)');
  const kept = () => { try { return localStorage.getItem('orca-theme'); } catch { return null; } };
  const set = theme => {
    root.dataset.theme = theme;
    inks = new Map();
    button.setAttribute('aria-pressed', String(theme === 'dark'));
    button.textContent = theme === 'dark' ? 'Light' : 'Dark';
    redraw();
  };
  button.addEventListener('click', () => {
    const theme = root.dataset.theme === 'dark' ? 'light' : 'dark';
    try { localStorage.setItem('orca-theme', theme); } catch { /* Some browsers have no storage for files. Then the choice is lost when the page closes. */ }
    set(theme);
  });
  wished.addEventListener('change', () => { if (!kept()) set(wished.matches ? 'dark' : 'light'); });
  // Always print in the light theme.
  const paper = matchMedia('print');
  let before = null, folded = [];
  const print = printing => {
    if (printing && before === null) {
      before = root.dataset.theme;
      folded = [...document.querySelectorAll('details.fold:not([open])')];
      folded.forEach(fold => { fold.open = true; });
      view.paper = true;
      set('light');
      fit();
      drawNow();
    } else if (!printing && before !== null) {
      folded.forEach(fold => { fold.open = false; });
      view.paper = false;
      set(before);
      before = null;
      fit();
    }
  };
  paper.addEventListener('change', () => print(paper.matches));
  addEventListener('beforeprint', () => print(true));
  addEventListener('afterprint', () => print(false));
  set(kept() ?? (wished.matches ? 'dark' : 'light'));
};

const redraw = () => { if (view.scope) { paintScale(); return drawSoon(); } };
const resize = () => {
  measure();
  charts.forEach(it => it.plot?.setSize(sizeOf(it)));
  if (view.scope) { strip(); windowFigures(); }
  fit();
};

/** @type {() => 'active' | 'response' | 'service'} The times that the chart shows. Only users who think have active times. */
const shownBase = () => {
  if (view.scope.step) return 'service';
  return view.base === 'active' && !view.scope.active ? 'response' : view.base;
};

/** @type {() => void} Shows which times the chart has, and which others it can have. */
const showBase = () => {
  const base = shownBase();
  byId('base').hidden = Boolean(view.scope.step);
  for (const button of byId('base').querySelectorAll('button')) {
    button.hidden = button.value === 'active' && !view.scope.active;
    button.setAttribute('aria-pressed', String(button.value === base));
  }
  const about = [view.scope.step ? 'of this step' : 'of whole iterations'];
  if (base === 'service' && !view.scope.step) about.push('from their actual start');
  else if (view.scope.active) about.push(base === 'active' ? 'without think time' : 'with think time');
  byId('latency-title').nextElementSibling.textContent = `${about.join(', ')}, in each interval`;
  byId('rate-title').nextElementSibling.textContent = view.scope.step ? 'runs of this step per second' : 'iterations per second';
};

/** @type {() => object[]} The thresholds on the times that the chart shows. */
const shownLimits = () => {
  const { limits = [], step, active } = view.scope, base = shownBase();
  if (base === 'service' && !step) return [];
  return limits.filter(limit => !active || limit.active === (base === 'active'));
};

const describeCharts = () => {
  const filled = { width: 2, fill: () => color('accent') + '22' };
  const s = () => view.scope;
  const isStep = () => s().step;
  chart('chart-rate', () => ({
    format: rate, height: 140,
    lines: isStep()
      ? [line('passed', s().ok, 'accent', rate, filled), line('failed', s().failed, 'bad', rate)]
      : [
        line('planned', s().due, 'dim', rate, { dash: [2, 4] }), line(s().arrivals ? 'delivered' : 'started', s().arrivals ?? s().started, 'p99', rate, { width: 1 }),
        line('passed', s().ok, 'accent', rate, { ...filled, width: 2.6 }), line('failed', s().failed, 'bad', rate), line('dropped', s().dropped, 'warn', rate), line('missed', s().missed, 'other', rate),
      ],
    ...view.live?.describeLoad(filled),
  }));
  chart('chart-latency', () => {
    const of = s()[shownBase()], limits = shownLimits();
    return {
      format: time, height: 190, limits, y: view.log ? { distr: 3, range: logRange } : { range: withLimits(limits, fromZero) }, nothing: 'No iteration finished.',
      lines: [line('p99', of.p99, 'p99', time, { width: 2 }), line('p95', of.p95, 'p95', time, { dash: [7, 3] }), line('p90', of.p90, 'p90', time, { show: false }), line('p50', of.p50, 'p50', time), line('max', of.max, 'faint', time, { width: 1, show: false, dash: [4, 3] })],
    };
  });
  chart('chart-errors', () => ({
    format: rate, height: 120, nothing: isStep() ? 'Steps have no chart of errors. Choose a scenario to see one.' : 'No iteration failed.',
    lines: (s().errors ?? []).map((e, i) => line(e.kind, e.rate, i ? palette[i - 1] : 'bad', rate, { paths: uPlot.paths.stepped({ align: -1 }), fill: () => (i ? palette[i - 1] : color('bad')) + '22' })),
  }));
  // A status has the color of its class, and statuses of one class differ in their dashes.
  const tone = kind => kind === 'grpc:OK' || /^[12]\d\d$/.test(kind) ? 'accent' : /^3\d\d$/.test(kind) ? 'other' : /^(4\d\d$|grpc:)/.test(kind) ? 'warn' : 'bad';
  chart('chart-statuses', () => ({
    format: rate, height: 120, nothing: isStep() ? 'Steps have no chart of responses. Choose a scenario to see one.' : 'No responses were measured.',
    lines: (s().statuses ?? []).map((e, i, all) => line(e.kind, e.rate, tone(e.kind), rate, { dash: [undefined, [6, 3], [2, 3], [10, 3, 2, 3]][all.slice(0, i).filter(other => tone(other.kind) === tone(e.kind)).length % 4] })),
  }));
  chart('chart-heat', () => ({
    format: time, height: 300, always: Boolean(s().heat), y: { distr: 3, range: () => heatRange() }, splits: heatSplits, paint: paintHeat,
    nothing: isStep() ? 'Steps have no heat map. Choose a scenario to see one.' : 'No iteration finished.',
    lines: s().heat ? [line('p50', s().response.p50, 'p50', time, { width: 1.4, paths: uPlot.paths.stepped({ align: -1 }) }), line('p99', s().response.p99, 'p99', time, { width: 1.4, paths: uPlot.paths.stepped({ align: -1 }) })] : [],
  }));
  chart('chart-users', () => ({
    format: number, nothing: isStep() ? 'Steps have no virtual users. Choose a scenario to see them.' : 'There were no virtual users.',
    lines: [line('planned', s().usersAsked, 'dim', number, { dash: [2, 4], paths: uPlot.paths.stepped({ align: -1 }) }), line('users', s().users, 'accent', number, { ...filled, paths: uPlot.paths.stepped({ align: -1 }) })],
  }));
  chart('chart-bytes', () => ({
    format: bytesRate, incrs: Array.from({ length: 42 }, (_, i) => 2 ** i), nothing: 'No HTTP requests were measured.',
    lines: [line('received', s().received, 'accent', bytesRate), line('sent', s().sent, 'other', bytesRate)],
  }));
  setUpSeries();
};

// Shows the distribution and the percentiles of the response times in the visible period.
const windowFigures = () => {
  const whole = view.from <= 0 && view.to >= view.run.seconds - 1e-9;
  byId('zoom-out').disabled = whole;
  const text = byId('window');
  text.textContent = '';
  const bold = value => element('b', {}, value);
  text.append(bold(`${clock(view.from)} – ${clock(view.to)}`));
  if (view.scope.heat) {
    const sum = within(view.scope, view.from, view.to);
    // The whole run has the figures of the tables and thresholds. Those of a part are estimated from the heat map.
    const active = whole && shownBase() === 'active' ? view.scope.exactActive : null;
    const exact = active ?? (whole ? view.scope.exact : null), equal = exact ? '' : '≈ ';
    if (sum.count) {
      const read = p => time(exact ? exact['p' + p] : quantile(sum, p / 100));
      text.append(` · response time of ${grouped(exact?.count ?? sum.count)} iterations`);
      if (view.run.bands.some(band => band.kind === 'warmUp' && band.to > view.from)) {
        text.append(exact ? ' after the warm-up' : ', warm-up included');
      }
      if (view.scope.active) text.append(active ? ', without think time' : ', with think time');
      text.append(...[50, 95, 99].flatMap((p, i) => [`${i ? ' ·' : ':'} p${p}\u00a0${equal}`, bold(read(p))]));
    }
    spread(sum);
  } else {
    spread({ count: 0, buckets: [] });
  }
};

const spread = ({ count, buckets }) => {
  const host = byId('spread');
  host.textContent = '';
  if (!count) { host.append(element('p', { class: 'nothing' }, 'No response times in this period.')); return; }
  const low = buckets[0][0], high = buckets.at(-1)[0], most = Math.max(...buckets.map(([, n]) => n));
  const svg = (tag, attributes, text) => { const made = document.createElementNS('http://www.w3.org/2000/svg', tag); for (const [k, v] of Object.entries(attributes)) made.setAttribute(k, v); if (text) made.textContent = text; return made; };
  const width = Math.max(240, host.clientWidth || 600), height = Math.max(200, host.clientHeight), base = height - 24, each = width / (high - low + 1);
  const drawing = svg('svg', { viewBox: `0 0 ${width} ${height}`, role: 'img', 'aria-label': `Distribution of ${grouped(count)} response times from ${time(bucketBegin(low))} to ${time(bucketBegin(high + 1))}`, style: 'width:100%;height:auto;display:block' });
  let sum = 0;
  for (const [b, n] of buckets) {
    sum += n;
    const tall = Math.max(1.5, Math.sqrt(n / most) * (base - 14)), share = sum / count;
    const bar = svg('rect', { x: (b - low) * each + 0.5, y: base - tall, width: Math.max(each - 1, 0.8), height: tall, rx: 1.5, fill: `var(--${share <= 0.5 ? 'p50' : share <= 0.95 ? 'p90' : share <= 0.99 ? 'p95' : 'p99'})` });
    bar.append(svg('title', {}, `${time(bucketBegin(b))} to ${time(bucketBegin(b + 1))}: ${grouped(n)} (${percent(n / count)}), ${percent(share)} up to this time`));
    drawing.append(bar);
  }
  const step = Math.max(1, Math.ceil((high - low + 1) / (width < 400 ? 4 : 6)));
  for (let b = low; b <= high && (b - low) * each < width - 48; b += step) drawing.append(svg('text', { x: (b - low) * each, y: height - 6, 'font-size': 11, fill: 'var(--dim)' }, time(bucketBegin(b))));
  host.append(drawing);
};

const choose = async id => {
  const found = await block(id);
  const run = view.run;
  view.scope = { from: run.from, to: run.to, response: {}, service: {}, ...found };
  showBase();
  strip();
  windowFigures();
  await redraw();
  // Draw the distribution again, because its height depends on the charts next to it.
  windowFigures();
};

// Creates the charts that the page has by now, and connects their controls the first time.
const setUpCharts = () => {
  describeCharts();
  if (view.listeners.includes(strip)) return;
  view.listeners.push(strip, windowFigures);
  byId('scope').addEventListener('change', event => (view.live?.choose ?? choose)(event.target.value));
  byId('zoom-out').addEventListener('click', zoomOut);
  const segments = (id, apply) => byId(id)?.querySelectorAll('button').forEach((button, _, all) => button.addEventListener('click', () => {
    all.forEach(other => other.setAttribute('aria-pressed', String(other === button)));
    apply(button.value);
    redraw();
  }));
  segments('base', value => {
    view.base = value;
    if (view.scope) { showBase(); windowFigures(); }
  });
  segments('scale', value => { view.log = value === 'log'; });
  document.addEventListener('click', event => {
    const button = event.target.closest('button.when');
    if (!button) return;
    const [from, to] = [Number(button.dataset.from), Number(button.dataset.to)], around = Math.max((to - from) / 2, view.run.interval * 5);
    zoom(from - around, to + around);
    byId('time').scrollIntoView();
  });
};

const showBlocks = async () => {
  block('all');
  view.run = await block('run');
  [view.from, view.to] = [0, view.run.seconds];
  view.run.bands = merged(view.run.bands);
  setUpCharts();
  const drawn = choose(byId('scope').value);
  // From here on, the page is usable. The remaining charts are drawn when the browser is idle.
  await block('all');
  requestAnimationFrame(() => performance.mark('orca-open'));
  await drawn;
  view.series = await block('series');
  charts.filter(it => it.figure.querySelector('[data-group]')).forEach(it => it.draw());
  performance.mark('orca-drawn');
  document.documentElement.dataset.ready = 'yes';
};

const start = () => {
  themes();
  prepareTables(document.querySelector('main'));
  fit();
  let pending = 0;
  addEventListener('resize', () => { cancelAnimationFrame(pending); pending = requestAnimationFrame(() => resize()); });
  if (byId('block-run')) showBlocks();
};

start();
