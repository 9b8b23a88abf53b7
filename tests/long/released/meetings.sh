# shellcheck shell=bash
# shellcheck disable=SC2154 # The script 'run' sets the variables.
# A swarm has one protocol, so leaders, drones, and watchers of 2.8 and of today refuse each other, and name both versions.

# says FILE TEXT: however its lines are broken.
says() { tr -s '\n ' ' ' <"$1" | grep -F -- "$2" >/dev/null || { echo "$1 lacks \"$2\": $(cat "$1")" && false; }; }

# ends EXIT-CODE COMMAND…: its output goes to ended.log.
ends() {
  local code=0
  "${@:2}" >ended.log 2>&1 || code=$?
  [ "$code" -eq "$1" ] || { echo "The exit code is $code: $(cat ended.log)" && false; }
}

protocol_of() { if [ "$1" = "$today" ]; then echo 3; else echo 2; fi; }

# Every other request of the recorded package gets a 404 that it doesn't expect. Since 3.0, exactly those fail.
thresholds_of() {
  local errors='"visit errors < 1%"'
  [ "$1" != "$today" ] || errors='"visit http.errors >= 50%", "visit http.errors <= 50%", "visit/home errors < 1"'
  echo "thresholds=[$errors, \"visit checks > 99%\"]"
}

describe() { echo "Orca $1 with protocol version $(protocol_of "$1")"; }

# cannot_join OWN-VERSION OTHER-VERSION, other_run OWN-VERSION OTHER-VERSION: print what a refusal must say.
cannot_join() { echo "can't join: it runs $(describe "$2"), and this is $(describe "$1")."; }
other_run() { echo "The run uses protocol version $(protocol_of "$2"), and this is $(describe "$1")."; }

# start_leader VERSION SWARM RUN-ID TEXT [OPTION…]: waits until the leader prints the text. Sets its process ID as $leader.
start_leader() {
  launch "$3.log" "$4" env "Orca__RunId=$3" dotnet "$work/orca-$1/Orca.Tool.dll" run "$recorded" --redis "$redis" --swarm "$2" \
    --quorum 2 --target "$target" --out "$work/reports" --set "$limits" "${@:5}" && leader=$!
}

# refuses_drones LEADER-VERSION DRONE-VERSION SWARM: both sides must say so before the leader's timeout, and the target gets nothing.
# Today's leader ends long before its own.
refuses_drones() {
  local before leader limit=15 began=$SECONDS
  before="$(count_requests)"
  [ "$1" != "$today" ] || limit=120
  start_leader "$1" "$3" "refused-$3" "can't join" --set "joinTimeout=${limit}s" || return
  await "the drone's refusal" says "$work/drones-$3.log" "$(other_run "$2" "$1")"
  [ "$1" = "$today" ] || kill -0 "$leader" || { echo "The refusal came only when the leader gave up." && return 1; }
  ends 3 wait "$leader" && says "refused-$3.log" "$3-2 $(cannot_join "$1" "$2")" && [ "$(count_requests)" = "$before" ] &&
    ((SECONDS - began < 60))
}

# lists_drones TOOL-VERSION DRONE-VERSION SWARM
lists_drones() { ends 0 orca_of "$1" drones --redis "$redis" --swarm "$3" && says ended.log "$3-2 $(cannot_join "$1" "$2")"; }

# uses_own_drones VERSION: the swarm also has two drones of the other version.
uses_own_drones() {
  passes orca_of "$1" run "$recorded" --redis "$redis" --swarm mixed --quorum 2 --target "$target" --set "$limits" \
    --set "$(thresholds_of "$1")" &&
    jq -e --arg own "mixed-$(protocol_of "$1")-" 'all(.drones[]; .id | startswith($own))' "$work"/reports/*/report.json
}

advises_sdk() {
  mkdir program && cp "$root/tests/Released/$release/load.cs" program
  ends 3 orca run program/load.cs --redis "$redis" --quorum 2 --target "$target" --push "$work/tests" --set joinTimeout=5s &&
    says ended.log "$(cannot_join "$release.0" "$today")" && says ended.log "begin it with '#:sdk Orca.Sdk@$today'"
}

# leaves_run LEADER-VERSION OTHER-VERSION SWARM: the other version must neither take a run over nor change it, and its leader ends it.
leaves_run() {
  local leader run="going-$3" swarm=(--redis "$redis" --swarm "$3")
  start_leader "$1" "$3" "$run" "The load starts" --set 'scenarios.visit.load=[{ "rate": 5, "for": "2m" }]' || return
  ends 2 orca_of "$2" load "$run" visit pause "${swarm[@]}" && says ended.log "$(other_run "$2" "$1")" &&
    ends 2 orca_of "$2" resume "$run" "${swarm[@]}" || return

  # Orca 2.8 only says that it doesn't know the run.
  [ "$2" != "$today" ] || says ended.log "$(other_run "$2" "$1")" || return
  orca_of "$1" stop "$run" "${swarm[@]}" --reason "seen enough" || return
  wait "$leader" || :
  says "$run.log" "seen enough"
}

# refuses_watcher LEADER-VERSION WATCHER-VERSION [TEXT]: a diagnosis must name the watcher, and not use it. A leak test must say the text.
refuses_watcher() {
  local swarm=(--redis "$redis" --swarm "watched-$(protocol_of "$2")") mismatch="Watcher beside runs Orca $2, which doesn't fit Orca $1."
  launch "watcher-$2.log" "waits for a run" \
    dotnet "$work/orca-$2/Orca.Tool.dll" watch "${swarm[@]}" --name beside --process Shop --allow-leak-tests || return
  start_drones "$1" "${swarm[3]}"
  rm -rf "$work/reports"
  ends 0 orca_of "$1" run "$recorded" "${swarm[@]}" --quorum 2 --target "$target" --out "$work/reports" --set "$limits" \
    --set "$(thresholds_of "$1")" --diagnose --diagnose-process Shop && says ended.log "$mismatch" &&
    jq -e '.diagnosis.watched | all(contains(" on beside") | not)' "$work"/reports/*/report.json &&
    ends 2 orca_of "$1" leaks "$recorded" "${swarm[@]}" --quorum 2 --target "$target" --diagnose-process Shop &&
    says ended.log "${3:-$mismatch}"
}

check_meetings() {
  local recorded=load@1.8.0 old="$release.0"
  cp "$root/tests/Released/$release"/feed/* "$work/tests"
  start_drones "$old" old
  name=mixed-2 start_drones "$old" mixed
  name=mixed-3 start_drones "$today" mixed
  check "a package of $release runs on today's drones" \
    passes orca run "$recorded" --redis "$redis" --quorum 2 --target "$target" --set "$limits" --set "$(thresholds_of "$today")"
  check "today's leader and drones of $release refuse each other" refuses_drones "$today" "$old" old
  check "a leader of $release and today's drones refuse each other" refuses_drones "$old" "$today" default
  check "today's tool names drones of $release" lists_drones "$today" "$old" old
  check "the tool of $release names today's drones" lists_drones "$old" "$today" default
  check "today's leader uses only its drones of a mixed swarm" uses_own_drones "$today"
  check "a leader of $release uses only its drones of a mixed swarm" uses_own_drones "$old"
  check "a load.cs of $release gets the advice to change its SDK" advises_sdk
  check "today's tool leaves a run of $release alone" leaves_run "$old" "$today" old
  check "the tool of $release leaves today's run alone" leaves_run "$today" "$old" default
  check "today's leader refuses a watcher of $release" refuses_watcher "$today" "$old"
  check "a leader of $release refuses today's watcher" refuses_watcher "$old" "$today" "Watcher beside (Orca $today) doesn't allow"
}
