# shellcheck shell=bash
# The cases in which the rules of samples/WebHost matter: what other teams see, the quota, and deleted runs.
# shellcheck disable=SC2154 # The script 'run' sets the variables.
marker=orchid

# call TEAM REPLICA PATH [BODY]: prints the response with its headers. A stream of events gives only its first one.
call() {
  curl -sS --include --max-time 60 --oauth2-bearer "the-token-of-team-$1" ${4:+--json "$4"} "http://127.0.0.1:${ports[$2]}/load/$3"
}
status_of() { call "$@" | awk 'NR == 1 { print $2 }'; }
is_in_phase() { [ "$(ask "runs/$1" .phase)" = "$2" ]; }

# post_run TEAM FIELDS: starts a run with these fields too on $replica, and prints its ID.
post_run() { call "$1" "${replica:-0}" api/runs "{\"package\": \"Acme.Visits\", $2}" | tail -1 | jq -er .run; }

# start_marked LENGTH: all that the team shop can choose has the marker.
start_marked() {
  post_run shop "\"target\": \"$target/shop/$marker/\", \"load\": \"5/s\", \"for\": \"$1\", \"set\": [\"name=$marker\"],
    \"parameters\": [\"failure=$marker\"], \"tags\": [\"flower=$marker\"]"
}

# walk WHEN ID…: on both replicas, no response to the team search has the marker, and the runs' addresses give 404.
walk() {
  local replica id path folder paths=('' overview history api/{history,drones,swarm,reports,runs} 'api/runs?all=true' "${own[@]}")
  for replica in 0 1; do
    for folder in "disk$replica"/*"$marker"*/; do paths+=({,api/}"reports/$(basename "$folder" | sed "s/$marker/%6frchid/")"); done
    for path in "${paths[@]}" "history?test=%6frchid"; do
      forbid "$1, replica $replica shows the marker at '$path'" -qi "$marker" <(call search "$replica" "$path")
    done
    forbid "$1, the form suggests the marker" -qi "$marker" <(call search "$replica" api/check '{"package": "Acme.Visits"}')
    for id in "${@:2}"; do
      for path in {,history/,api/}"runs/$id" "api/runs/$id/"{progress,report,events?single=true}; do
        expect "$1, the status of $path on replica $replica" "$(status_of search "$replica" "$path")" 404
      done
      expect "$1, deleting" "$(status_of search "$replica" "api/runs/$id/delete" '{}')" 404
      expect "$1, stopping" "$(status_of search "$replica" "api/runs/$id/stop" '{"reason": "mine"}')" 404
      call shop "$replica" "api/runs/$id" | grep "$marker" >/dev/null || fail "$1, shop doesn't see $id on replica $replica"
    done
  done
}

restart_replicas() {
  kill "${replicas[@]}" && wait "${replicas[@]}"
  "$@"
  start_replica 0
  start_replica 1
}

lose_all_but_the_store() { rm -rf disk0 disk1 && redis-cli -p "$redis" flushall >/dev/null; }
count_documents() { curl -fsS "$store/orca-*/_count?q=orca.run.id:%22$1%22" | jq .count; }
has_documents() { [ "$(count_documents "$1")" -gt 0 ]; }
has_report() { grep -qs "\"$2\"" "disk$1"/*/report.json; }
is_archived() { curl -fsS "$store/orca-runs*/_search?q=_id:%22$1%22" | jq -e '.hits.hits[0]._source.orca.summary'; }

case_private() {
  local finished running waiting behind own lone
  begin private
  launch drone.log "is idle" "${drone[@]}"
  lone=$!
  finished="$(start_marked 2s)"
  await "the first run" has_report 1 "$finished"
  running="$(start_marked 9m)"
  await "the load" is_in_phase "$running" running
  waiting="$(start_marked 2s)"
  behind="$(post_run search "\"target\": \"$target/search/\"")"
  own=({,api/}"runs/$behind" "api/runs/$behind/"{progress,report,events?single=true})
  walk "With a line" "$finished" "$running" "$waiting"
  matches "the line" "$(call search 1 "api/runs/$behind")" "2nd in the queue, behind another team's run"

  call shop 1 "api/runs/$running/stop" '{"reason": "done"}' >/dev/null
  await "the last run" is_archived "$behind"
  walk "After the end" "$finished" "$running" "$waiting"
  matches "shop's report" "$(call shop 0 "api/runs/$finished/report")" "Missing: $marker"

  kill "$lone" && wait "$lone"
  restart_replicas lose_all_but_the_store
  walk "From the store" "$finished" "$running" "$waiting"
  expect "deleting from the store" "$(status_of shop 1 "api/runs/$finished/delete" '{}')" 200
  expect "its documents" "$(count_documents "$finished")" 0
}

# The quota is 20/s and 4 users.
case_quota() {
  local options id load lone
  launch drone.log "is idle" "${drone[@]}"
  lone=$!
  : >access.log
  for options in "--rate 21" "--users 1" "--users 5 --set scenarios.visit.pace=1s" \
    "--users 3 --set scenarios.visit.pace=100ms" "--set scenarios.visit.load[0].rate=21" \
    '--set scenarios.visit.load=[{"rate":1,"for":"1s"},{"rate":21,"for":"1s"}]' \
    '--set scenarios.more={"test":"visit","load":[{"rate":11,"for":"1s"}]}'; do
    begin quota
    read -ra options <<<"$options"
    run_as shop "${options[@]}"
    expect "the exit code with ${options[*]}" "$(cat "$reports/$name/code")" 2
    shows "shop may have 20/s and 4 users"
  done
  expect "the requests of refused runs" "$(wc -l <access.log)" 0

  id="$(post_run shop "\"target\": \"$target/shop/\", \"load\": \"20/s\", \"for\": \"15s\"")"
  await "the load" grep "$id" access.log
  for load in 21/s 100/s "5 users"; do
    [[ "$(status_of shop 1 "api/runs/$id/load" "{\"load\": \"$load\"}")" = 40[03] ]] || fail "the change to $load wasn't refused"
  done
  await "the end" is_in_phase "$id" ended
  expect "the requests" "$(wc -l <access.log)" 300
  kill "$lone" && wait "$lone"
}

# is_gone ID: no replica, disk, or server has anything of the run, except Redis the note that it was deleted.
is_gone() {
  [ "$(status_of shop 0 "api/runs/$1") $(status_of shop 1 "api/runs/$1") $(count_documents "$1")" = "404 404 0" ] &&
    ! grep -rl "$1" disk0 disk1 && ! redis-cli -p "$redis" keys '*' | grep "$1"
}

# Replica 1 leads the run, and can't store it. It's away when replica 0 deletes the run.
case_deleted() {
  local id lone
  begin deleted
  launch drone.log "is idle" "${drone[@]}"
  lone=$!
  id="$(replica=1 post_run shop "\"target\": \"$target/shop/\", \"load\": \"5/s\", \"for\": \"10s\"")"
  await "its first documents" has_documents "$id"
  end_server store
  await "the copy of replica 0" has_report 0 "$id"
  await "the end on replica 1" grep "Run $id: Elasticsearch" replica1.log
  kill "${replicas[1]}" && wait "${replicas[1]}"
  [ -e "disk1/$id.elasticsearch.ndjson" ] || fail "replica 1 has no unsent documents"
  open_store

  expect "deleting" "$(status_of shop 0 "api/runs/$id/delete" '{}')" 200
  start_replica 1
  expect "the first response of replica 1" "$(status_of shop 1 "api/runs/$id")" 404
  interval=1 await "the run to be gone" is_gone "$id"
  restart_replicas :
  is_gone "$id" || fail "the run is back after a restart"
  kill "$lone" && wait "$lone"
}
