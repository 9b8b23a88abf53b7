# shellcheck shell=bash
# The cases of tests/long/workload/run for the target's metrics.

# start_prometheus SECONDS: scrapes the target that often, and wants the login orca:open-sesame. Sets $prometheus and its $scraper.
start_prometheus() {
  install_missing prometheus htpasswd=apache2-utils
  prometheus="127.0.0.1:${scrape_port:=$(free_ports 1)}"
  echo "scrape_configs: [{ job_name: shop, scrape_interval: $1s, static_configs: [{ targets: ['127.0.0.1:${port:?}'] }] }]" >scrape.yml
  echo "basic_auth_users: { orca: '$(htpasswd -nbBC 4 '' open-sesame | tr -d ':\n')' }" >web.yml
  serve prometheus.log "$scrape_port" prometheus --config.file scrape.yml --web.config.file web.yml --web.listen-address "$prometheus" \
    --storage.tsdb.path "tsdb-$1"
  scraper=$!
  await "a scrape" has_scraped
}
has_scraped() { [ "$(ask query query=shop_connections 2>/dev/null | jq length)" = 2 ]; }
stop_prometheus() { kill "$scraper" && wait "$scraper"; }

# ask PATH FIELDS: prints the result of Prometheus.
ask() { curl -sfu orca:open-sesame "http://$prometheus/api/v1/$1" -d "$2" | jq .data.result; }

# limited EXIT-CODE QUERY OPTION…
limited() {
  Orca__Prometheus__User=orca Orca__Prometheus__Password="${password:-open-sesame}" record "$1" orca run "${target:?}/browse" --rate 20 \
    --prometheus "http://$prometheus" --set "targetMetrics.connections=$2" "${@:3}"
}

case_prometheus() {
  local scrape start own
  for scrape in 1 15; do
    begin "prometheus-$scrape"
    start_prometheus "$scrape"
    limited 0 shop_connections --for "$((5 + 2 * scrape))s" \
      --threshold 'target.connections.mean < 1000' --threshold 'target.connections.p90 < 1000' --threshold 'target.connections.min >= 0'
    start="$(date -d "$(report .startTime)" +%s.%3N)"
    own="$(ask query_range "query=shop_connections&step=1&$(jq -rn "\"start=\\($start + 1)&end=\\($start + 5 + 2 * $scrape)\"")" | jq -c '
      def p90: (0.9 * (length - 1)) as $at | .[$at | floor] + (.[$at | ceil] - .[$at | floor]) * ($at - ($at | floor));
      map([.values[][1] | tonumber] | sort) | [(.[1] | add / length, p90), .[0][0]] | map(. * 1000 | round)')"
    has '[.thresholds[].value * 1000 | round] | tojson' "$own"
    shows 'pod=b'
    stop_prometheus
  done
}

case_mistakes() {
  start_prometheus 1
  begin wrong-query
  limited 2 'sum(shop_connections' --for 5s --threshold 'target.connections.max < 1000'
  shows "The query of the target metric 'connections' failed.*unclosed left parenthesis"
  begin wrong-name
  limited 2 shop_conections --for 5s --threshold 'target.connections.max < 1000'
  shows 'has had no value'
  begin wrong-login
  password=guess limited 2 shop_connections --for 5s --threshold 'target.connections.max < 1000'
  shows 'refused the login'
  begin broken-limit
  limited 1 shop_connections --for 5s --threshold 'target.connections.max < 30'
  forbid "the password is in a report" -r open-sesame "${reports:?}"/*/
  stop_prometheus
}

case_outage() {
  local run
  start_prometheus 1
  begin outage
  : >requests.log
  limited 4 shop_connections --for 25s --threshold 'target.connections.mean < 1000' &
  run=$!
  await "the load" has_logged 60 browse
  stop_prometheus
  sleep 8
  start_prometheus 1
  wait "$run"
  shows 'samples are missing'
  stop_prometheus
}

# The kernel's accounts are read while the load is steady.
case_process() {
  local way address redis shop ticks run cpu memory
  start_target
  shop=$!
  start_relay "$target"
  redis="$(free_ports 1)"
  start_redis "$redis"
  launch watcher.log "waits for a run" orca watch --redis "127.0.0.1:$redis" --process "$shop"
  for way in here watcher; do
    begin "process-$way"
    address=("$target/search?q=tea")
    [ "$way" = here ] || address=("${relay:?}/search?q=tea" --diagnose-redis "127.0.0.1:$redis")
    record 0 orca run "${address[@]}" --rate 1000 --for 30s --set warmUp=15s --diagnose \
      --threshold 'target.cpu.mean < 100%' --threshold 'target.memory.mean < 2GB' &
    run=$!
    while kill -0 "$run" 2>/dev/null; do
      echo "$(date +%s.%N) $(awk '{ print $14 + $15 }' "/proc/$shop/stat") $(awk '/VmRSS/ { print $2 * 1024 }' "/proc/$shop/status")"
      sleep 0.2
    done >kernel.txt
    ticks=$(($(getconf CLK_TCK) * $(nproc)))
    read -r cpu memory < <(awk -v start="$(date -d "$(report .startTime)" +%s.%N)" -v ticks="$ticks" '
      $1 >= start + 15 && $1 <= start + 30 { if (!n++) { t = $1; c = $2 } used = ($2 - c) / ticks; time = $1 - t; sum += $3 }
      END { printf "%f %.0f\n", 100 * used / time, sum / n }' kernel.txt)
    echo "$way: $(report -c '[.thresholds[].value]'), and by the kernel $cpu% and $memory bytes"
    has "[.thresholds[0].value / $cpu, .thresholds[1].value / $memory] | all(. > 0.9 and . < 1.1)" true
  done
}
