// Keeps the first page up to date, filters its history, and collects the runs to compare.
const home = {
  query: new URLSearchParams(location.search),
  /** @type {Set<string>} */
  ticked: new Set(),
  asked: 0,
  isSignedOut: false,
};

const dayAndTime = new Intl.DateTimeFormat('en-US', { month: 'short', day: 'numeric', hour: '2-digit', minute: '2-digit', hourCycle: 'h23' });

/** @type {(date: Date) => string} */
const localTime = date =>
  date.getFullYear() === new Date().getFullYear() ? dayAndTime.format(date) : date.toLocaleDateString('en-US', { dateStyle: 'medium' });

/** @type {(date: Date) => string} */
const localDay = date =>
  date.getFullYear() === new Date().getFullYear() ? date.toLocaleDateString('en-US', { month: 'short', day: 'numeric' }) : localTime(date);

/** @type {(main: HTMLElement) => void} */
const useLocalTimes = main => main.querySelectorAll('time').forEach(time => {
  time.textContent = ('day' in time.dataset ? localDay : localTime)(new Date(time.dateTime));
});

const showTicked = () => {
  const { size } = home.ticked;
  for (const box of one('#past').querySelectorAll('input')) box.checked = home.ticked.has(box.value);
  one('#tray').hidden = size === 0;
  one('#tray a').hidden = size < 2;
  one('#tray a').setAttribute('href', `${ROOT}compare?${new URLSearchParams([...home.ticked].map(run => ['run', run]))}`);
  const text = size < 2 ? 'Tick another run to compare them.' : `${size} runs ticked`;
  if (one('#tray span').textContent !== text) one('#tray span').textContent = text;
};

const refreshHome = async () => {
  if (home.isSignedOut) return;
  const number = ++home.asked;
  const query = new URLSearchParams([...home.query, ...[...home.ticked].map(run => ['ticked', run])]);
  const response = await fetch(`${ROOT}overview?${query}`, { signal: AbortSignal.timeout(10000), redirect: 'manual' }).catch(() => null);
  const html = response?.ok ? await response.text().catch(() => null) : null;
  if (number !== home.asked) return;
  if (html === null) {
    home.isSignedOut = isSignedOut(response);
    if (home.isSignedOut) offerSignIn();
    else one('h1').textContent = 'No news from the dashboard. This page keeps trying.';
    return;
  }
  const fresh = parse(html);
  for (const gone of fresh.querySelectorAll('.gone')) home.ticked.delete(gone.getAttribute('value') ?? '');
  prepareTables(fresh);
  useLocalTimes(fresh);
  morph(one('main'), fresh);
  showTicked();
  fit();
};

/** @type {(name: string, value: string) => void} */
const filterHistory = (name, value) => {
  home.query.delete('skip');
  if (value) home.query.set(name, value);
  else home.query.delete(name);
  history.replaceState(null, '', home.query.size ? `?${home.query}` : location.pathname);
  refreshHome();
};

const keepRefreshing = () => setTimeout(async () => {
  if (!document.hidden) await refreshHome();
  keepRefreshing();
}, 1000);

if (byId('history')) {
  on('input', '#filter', field => filterHistory('q', field.value));
  on('click', '#history button[name]', button => filterHistory(button.name, button.value));
  on('change', '#past input', box => {
    home.ticked[box.checked ? 'add' : 'delete'](box.value);
    showTicked();
  });
  keepRefreshing();
  requestAnimationFrame(() => performance.mark('orca-open'));
}
