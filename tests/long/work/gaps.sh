# shellcheck shell=bash
# The checks that incomplete counts never pass. Each threshold would hold, but for those that say that they are broken.
# shellcheck disable=SC2016,SC2034,SC2154 # The filters of jq have variables, and the scripts share theirs.
# shellcheck disable=SC2317 # Some functions are passed on.
generous=(--threshold "requests/'GET /orders' target.queries <= 100")

# undecided PATTERN: the last run's first threshold on work is undecided for this reason.
undecided() {
  has "${limits}[0] | [.passed, .undecided] | tojson" '[false,true]'
  matches "the reason" "$(report "${limits}[0].reason")" "$1"
  echo "$name: $(report .sentence.text)"
}

# during_load COMMAND…: runs it in a job once PostgreSQL has logged some more queries of /orders.
during_load() {
  local before
  before="$(logged "$work/database/log" orders)"
  has_load() { [ "$(logged "$work/database/log" orders)" -gt $((before + 30)) ]; }
  { await "the load" has_load && "$@"; } &
}

# The runtime drops an event that is too long. What is broken in the rest still fails.
check_lost() {
  open sqlite
  visit orders huge
  count lost 4 8 "${generous[@]}"
  undecided 'dropped some events'
  count lost-broken 1 8 --threshold "requests/'GET /orders' target.queries <= 2"
}

# A request can have more queries than Orca keeps. And while Orca is stopped, the service's buffer overflows.
check_flood() {
  local run
  open sqlite
  visit orders 'flood?times=16000'
  count flood 4 1 --threshold 'target.queries < 20000'
  undecided 'more spans than Orca can keep|dropped some events'

  open postgres
  visit orders
  begin overflow
  "$orca" run "$work/visit.http" --target "$address" --rate 5 --iterations 40 --count-work "${generous[@]}" "${patience[@]}" \
    --set grace=5m --out "$reports/$name" >"$reports/$name/output.txt" &
  run=$!
  overflow() { kill -STOP "$run" && curl -fsS "$address/flood?times=4000&length=10000"; kill -CONT "$run"; }
  during_load overflow
  wait "$run" || :
  undecided 'dropped some events'
}

check_restart() {
  open postgres
  visit orders
  restart() { kill -9 "$server" && exec dotnet "$shop/Bookshop.dll" --urls "$address" --driver postgres \
    --database "${postgres_database/Database=postgres/Database=books}"; }

  # A cold service on a busy machine would be killed before its first response, and such a run fails.
  curl --silent --fail --output /dev/null "$address/orders"
  restart_after_response() { await "a response" grep -E '^ +[0-9]+s .* [1-9][0-9.]*/s +6/s' "$reports/restart/output.txt" && restart; }
  during_load restart_after_response
  count restart 4 60 --rate 6 "${generous[@]}" --threshold 'errors <= 100%' --threshold 'http.errors <= 100%'
  undecided 'exited or restarted'
}

check_unwatched() {
  open_replicas 2
  visit orders
  count unwatched 4 30 "${options[@]}" "${generous[@]}"
  undecided 'No watched process saw 10 of 30'
}

# Whoever takes the run over has missed requests, and a leader of 2.4 can't read its plan.
check_leader() {
  local redis first swarm option
  redis="$(free_ports 1)"
  start_redis "$redis"
  swarm=(--redis "127.0.0.1:$redis,connectTimeout=60000,asyncTimeout=60000")
  "$orca" drone "${swarm[@]}" --accept-from-leader --cache "$work/cache" >"$reports/drone.log" 2>&1 &
  open postgres
  visit orders
  for option in --count-work --quiet; do
    Orca__RunId="run$option" "$orca" run "$work/visit.http" --target "$address" --rate 5 --for 25s --count-work "${generous[@]}" \
      "${swarm[@]}" --set joinTimeout=5m --set leaderTimeout=2m "${patience[@]}" --out "$work/first" >"$reports/leader.log" 2>&1 &
    first=$!
    during_load kill -9 "$first"
    wait "$first" || :
    begin "leader$option"
    record 4 "$orca" resume "run$option" "${swarm[@]}" "$option"
    undecided 'The leader was replaced|only by a leader with --count-work'
  done
}

check_unknown() {
  open dapper-sqlite
  visit orders
  count unknown 4 8 "${generous[@]}"
  undecided 'Bookshop uses Dapper and SQLite'
  has '.work.endpoints[0].queries' null
  count unknown-again 0 8
  compare unknown-compared 4 unknown unknown-again
  shows "can't compare the queries.*Bookshop uses Dapper and SQLite"
}
