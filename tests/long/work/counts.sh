# shellcheck shell=bash
# The checks of the counts themselves.
# shellcheck disable=SC2016,SC2034,SC2154 # The filters of jq have variables, and the scripts share theirs.

# The counts of an endpoint that the application alone decides. MongoDB's driver throws and catches exceptions now and then.
steady='.queries, .calls, (select(.queries.mean == 0 or $ENV.DRIVER_THROWS == null) | .exceptions)'

# logged LOG PATH: prints how many statements of that endpoint the database has logged.
logged() {
  if [[ "$1" == *mongodb* ]]; then
    grep '"Slow query"' "$1" | grep -cE "\"command\":\{(\"[a-z]+\"|\"getMore\":[0-9]+,\"collection\"):\"of_$2\"" || :
  else
    grep -v 'CREATE\|CONSTRAINT\|REFERENCES\|SELECT .* FROM .of_save' "$1" | grep -c "of_$2" || :
  fi
}

# witness NAME LOG SPLIT SAVE BATCHED [OPTION…]: each mean must be the log's, but for the statements that share a command in a batch.
# SPLIT and SAVE are the commands of these endpoints, and BATCHED lists the endpoints with a batch, which has 3 statements in all.
witness() {
  local path each line='' iterations=30
  local -A commands=([orders]=3 [parallel]=3 [split]=$3 [save]=$4) before
  for path in "${!commands[@]}" job; do before[$path]="$(logged "$2" "$path")"; done
  visit orders parallel split save quote parse empty
  count "$1" 0 "$iterations" --threshold "requests/'GET /orders' target.queries <= 3" "${@:6}"
  for path in orders parallel split save; do
    each="$(jq -n "($(logged "$2" "$path") - ${before[$path]}) / $iterations")"
    expect "the statements of /$path in the log" "$each" "$([[ " $5 " == *" $path "* ]] && echo 3 || echo "${commands[$path]}")"
    expect "the queries of /$path" "$(mean "$path" queries)" "${commands[$path]}"
    line+=" /$path $(mean "$path" queries) (log $each)"
  done
  holds "the job's queries" "$(logged "$2" job) > ${before[job]}"
  expect "the other endpoints" "$(mean empty queries) $(mean empty exceptions) $(mean quote calls) $(mean parse exceptions)" '0 0 2 2'
  has "[.work.endpoints[] | $steady | .spread | length] | max" 1
  totals
  expect "the service's own count of exceptions" "$thrown" $((2 * iterations))
  check_lines
  echo "$name:$line"
}

# Each query, call, and exception must have a line, which names its endpoint. A query's table must be on that line too.
check_lines() {
  local path method table line
  while IFS=$'\t' read -r path method table; do
    [[ "$method" =~ \(([A-Za-z]+\.cs):([0-9]+)\)$ ]] || { fail "some work of /$path has no line: $method"; continue; }
    line="$(sed -n "${BASH_REMATCH[2]}p" "$here/Bookshop/${BASH_REMATCH[1]}")"
    matches "the line $method" "$line" "(of_|// )$path" "$table"
  done < <(report '.work.endpoints[] | .name[5:] as $path | ('"$steady"').items[]?
    | ((select($path == "orders" or $path == "parallel").name | capture("FROM .(?<it>[A-Z]\\w+)").it) // ".") as $table
    | [$path, .method // "none", $table] | @tsv')
}

check_sqlite() {
  open sqlite --job true --log "$work/sqlite.log"
  witness sqlite "$work/sqlite.log" 3 3 ''
  shows 'GET /orders 3 0 0 [0-9]+ '
  matches summary.md "$(cat "$reports/$name"/*/summary.md)" '\| GET /orders \| 3 \| 0 \| 0 \|'
  matches junit.xml "$(cat "$reports/$name"/*/junit.xml)" 'GET /orders: 3 queries, 0 calls, 0 exceptions'
  grep -q 'Shelf.ListOrdersAsync (Shelf.cs:' "$reports/$name"/*/report.html || fail "the page names no method"
}
check_postgres() { open postgres --job true; witness "${1:-postgres}" "$work/database/log" 3 2 save "${@:2}"; }
check_dapper() { open dapper --job true; witness dapper "$work/database/log" 1 2 split; }
check_net8() { use_runtime 8; check_postgres net8; }
check_net9() { use_runtime 9; check_postgres net9; }
check_net11() { use_runtime 11; check_postgres net11; }

check_mariadb() {
  start_mariadb --general-log --general-log-file="$work/general.log"
  database+=';Database=books'
  open mariadb --job true
  witness mariadb "$work/general.log" 3 2 save
}

check_mongodb() {
  program="$shop/Bookshop" start_mongodb --slowms -1
  await "a primary" grep -q 'ransition to primary complete' "$work/mongodb.log"
  open mongodb --job true
  DRIVER_THROWS=yes witness mongodb "$work/mongodb.log" 3 2 ''
}

# The real SqlClient, with and without OpenTelemetry, in a service that also has Redis, a queue's worker, and delayed work.
check_sqlclient() {
  local bank redis telemetry before
  bank="$(cached work-bank "$(hash_files tests/long/work/Bank tests/long/causes/Depot/TdsServer.cs 'Directory.*')" \
    publish_app dotnet "$here/Bank" --output)"
  install_missing redis-server
  redis="$(free_ports 1)"
  start_redis "$redis"
  start_partner "$bank/Bank"
  launcher=(dotnet "$bank/Bank.dll")
  visit loop list cache later queue
  for telemetry in false true; do
    open sqlclient --partner "$partner" --redis "127.0.0.1:$redis" --telemetry "$telemetry"
    before="$(curl -fsS "http://127.0.0.1:$partner/statements")"
    count "sqlclient-$telemetry" 0 20 --threshold "requests/'GET /loop' target.queries <= 40"
    expect "the queries and calls" "$(mean loop queries) $(mean loop calls) $(mean list queries) $(mean queue queries)" '40 1 5 0'
    has '([.work.endpoints[] | .queries.mean * .requests] | add) + .work.backgroundQueries' \
      "$(($(curl -fsS "http://127.0.0.1:$partner/statements") - before))"
    has '[.work.endpoints[].calls.items[].method] | tojson' '["Teller.LoopAsync (Teller.cs:19)"]'
    shows "also uses Redis, which Orca doesn't count.* 100 queries outside any request.* more timers than before"
  done
}

# A diagnosis has more events for each query, and turns them off in a busy service. Neither may change a count.
check_diagnose() {
  check_postgres diagnose --diagnose
  has '.diagnosis.traces.arrived > 0' true
  open sqlite --more orders
  visit orders
  count diagnose-busy 0 40 --diagnose --rate 5 --threshold 'target.queries == 41'
}

# One request in 101 has all the queries. The bytes must be those that the process itself has counted.
check_rare() {
  local paths=(orders) first
  for _ in {1..100}; do paths+=(empty); done
  open sqlite --more orders
  visit "${paths[@]}"
  totals && first="$bytes"
  count rare 1 30 --threshold "requests/'GET /orders' target.queries <= 3" --threshold 'target.queries < 0.41'
  totals
  begins '^GET /orders ran 41 queries for each request\. It must be at most 3\.'
  shows 'Shelf.ListOrdersAsync \(Shelf.cs:[0-9]+\) ran SELECT .*"Customers".* 20 times'
  has "[${limits}[1] | .passed, (.value * 101 | round)] | tojson" '[true,41]'
  has '[.work.endpoints[] | .counted < .requests] | first' true
  holds "the bytes" "$(report .work.allocated) * 3030 / ($bytes - $first) | . > 0.9 and . < 1.01"
  echo "$name: $(report '[.work.endpoints[] | "\(.name): \(.counted) of \(.requests)"] | join(", ")');" \
    "$(report '.work.allocated * 3030') bytes, and $((bytes - first)) by the process itself"
}

check_otlp() {
  local port
  port="$(free_ports 1)"
  OTEL_EXPORTER_OTLP_ENDPOINT="http://127.0.0.1:$port" OTEL_METRIC_EXPORT_INTERVAL=1000 OTEL_BSP_SCHEDULE_DELAY=500 open postgres --otlp true
  visit orders save quote parse
  count otlp 4 12 --diagnose-otlp "127.0.0.1:$port" --threshold "requests/'GET /orders' target.queries == 3" \
    --threshold "requests/'GET /quote' target.calls == 2" --threshold 'target.exceptions < 9'
  has "[${limits}[] | [.passed, .value]] | tojson" '[[true,3],[true,2],[false,null]]'
  begins "OTLP doesn't show the exceptions"
}

check_replicas() {
  local before
  open_replicas 3
  before="$(logged "$work/database/log" orders)"
  visit orders parse
  count replicas 0 30 "${options[@]}" --threshold "requests/'GET /orders' target.queries == 3" --threshold 'target.exceptions == 1' \
    --threshold 'target.allocated < 5MB'
  expect "the log" "$(($(logged "$work/database/log" orders) - before))" 90
  has '[.work.endpoints[] | .counted >= 10] | tojson' '[true,true]'
  check_lines
}

# in_xunit TEST: runs a test that uses the libraries of the tool.
in_xunit() {
  local tests
  tests="$work/tests"
  [ -d "$tests" ] || publish_app dotnet "$here/Tests" --output "$tests" \
    "-p:OrcaFolder=$(dirname "$(find "$(dirname "$(realpath "$orca")")" -name Orca.Tool.dll | head -1)")"
  REPORTS="$reports/$name" "$tests/Tests" -method "*.$1" >"$reports/$name/output.txt" 2>&1 || fail "$(cat "$reports/$name/output.txt")"
  shows 'Total: 1, Errors: 0, Failed: 0'
}
check_xunit() { begin xunit; in_xunit InThisProcess; }

check_clicks() {
  local runtime
  for runtime in 10 8 9 11; do
    use_runtime "$runtime"
    open postgres --job true
    begin "clicks-$runtime"
    TARGET="$address" RUNTIME="$runtime" in_xunit Clicks
    kill "$server"
  done
}
