# shellcheck shell=bash disable=SC2034,SC2154 # kit.sh shares its variables with the cases.
# Each function case_… gets new hosts. It causes its trouble, calls 'run', and checks the report against the server's log.
# By default, 6 iterations a second list the groups for 10 s, by users that have logged in at their start. Visitors log in each time.
visitors=(--job visitors --rate 3 --for 8s --set http.timeout=5s)

# --- Healthy

case_healthy() {
  run passed
  agrees
  blames_nobody
  has '[.drones[].ok] | join(" ")' '20 20 20'
  has '.drones | sort_by(.response.p50) | map(.id) | join(" ")' 'near eu asia'
  has '.drones | sort_by(.id) | map(.connectTime) | .[0] >= 250 and .[1] >= 80 and .[1] < 250 and .[2] < 80' true
  has '.drones | all(.bytesPerSecond > 0 and .failedRequests == 0)' true
}

case_healthy_visitors() {
  run passed "${visitors[@]}"
  agrees
  blames_nobody
  has .totals.ok 24
}

case_pause() {
  run passed --job pause
  agrees
  expect "the load before, in, and after the pause" "$(awk '
    $4 == "/admin/auth/group/" { if (!start) start = $2; stage[($2 - start > 5) + ($2 - start > 7)]++ }
    END { print stage[0] + 0, stage[1] + 0, stage[2] + 0 }' "$server/access.log")" '15 0 15'
}

case_far_drone() {
  options[near]='--name near --drones 4' drones=(near asia) quorum=5
  run passed --page /health --rate 25
  agrees
  blames_nobody
  finds drone-far asia
  has '[.. | select(. == "outliers")] | length' 0
}

# --- The leader sleeps

# leader_sleeps SECONDS
leader_sleeps() {
  during 2 freeze laptop "$1"
  run invalid --rate 3 --for 60s --set leaderTimeout=6s
  agrees
  has .sentence.code drones-gave-up
  begins leader
  finds drones-gave-up leaderTimeout
  has '.completeness.scenarios[0].arrivalsPlanned' 180
  never "All iterations are done|was busy|didn't keep up"
}

case_leader_sleeps() { leader_sleeps 8; }
case_leader_sleeps_long() { leader_sleeps 16; }

# --- One drone's link

case_cut_off() {
  during 3 disconnect eu 10
  run invalid --for 16s --set http.timeout=5s
  agrees near asia

  # The cut may have swallowed a request or its response.
  answered="$(logged eu ' /admin/auth/group/ 200$')"
  (($(counted eu ok) <= answered && answered <= $(counted eu started))) || fail "the server answered eu $answered times"
  has '[.drones[] | select(.failed > 0) | .id] | join(" ")' eu
  blames eu
  finds drone-lost eu
}

# Only a third of the requests are slow, and they hold each other up. In 10 s, a long tail could explain that, so Orca would only warn.
case_full_link() {
  # If the full queue also dropped the packets of Redis, chance would decide whether the drone is lost. The case cut_off covers that.
  narrow_shop asia 5mbit
  run failed --page /export.bin --rate 12 --for 30s --set http.timeout=90s --set grace=90s --threshold 'admin rate > 11/s'
  agrees near eu

  # On the full link, a response that the server has sent can time out.
  expect "the number of requests of asia" "$(counted asia requests)" "$(logged asia)"
  expect "the number of iterations of asia" "$(counted asia started)" "$(logged asia ' /export.bin ')"
  blames asia
  finds drone-slow asia 'B/s'
}

# The grace period is too short for the link to deliver what it holds. The requests that did finish would pass.
case_drone_behind() {
  narrow_shop asia 5mbit
  run invalid --page /export.bin --rate 12 --for 30s --set http.timeout=90s --set grace=2s
  agrees near eu
  blames asia
  finds drone-behind asia
}

# --- One drone can't reach the target

# The run needs all three drones, so the one without a connection stays.
unreachable() {
  run invalid "${visitors[@]}" "${@:2}"
  agrees near asia
  expect "the number of requests that arrived from eu" "$(logged eu)" 0
  has '[.drones[].ok] | sort | join(" ")' '0 8 8'
  blames eu
  finds drone-unreachable eu "$1"
  never 'crashed or restarted|Every connection failed'
}

case_firewall_drops() {
  firewall shop ip saddr "${address[eu]}" drop
  unreachable connect
}

case_firewall_rejects() {
  firewall shop ip saddr "${address[eu]}" ip protocol tcp reject with tcp reset
  unreachable refused
}

case_unknown_name() {
  echo "${address[redis]} redis.test" >"$work/homes/eu/hosts"
  unreachable shop.test
}

case_unknown_authority() {
  environment[eu]+=" SSL_CERT_FILE="
  unreachable certificate
}

# The others need over a second for their first connection. With its redirect, a login can exceed the visitors' usual timeout.
case_slow_connections() {
  delay shop 600
  on eu nft 'add chain ip lab output { type filter hook output priority 0; }'
  on eu nft add rule ip lab output ip daddr "${address[shop]}" ip protocol tcp reject with tcp reset
  unreachable refused --set http.timeout=20s
}

case_left_out() {
  firewall shop ip saddr "${address[eu]}" drop
  quorum=''
  run passed --set 'quorum={"min":2,"max":3,"wait":"2m"}'
  agrees
  has .totals.ok 60
  expect "the number of requests that arrived from eu" "$(logged eu)" 0
  blames eu
  finds drone-unreachable eu
}

# The proxy answers each request with its own page. A test that doesn't look at the pages passes.
case_proxy() {
  environment[eu]+=" HTTP_PROXY=http://${address[shop]}:3128"
  run passed --job careless --target http://shop.test/
  agrees near asia
  expect "the number of requests that arrived from eu" "$(logged eu)" 0
  blames eu
  begins proxy
  finds drone-proxy eu
}

case_localhost() {
  start laptop local-shop /usr/bin/python3 -m http.server --bind 127.0.0.1 --directory "$server" 8000
  await "the laptop's server" listens laptop 8000
  run failed "${visitors[@]}" --target http://localhost:8000/
  has .totals.ok 0
  has .sentence.adviceCode name-reachable-target
  finds iterations-failed 'localhost.* own machine'
  never 'Start the target'
}

# --- The target treats one drone differently

# one_drone_fails CODE: the run still fails, and the drone is named.
one_drone_fails() {
  run failed "${visitors[@]}"
  agrees
  has '.drones | sort_by(.id) | map(.failed) | join(" ")' '0 8 0'
  blames eu
  finds "$1" eu
}

case_outdated_secret() {
  environment[eu]+=" Orca__Secrets__password=old-password"
  one_drone_fails drone-failures
  expect "the number of refused log-ins" "$(grep -c ^refused "$server/logins.log")" 8
}

case_failing_replica() {
  route eu failing
  one_drone_fails drone-failures
  expect "the number of errors in the log" "$(logged eu ' 500$')" 8
}

case_hanging_replica() {
  route eu hanging
  one_drone_fails drone-slow
}

# --- The package is on its way

# slow_transfer: the megabyte takes longer than joinTimeout.
slow_transfer() {
  drones=(eu) options[eu]="--name eu --cache $work/$name"
  run passed --for 2s --set joinTimeout=12s
  agrees
  shows '(sent|received) [0-9.]+ [kKM]i?B of'
  forbid "the transfer broke a connection to Redis" 'connection to Redis .* is lost' "$reports/$name"/{output.txt,drone-eu.log}
}

case_slow_upload() { narrow laptop up 400kbit; slow_transfer; }
case_slow_download() { narrow eu down 400kbit; slow_transfer; }

case_stalled_transfer() {
  drones=(eu) options[eu]="--name eu --cache $work/$name"
  narrow eu down 400kbit
  (await "the transfer" grep 'eu has received' "$reports/$name/output.txt"; disconnect eu) &
  run aborted --set joinTimeout=12s
  finds no-quorum 'eu has received' joinTimeout --push
  never 'Start more drones'
}

# --- Names

# Two drones want the same name. Every output shows both.
two_names() {
  drones=(near eu)
  run passed --for 4s
  has '[.drones[].id] | unique | length' 2
  has '[.drones[].ok] | join(" ")' "$(logged near 'group/ 200') $(logged eu 'group/ 200')"
  expect "the list of drones" "$(on laptop orca drones --redis rediss://redis.test | awk 'NR > 1 { print $1 }' | sort | xargs)" \
    "$(report '.drones[].id' | sort | xargs)"
  for id in $(report '.drones[].id'); do grep -qE "(^|,)$id(,|$)" "$reports/$name"/*/series.csv || fail "series.csv lacks $id"; done
}

case_same_host_name() {
  on near hostname worker
  on eu hostname worker
  options=([near]='' [eu]='') launcher='unshare --pid --fork --mount-proc'
  two_names
}

case_same_name() {
  options=([near]='--name worker' [eu]='--name worker')
  two_names
}

# --- No false alarms

case_twenty_healthy_runs() {
  for number in $(seq 20); do
    begin "twenty_healthy_runs/$number"
    if ((number % 2)); then run passed; else run passed --job visitors; fi
    agrees
    blames_nobody
  done
}
