// The same cases as in load.cs.
/* global __ENV, __VU, __ITER */
import { check, fail, group, sleep } from 'k6';
import { SharedArray } from 'k6/data';
import exec from 'k6/execution';
import http from 'k6/http';
import { Counter, Gauge, Rate, Trend } from 'k6/metrics';

const rowsOf = file => open(file).trim().split('\n').slice(1).map(line => line.split(','));
const get = (path, params) => http.get(__ENV.TARGET + path, params);
const each = (vus, iterations) => ({ executor: 'per-vu-iterations', vus, iterations });
const terms = new SharedArray('terms', () => rowsOf('data/terms.csv'));
const [items, level, size, hit] = [new Counter('items'), new Gauge('level'), new Trend('size'), new Rate('hit')];
const thresholds = {};
for (const [metric, limit] of rowsOf('data/thresholds.csv')) {
  thresholds[metric] = [...thresholds[metric] ?? [], limit];
}

// A global variable, which each VU has for itself
let visits = 0;

export const options = {
  executors: {
    scenarios: {
      constant: { executor: 'constant-vus', vus: 2, duration: '2.9s' },
      ramp: { executor: 'ramping-vus', startVUs: 0, stages: [{ target: 2, duration: '2s' }, { target: 2, duration: '0.9s' }] },
      rate: { executor: 'constant-arrival-rate', rate: 5, duration: '2s', preAllocatedVUs: 10 },
      rising: { executor: 'ramping-arrival-rate', startRate: 0, stages: [{ target: 10, duration: '2s' }], preAllocatedVUs: 10 },
      shared: { executor: 'shared-iterations', vus: 3, iterations: 7 },
      late: { ...each(1, 1), startTime: '2s' },
    },
  },
  accounts: { scenarios: { first: each(2, 2), second: each(2, 2) } },
  script: { scenarios: { shop: each(1, 2) } },
  thresholds: { scenarios: { shop: each(2, 1) }, thresholds },
  dropped: {
    scenarios: { shop: { executor: 'constant-arrival-rate', rate: 4, duration: '1s', preAllocatedVUs: 2, maxVUs: 2 } },
    thresholds: { dropped_iterations: ['count<1'] },
  },
  grace: { scenarios: { shop: { ...each(1, 2), maxDuration: '1s', gracefulStop: '1.5s' } } },
  fail: { scenarios: { shop: each(1, 2) } },
  stop: { scenarios: { shop: each(1, 5) } },
  abort: {
    scenarios: { shop: { executor: 'constant-vus', vus: 1, duration: '30s' } },
    thresholds: { http_req_failed: [{ threshold: 'rate<0.01', abortOnFail: true, delayAbortEval: '3s' }] },
  },
}[__ENV.CASE];

const cases = {
  executors() {
    get(`/${exec.scenario.name}`);
    sleep(1);
  },
  accounts() {
    get(`/account/${__VU}/${__ITER}/${++visits}?wait=${__VU === 1 ? 0.3 : 0}`);
  },
  script({ ids, token }) {
    const params = { headers: { Authorization: `Bearer ${token}` } };

    // Correlation with response.json()
    const id = get(`/search/${terms[__ITER][0]}/${ids[0]}`, params).json('id');
    http.post(`${__ENV.TARGET}/basket`, JSON.stringify({ id }), params);
    http.batch(Array(14).fill(['GET', `${__ENV.TARGET}/batch?wait=0.3`, null, params]));
    const response = get('/form', params);
    get(`/${response.submitForm({ fields: { who: 'ada' }, params }).html().find('p').text()}`, params);
  },
  thresholds() {
    // The tag name, to group URLs
    group('search', () => get('/search?wait=0.4', { tags: { name: 'find' } }));

    // A loop with sleep that waits for a job
    group('ready', () => {
      for (let polls = 1; get('/job').status !== 200 || polls < 3; polls++) {
        sleep(0.5);
      }
    });
    group('read', () => {
      get('/read');
      sleep(0.5);
    });
    check(get('/broken?status=400&download=1'), { refused: r => r.status === 400, accepted: r => r.status === 200 });
    get('/missing?status=404', { responseCallback: http.expectedStatuses(404) });
    items.add(3);
    level.add(7);
    size.add(20 * __VU);
    hit.add(__VU === 1);
  },
  dropped() {
    get('/slow?wait=1.5');
  },
  grace() {
    sleep(1.5);
    get('/within');
    sleep(5);
    get('/beyond');
  },
  fail() {
    get(__ITER === 0 ? fail('wrong') : `/after/${__ITER}`);
  },
  stop() {
    get(__ITER === 2 ? exec.test.abort('enough') : `/before/${__ITER}/${__ENV.KEY}`);
  },
  abort() {
    get('/refused?status=400');
    sleep(0.5);
  },
};

// An OAuth token from setup, and code to renew it
export function setup() {
  return __ENV.CASE === 'script' ? { ids: [get('/seed').json('id')], token: get('/token').json('id') } : {};
}

// The default function
export default function (data) {
  cases[__ENV.CASE](data);
}

export function teardown({ ids = [] }) {
  ids.forEach(id => get(`/remove/${id}`));
}

export function handleSummary(data) {
  return { 'summary.json': JSON.stringify(data) };
}
