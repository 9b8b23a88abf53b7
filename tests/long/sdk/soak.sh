# shellcheck shell=bash
# One web host leads 200 runs, three at a time. Each run requests its own path, so the target's log has its count.

# start_run NUMBER [JQ-FILTER]: prints the status, and then the run's ID or the error. The filter changes the request.
start_run() {
  jq -n --arg path "/run-$1" '{ package: "Acme.Soak", parameters: { $path }, tags: { $path } } | '"${2:-.}" |
    curl -sS "${web:?}/runs" --json @- --write-out '\n%{http_code}\n' | tac | paste -s -d ' '
}

count_requests() { grep -c "/run-$1$" "${work:?}/access.log"; }

# finish_run NUMBER ID VERDICT [PROBLEMS]
finish_run() {
  local result
  result="$(curl -fsS --max-time 300 "$web/runs/$2")"
  expect "run $1 ($result)" "$(jq -r '"\(.verdict) \(.ok) \(.read) \(.problems | length)"' <<<"$result")" \
    "$3 $(count_requests "$1") $(count_requests "$1") ${4:-0}"
  [ "${4:-0}" -eq 1 ] || expect "what the sink of run $1 saw" "$(grep "^$2 " sinks.log)" "$2 /run-$1 $(count_requests "$1")"
}

lead_run() {
  local id
  case $(($1 % 10)) in
    3) matches "a missing package" "$(start_run "$1" '.package = "Acme.Missing"')" '^400 .*Acme.Missing' ;;
    6)
      read -r _ id < <(start_run "$1" '.environment = "endless"')
      await "the load of run $1" count_requests "$1"
      curl -fsS -X DELETE "$web/runs/$id"
      finish_run "$1" "$id" Aborted ;;
    9) read -r _ id < <(start_run "$1" '.tags.sink = "throws"') && finish_run "$1" "$id" Passed 1 ;;
    *) read -r _ id < <(start_run "$1") && finish_run "$1" "$id" Passed && expect "the count of run $1" "$(count_requests "$1")" 4 ;;
  esac
}

# lead_runs FIRST LAST
lead_runs() {
  local lane lanes=()
  for lane in 0 1 2; do
    (for number in $(seq $(($1 + lane)) 3 "$2"); do lead_run "$number"; done) &
    lanes+=($!)
  done
  for lane in "${lanes[@]}"; do wait "$lane"; done
}

# start_endless NUMBER…: starts these runs, waits for their load, and puts their IDs into $ids.
start_endless() {
  local number
  for number; do read -r _ "ids[number]" < <(start_run "$number" '.environment = "endless"'); done
  for number; do await "the load of run $number" count_requests "$number"; done
}

# The thread pool retires idle threads after 20 s.
measure_host() {
  sleep 25
  echo "$(curl -fsS "$web/heap") $(find "/proc/$1/task" -mindepth 1 -maxdepth 1 | wc -l) $(find "/proc/$1/fd" -mindepth 1 | wc -l)"
}

case_soak() {
  local web host poller before after number ids=() project=Acme.Soak/src/Acme.Soak
  mkdir -p soak/tests && cd soak || return
  new orca-test --library --name Acme.Soak
  jq -n --arg target "${target:?}" '{ $target, scenarios: { browse: { load: [{ iterations: 4, users: 4, for: "10m" }] } } }' \
    >"$project/orca.json"
  echo '{ "scenarios": { "browse": { "load": [{ "users": 2, "for": "10m" }] } } }' >"$project/orca.endless.json"
  quietly dotnet pack "$project" --output tests
  new web --name Portal --no-restore
  cp "${here:?}/Portal.cs" Portal/Program.cs
  quietly dotnet add Portal package Orca.Hosting --version "${version:?}"
  quietly dotnet publish Portal --output portal
  echo '<configuration><packageSources><clear /><add key="tests" value="tests" /></packageSources></configuration>' >nuget.config
  start_drones soak 3
  web="http://127.0.0.1:$(free_ports 1)"
  serve portal.log "${web##*:}" portal/Portal --urls "$web" "--Orca:Redis:Endpoints:0=${redis:?}" --Orca:Swarm=soak --Orca:MaxRuns=3
  host=$!
  while sleep 1; do curl -fsS --max-time 10 "$web/health" >/dev/null || fail "The host didn't answer."; done &
  poller=$!

  lead_runs 1 20
  before="$(measure_host "$host")"
  lead_runs 21 100

  start_endless 101 102 103
  matches "a fourth run" "$(start_run 0)" '^503 .*Orca:MaxRuns'
  matches "an invalid request" "$(start_run 0 '.quorum = -1')" '^400 .*quorum'
  redis-cli -p "${port:?}" shutdown nosave
  sleep 1
  start_redis "$port"
  sleep 10
  for number in 101 102 103; do
    curl -fsS -X DELETE "$web/runs/${ids[number]}"
    finish_run "$number" "${ids[number]}" Aborted
  done

  lead_runs 104 200
  after="$(measure_host "$host")"
  echo "Heap, threads, and open files: $before after run 20, and $after after run 200."
  awk '{ for (i = 1; i <= 3; i++) if ($(i + 3) > 1.1 * $i) exit 1 }' <<<"$before $after" || keep_going=yes fail "The host has grown."

  start_endless 201
  kill "$poller" "$host"
  wait "$host" || fail "SIGTERM gave the host the exit code $?."
  expect "the last report" "$(jq -r '"\(.verdict) \(.totals.ok)"' "$(grep -l "${ids[201]}" orca-reports/*/report.json)")" \
    "aborted $(count_requests 201)"
  expect "the host's console" "$(cat portal.log)" ""
}
