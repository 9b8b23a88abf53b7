/* global __ENV */
// For k6: 1,000 requests a second to 100 endpoints. It only keeps the times of a name that has a threshold.
import http from 'k6/http';

const names = Array.from({ length: 100 }, (_, i) => `page${i}`);
export const options = {
  scenarios: { load: { executor: 'constant-arrival-rate', rate: 10, duration: `${__ENV.SECONDS}s`, preAllocatedVUs: 50 } },
  thresholds: Object.fromEntries(names.map(name => [`http_req_duration{name:${name}}`, ['p(95)<1000']])),
};
export default () => names.forEach(name => http.get(__ENV.URL + name, { tags: { name } }));
