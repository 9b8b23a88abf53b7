// What bodies.cs does, for k6.
/* global __ENV */
import http from 'k6/http';
import { sleep } from 'k6';

const file = __ENV.WORK === 'upload' ? http.file(new Uint8Array(5_000_000).buffer, 'file.bin') : null;
const works = {
  catalog: () => http.get(`${__ENV.URL}catalog`, { headers: { 'Accept-Encoding': 'gzip' } }),
  film: () => http.get(`${__ENV.URL}film`, { responseType: 'binary' }),
  upload: () => http.post(`${__ENV.URL}order`, { file }),
  refused: () => http.get(__ENV.REFUSING),
  crowd: () => {
    http.get(`${__ENV.URL}page`);
    sleep(3 + 4 * Math.random());
  },
};
const stages = [{ duration: '20s', target: 5000 }, { duration: '10s', target: 5000 }];
const load = __ENV.WORK === 'crowd'
  ? { executor: 'ramping-vus', startVUs: 0, stages }
  : { executor: 'constant-arrival-rate', rate: +__ENV.RATE, duration: '60s', preAllocatedVUs: Math.min(100, 2 * __ENV.RATE) };

export const options = { scenarios: { load } };
export default works[__ENV.WORK];
