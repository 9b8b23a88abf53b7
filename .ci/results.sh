# shellcheck shell=bash
# Keeps what ran in artifacts/results. PART.tsv has each test's status, seconds, and name.
# With --stale, ORCA_RESULTS gives each part a separate folder there.
results="${ORCA_RESULTS:-${root:?}/artifacts/results}"

# count_tests OPTION…: runs 'dotnet test', and records its tests.
count_tests() {
  local folder report code=0
  folder="$(mktemp -d)"
  dotnet test "$@" --report-ctrf --results-directory "$folder" || code=1
  for report in "$folder"/*.ctrf; do record_tests "$report" || code=1; done
  rm -rf "$folder"
  return "$code"
}

# record_tests REPORT [LIST]: records the tests of a CTRF report. Fails if one was skipped that the list doesn't name.
record_tests() {
  local list="${2:-$root/.ci/allowed-skips.txt}" skips
  [ -s "$1" ] || { echo "FAILED: the tests left no report." >&2; return 1; }
  install_missing jq && mkdir -p "$results" || return
  jq -r '.results.tests[] | [.status, .duration / 1000, .name] | @tsv' "$1" >>"$results/${part:-${here##*/}}.tsv" || return
  jq -r '.results.tests[] | select(.status == "failed") | .name, ((.message, .trace) // "" | split("\n")[:6][] | "    " + .)' "$1" |
    cut -c 1-300 >>"$results/failures.txt" || return
  skips="$(jq -r --rawfile list "$list" '
    [$list | scan("(?m)^[^#\\s]+")] as $allowed
    | .results.tests[] | select(.status != "passed" and .status != "failed")
    | "\(.extra.type | split(".") | last).\(.extra.method)" as $name | select(any($allowed[]; . == $name) | not)
    | "  \($name): \(.extra.reason // .status)"' "$1")" || return
  [ -z "$skips" ] || { printf 'FAILED: these tests were skipped, but %s lacks them:\n%s\n' "${list#"$root"/}" "$skips" >&2; return 1; }
}

# show_results: prints the slowest and the failed tests, the parts in parts.txt, and the totals. Fails if a part has failed.
show_results() {
  local tests failed
  tests="$(find "$results" -name '*.tsv' -exec cat {} +)" failed="$(awk '$1 == "failed" { print $3 }' "$results/parts.txt" | xargs)"
  if [ -n "$tests" ]; then
    echo "The slowest tests:"
    LC_ALL=C sort --key 2,2nr <<<"$tests" | awk -F '\t' 'NR <= 20 { printf "%6d s  %.130s\n", $2, $3 }'
  fi
  # A long log is often cut, and its end is what people read.
  [ ! -s "$results/failures.txt" ] || { echo "The failed tests:"; head -n 100 "$results/failures.txt"; }
  echo "The parts, in $SECONDS s:"
  awk '{ printf "%6d s  %s: %s\n", $2, $3, $1 }' "$results/parts.txt"
  [ -z "$failed" ] || echo "These parts failed: $failed"
  awk '{ n[$1]++ } END { printf "%d passed, %d failed, %d skipped\n", n["passed"], n["failed"], n["skipped"] }' <<<"$tests"
  [ -z "$failed" ]
}
