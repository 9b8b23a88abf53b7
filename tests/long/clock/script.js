// The same load as load.cs. It writes when its warm-up ended, and its p99 from then on, to k6.txt.
/* global __ENV */
import http from 'k6/http';

const duration = `${__ENV.SECONDS}s`;
const measured = 'http_req_duration{part:measured}';

export const options = {
  scenarios: {
    get: __ENV.SHAPE === 'rate'
      ? { executor: 'constant-arrival-rate', rate: 50, preAllocatedVUs: 30, duration }
      : { executor: 'constant-vus', vus: 20, duration },
  },
  summaryTrendStats: ['p(99)'],
  thresholds: { [measured]: [] },
};

export function setup() {
  return Date.now() + 1000 * __ENV.WARM_UP;
}

export default function (from) {
  http.get(__ENV.TARGET, { tags: { part: Date.now() >= from ? 'measured' : 'warm-up' } });
  const until = __ENV.SHAPE === 'compute' ? Date.now() + 5 : 0;
  while (Date.now() < until);
}

export function handleSummary(data) {
  return { 'k6.txt': `${data.setup_data / 1000} ${data.metrics[measured].values['p(99)']}\n` };
}
