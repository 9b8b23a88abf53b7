# shellcheck shell=bash disable=SC2034,SC2154 # The variables are the kit's.
# SlowShop runs on the host 'shop', whose clock is wrong, beside 'orca watch'. The leader can only learn its causes through Redis.

# start_slow_shop ARGUMENT…: replaces the one that runs.
start_slow_shop() {
  pkill --ns "${holder[shop]}" --nslist net --exact SlowShop || :
  await "the end of the last shop" closed shop 5080
  # shellcheck disable=SC2086 # This is a list of words.
  start shop slow-shop ${environment[shop]:-} "$work/SlowShop/SlowShop" --urls http://0.0.0.0:5080 "$@"
  await SlowShop on shop curl --fail http://127.0.0.1:5080/products
}
closed() { ! listens "$@"; }

start_watcher() {
  # shellcheck disable=SC2086 # This is a list of words.
  start shop watcher ${environment[shop]:-} orca watch --redis rediss://redis.test --process SlowShop
  await "the watcher" grep "waits for a run" "$logs/watcher.log"
}

start_postgres() {
  local programs as_owner=(setpriv --reuid postgres --regid postgres --clear-groups)
  programs="$(dirname "$(compgen -G '/usr/lib/postgresql/*/bin/initdb' | tail -n 1)")"
  on shop mount --no-mtab --types tmpfs tmpfs /mnt
  on shop env --chdir /mnt "${as_owner[@]}" "$programs/initdb" --pgdata /mnt/data --auth trust --no-sync >/dev/null
  start shop postgres --chdir /mnt "${as_owner[@]}" "$programs/postgres" -D /mnt/data -k /mnt -c fsync=off -c max_connections=400
  await PostgreSQL on shop "$programs/pg_isready" --host 127.0.0.1
}

in_redis() { on redis redis-cli --tls --insecure --no-auth-warning -a "$Orca__Redis__Password" "$@"; }

# diagnose VERDICT LIMIT [OPTION…]: a visit of eu takes 240 ms on its way.
diagnose() {
  local drones=(near eu)
  test="$work/SlowShop/shop.http" run "$1" --target http://shop.test:5080 --rate 20 --for "${duration:-10s}" --set grace=4s \
    --threshold "p99 < $2" --diagnose "${@:3}"
}

# while_watched SECONDS COMMAND…: runs the command that long after the watcher has begun.
while_watched() { (await "the watching" grep "watches for a run" "$logs/watcher.log"; sleep "$1"; "${@:2}") & }

case_watched_faults() {
  local fault place faults
  faults="$(jq -er '.names | to_entries[] | "\(.key) \(.value)"' "$work/SlowShop/faults.json")"
  clock shop +11m
  start_postgres
  start_watcher
  while read -r -u 3 fault place; do
    begin "watched_faults/$fault"

    # Without call counting, the JIT doesn't recompile the shop. It would inline some of the methods that the causes must name.
    DOTNET_TC_CallCounting=0 start_slow_shop --database 'Host=127.0.0.1;Username=postgres' --fault "$fault" --strength 1.8

    # All hosts share the processors, which the new processes can saturate in their first seconds.
    duration=20s diagnose failed 600ms --set warmUp=8s
    has '.diagnosis.causes[0].kind' "$fault"
    has '.diagnosis.gaps | length' 0
    matches "the cause" "$(report '.diagnosis.causes[0].text')" "$place"
  done 3<<<"$faults"

  in_redis config set rdbcompression no >/dev/null
  in_redis --rdb "$logs/redis.rdb" >/dev/null 2>&1
  expect "what Redis keeps of the causes" "$(grep -acE 'SELECT|Stock\.Reserve|Pricing\.|:batch' "$logs/redis.rdb")" 0
}

case_watcher_cut_off() {
  start_slow_shop
  start_watcher
  while_watched 8 firewall shop ip saddr "${address[redis]}" drop
  diagnose passed 20s
  matches "the gap" "$(report '.diagnosis.gaps[]')" "Watcher shop stopped responding"
}

case_watcher_redis_emptied() {
  start_slow_shop --fault lock --strength 1.8
  start_watcher
  while_watched 8 in_redis flushall
  diagnose failed 600ms
  has '.diagnosis.traces | .arrived > 0.9 * .sent' true
  matches "the cause" "$(report '.diagnosis.causes[0].text')" 'Stock\.Reserve \(Stock\.cs:[0-9]+\)'
}

# A container's published port has no process on its host.
case_published_port() {
  start_slow_shop
  on near nft "add chain ip lab output { type nat hook output priority -100; }
    add rule ip lab output ip daddr ${address[near]} tcp dport 8080 dnat to ${address[shop]}:5080"
  record 2 on near orca run "http://${address[near]}:8080/products" --diagnose
  shows 'are forwarded'
  shows 'diagnose-process'
  shows 'orca watch'
  expect "the advice to start it" "$(grep -c 'Start the service first' "$reports/$name/output.txt")" 0
}
