# shellcheck shell=bash disable=SC2034,SC2154 # kit.sh shares its variables with the cases.
# Drones come and go during the load. The job 'numbered' requests /numbered/SCENARIO/NUMBER/PROCESS, so the log shows who started what.
rate=20 source=(--accept-from-leader)

# add_drone HOST NAME: like a new pod, it has an empty cache.
add_drone() {
  # shellcheck disable=SC2086,SC2016 # The environment is a list of words, and the inner shell expands its own process ID.
  start "$1" "drone-$2" SSL_CERT_FILE="$server/authority.pem" Orca__Secrets__password=unused ${environment[$1]:-} \
    sh -c 'echo $$ >"$0"; exec "$@"' "$logs/$2.pid" \
    orca drone --redis rediss://redis.test --name "$2" --allow-target '*' --cache "$(mktemp -d "$work/cache.XXXXXX")" "${source[@]}"
  running+=("$1")
}

logs_line() { await "$1 to say '$2'" grep "$2" "$logs/drone-$1.log"; }
await_load() { await "the load" grep /numbered/ "$server/access.log"; }
numbers() { awk -F '[ /]' -v scenario="$1" '$5 == "numbered" && $6 == scenario { print $7 }' "$server/access.log" | sort -n; }

# --- Rolling restarts

restart_twice() {
  local round host
  await_load

  # All hosts share the processors. New processes would starve the drones while those compile, and open their first connections.
  sleep 4
  for round in 2 3; do
    for host in "${drones[@]}"; do add_drone "$host" "$host-$round"; done
    for host in "${drones[@]}"; do logs_line "$host-$round" 'is idle'; done
    sleep 1
    for host in "${drones[@]}"; do kill -TERM "$(cat "$logs/$host-$((round - 1)).pid")"; done
    for host in "${drones[@]}"; do logs_line "$host-$((round - 1))" 'stopped$'; done
  done
}

# rolling_restart ARGUMENT…: open load, closed load, and fixed iterations run at the same time.
rolling_restart() {
  local host

  # Over the narrow links, the package would take most of the 20 s for which a stopped drone waits.
  drones=(near eu)
  narrow laptop up 100mbit
  for host in "${drones[@]}"; do add_drone "$host" "$host-1"; done
  restart_twice &
  run passed --job numbered "$@"
  expect "the difference to each arrival once" "$(diff <(numbers open) <(seq 0 $((70 * rate - 1))) | grep -c '^[<>]')" 0
  expect "the difference to each iteration once" "$(diff <(numbers fixed) <(seq 0 299) | grep -c '^[<>]')" 0
  expect "the number of requests" "$(grep -c /numbered/ "$server/access.log")" "$(report '[.drones[].requests] | add')"

  # Each user works in three processes, one after the other. It thinks for 0.5 s, and a new one opens a connection first.
  expect "the users' processes, and their pauses of over 3 s" "$(awk -F '[ /]' '$6 == "closed" {
      if (process[$7] != $8) turns[$7]++
      if (last[$7] && $2 - last[$7] > 3) pauses++
      process[$7] = $8; last[$7] = $2 }
    END { for (user in turns) printf "%d ", turns[user]; print pauses + 0 }' "$server/access.log")" '3 3 3 3 3 3 0'
  has '[.drones[] | select(.handedOver)] | length' 4
  has '[.drones[] | select(.replaces)] | length' 4
  has '[.drones[] | select(.lost or (.finished | not))] | length' 0
  blames_nobody
  never 'lost|Lost'
}

case_rolling_restart() { rolling_restart; }

case_rolling_restart_with_feed() {
  source=(--allow load)
  rolling_restart --push "$work/feed"
}

# --- What a killed drone costs

# Also notes how long the drone 'second' takes from the loss until it is ready.
kill_first() {
  local began
  await_load
  [ "$quorum" -eq 2 ] || { add_drone near second; logs_line second 'is idle'; }
  sleep 3
  signal_first
  await "the loss" grep 'first is lost' "$logs/output.txt"
  began="$(date +%s%3N)"
  logs_line second 'is armed'
  echo $(($(date +%s%3N) - began)) >"$logs/preparation"
}

# With its test's process, as when a machine is switched off.
signal_first() {
  local first
  first="$(cat "$logs/first.pid")"
  pgrep --parent "$first" | xargs kill -KILL "$first"
}

# cost_of_kill QUORUM: sets $gap to the milliseconds of missing arrivals, and $after_loss to those after the leader has noticed.
cost_of_kill() {
  local missing lost_at
  begin "killed_$1_active"
  logs="$reports/$name" drones=(near) quorum="$1"
  : >"$server/access.log"
  add_drone near first
  [ "$1" -eq 1 ] || add_drone near second
  kill_first &
  run invalid --job numbered-arrivals
  expect "the number of repeated arrivals" "$(numbers open | uniq -d | wc -l)" 0
  mapfile -t missing < <(diff <(numbers open) <(seq 0 $((30 * rate - 1))) | sed -n 's/^> //p')
  gap=$(((missing[-1] - missing[0] + 1) * 1000 / rate))
  lost_at="$(report '.events[] | select(.code == "drone-lost") | .runTime | round')"
  after_loss=$(((missing[-1] + 1) * 1000 / rate - lost_at))
  has '[.drones[] | select(.lost) | .id] | join(" ")' first
  signal near KILL
}

# The time until the leader notices the loss varies with the moment of the kill, so only the rest is compared. It can differ by one step
# of the leader, 0.5 s.
case_killed_with_spare() {
  local beside_active allowed preparation
  cost_of_kill 2
  beside_active="$gap" allowed=$((after_loss + 500))
  sleep 5
  cost_of_kill 1
  preparation="$(cat "$logs/preparation")"
  echo "A killed drone's load is missing for $beside_active ms beside an active drone," \
    "and for $gap ms with a spare that prepares for $preparation ms."
  ((after_loss - preparation <= allowed)) || fail "after the loss, the spare costs $((after_loss - preparation)) ms, not at most $allowed"
}
