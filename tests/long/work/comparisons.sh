# shellcheck shell=bash
# The checks of comparisons, and of what counting costs.
# shellcheck disable=SC2016,SC2034,SC2154 # The filters of jq have variables, and the scripts share theirs.
everything=(orders cached quote parse report)

# compare NAME EXIT-CODE BASELINE NEW: compares two earlier runs. compared FILTER: reads the last comparison.
compare() { begin "$1"; record "$2" "$orca" compare "$reports/$3" "$reports/$4"; }
compared() { jq -r "$1" "$reports/$name"/*/comparison.json; }

# fresh NAME [OPTION…]: counts a new shop, which --more in $more changes.
fresh() { open sqlite --more "${more:-nothing}"; count "$1" 0 40 "${@:2}"; kill "$server"; }

check_changes() {
  local limit="requests/'GET /orders' target.queries <= 41"
  visit "${everything[@]}"
  fresh main
  for more in orders quote parse; do
    fresh "branch-$more"
    compare "more-$more" 1 main "branch-$more"
    shows 'MORE WORK'
    echo "$name: $(compared .sentence)"
  done
  shows 'GET /parse went from 2 exceptions to 3\. More: FormatException, 3 times instead of 2 times, in Chores\.Parse \(Chores\.cs:[0-9]+\)'
  name='more-quote'
  shows 'GET /quote went from 2 calls to 5\. More: GET [^ ]+/empty, 5 times instead of 2 times'
  name='more-orders'
  shows 'GET /orders went from 3 queries to 41\. New: SELECT .*"Customers".*, 20 times, in Shelf\.ListOrdersAsync \(Shelf\.cs:[0-9]+\)'
  matches junit.xml "$(cat "$reports/$name"/*/junit.xml)" 'name="GET /orders queries"[^>]*>[[:space:]]*<failure'
  compare less 0 branch-orders main
  shows 'LOWER COUNTS'
  more=orders fresh meant --threshold "$limit"
  compare accepted 0 main meant
  expect "what accepts it" "$(compared '.work[0].acceptedBy')" "$limit"

  # Between stored runs, bytes are only a warning. The cache's random misses could be an unproven increase.
  visit orders quote parse report
  more=nothing fresh steady
  more=report fresh branch-report
  compare bytes-stored 0 steady branch-report
  shows "The service allocated .* That doesn't affect the result.* SAME COUNTS"

  open sqlite
  begin uncounted
  record 0 "$orca" run "$work/visit.http" --target "$address" --iterations 40 --users 4 --for 5m "${patience[@]}"
  compare mixed 4 uncounted main
  shows 'of the baseline has no per-request counts'
}

# against NAME EXIT-CODE: starts a baseline and a new shop, and compares them. Sets the $seconds that that takes.
against() {
  local baseline old start
  open sqlite --more nothing && baseline="$address" old="$server"
  open sqlite --more "${more:-nothing}"
  start="$SECONDS"
  count "$1" "$2" 40 --against "$baseline"
  seconds=$((SECONDS - start))
  kill "$old" "$server"
  echo "$name: ${seconds} s: $(compared '.finding + ": " + .sentence')"
}

check_against() {
  visit "${everything[@]}"
  more=report against bytes 1
  shows 'The service allocated .* for each request\. .* [0-9.]+ kB of the increase, such as Byte\[\], in Chores\.Pad \(Chores\.cs:[0-9]+\)'
}

keep_busy() { for _ in 1 2 3 4; do nice -n "${BUSY_NICENESS:-0}" bash -c 'while :; do :; done' & done; }

# Every fourth stored run has a new process, so some are cold and some are warm. Each is the baseline of each other one.
check_equal() {
  local one other findings
  keep_busy
  visit "${everything[@]}"
  for one in {0..10}; do
    [ $((one % 4)) -ne 0 ] || open sqlite
    count "equal-$one" 0 20
  done
  stop_jobs
  begin equal
  for one in {0..10}; do
    for other in {0..10}; do
      [ "$one" -ne "$other" ] || continue
      "$orca" compare "$reports/equal-$one" "$reports/equal-$other" --out "$reports/equal" >"$work/compared.txt" 2>&1 ||
        [ $? -eq 4 ] || fail "$(cat "$work/compared.txt")"
    done
  done
  findings="$(compared .finding)"
  sort <<<"$findings" | uniq -c
  expect "the comparisons" "$(wc -l <<<"$findings")" 110
  holds "the comparisons that find the same work" "$(grep -cx sameWork <<<"$findings") >= 105"
}

check_live() {
  keep_busy
  visit "${everything[@]}"
  against live 0
  expect "the finding" "$(compared .finding)" sameWork
  holds "the seconds of a comparison" "$seconds <= 60"
}

# The service's CPU time for 200 requests a second, with all that counting does before and after the load.
check_cost() {
  local driver mode start
  local -A spent
  visit orders parallel quote parse report
  for driver in sqlite postgres; do
    open "$driver"
    spent=([plain]=0 [counted]=0)
    count "cost-$driver" 0 1200
    for mode in plain counted counted plain; do
      totals && start="$cpu"
      begin "cost-$driver"
      record 0 "$orca" run "$work/visit.http" --target "$address" --rate 40 --iterations "$((40 * ${COST_SECONDS:-20}))" "${patience[@]}" \
        "$([ "$mode" = counted ] && echo --count-work || echo --quiet)"
      totals && spent[$mode]=$((spent[$mode] + cpu - start))
    done
    kill "$server"
    echo "cost on $driver: ${spent[plain]} ms of CPU time without counting, and ${spent[counted]} ms with it"
    holds "the cost on $driver" "${spent[counted]} <= 1.5 * ${spent[plain]}"
  done
}
