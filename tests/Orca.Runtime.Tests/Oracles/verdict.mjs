// Predicts the verdict of a run from its report.json, by the rule in docs/guide/verdicts.md. It shares no code with Orca.
//   node verdict.mjs report.json    or, with one report on each line:    node verdict.mjs < reports.jsonl
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';

function predict({ facts, reasons }) {
  const { limits } = facts;
  const isBusy = delay => delay !== undefined
    && (delay.cpu >= 0.9 || (delay.own > limits.lateness && delay.own > limits.latenessOfService * delay.judged));

  function isMissing({ kind, share, iterations, delay }) {
    const allowed = Number((1 - limits.delivered).toFixed(9));
    if (kind === 'backlog') return allowed < 1 && isBusy(delay);
    if (kind === 'neverBegan') return allowed < 1;
    if (kind === 'waits') return share > 5 * allowed && iterations >= 10;
    return share > (iterations >= 10 ? 1 : 5) * allowed;
  }

  function counts({ type, troubles, delay, failures }) {
    const hadIncident = troubles.includes('cutOff') || troubles.includes('outOfResource');
    const lackedToken = troubles.includes('expiredToken');
    const doubtsTimes = hadIncident || isBusy(delay);
    const doubtsOthers = hadIncident || lackedToken;
    if (type === 'amount') return troubles.length === 0 && !isBusy(delay);
    if (type === 'time') return !doubtsTimes;
    if (type === 'observation') return !doubtsOthers;
    if (type !== 'failures') return type === 'certain';
    const inDoubt = doubtsTimes * failures.timeouts + doubtsOthers * failures.others + lackedToken * failures.refusals;
    return inDoubt < failures.excess;
  }

  if (reasons.some(reason => reason.verdict === 'aborted')) return 'aborted';
  if (facts.broken.some(counts)) return 'failed';
  return facts.broken.length > 0 || facts.incidents.length > 0 || facts.shortfalls.some(isMissing) ? 'invalid' : 'passed';
}

const reports = process.argv[2] ? [readFileSync(process.argv[2], 'utf8')] : createInterface({ input: process.stdin });
for await (const report of reports) {
  console.log(predict(JSON.parse(report)));
}
