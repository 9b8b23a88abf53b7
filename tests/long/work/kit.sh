# shellcheck shell=bash
# What the checks share.
# shellcheck disable=SC2034,SC2154 # The scripts share their variables.
inputs=(tests/long/work/Bookshop 'Directory.*' tests/Directory.Build.props)
limits='(.thresholds | map(select(.text | contains("target."))))'
patience=(--set limits.lateness=30s --set limits.delivered=0 --set limits.notStarted=1 --set http.timeout=2m)

# open DRIVER [OPTION…]: starts a shop, with the command in $launcher if that is set. Sets its $address and its $server.
open() {
  local port connection
  port="$(free_ports 1)"
  address="http://127.0.0.1:$port"
  case "$1" in
    sqlite | dapper-sqlite) connection="Data Source=$work/$port.db" ;;
    postgres) connection="${postgres_database/Database=postgres/Database=books}" ;;
    dapper) connection="$postgres_database" ;;
    *) connection="$database" ;;
  esac
  [ -n "${launcher:-}" ] || local launcher=(dotnet "$shop/Bookshop.dll")
  serve "$work/$port.log" "$port" "${launcher[@]}" --urls "$address" --driver "$1" --database "$connection" "${@:2}"
  server=$!
}

# use_runtime MAJOR: makes the next shops run on that version of .NET.
use_runtime() {
  local runtime built="$shop"
  case "$1" in
    8 | 9)
      runtime="$(cached_runtime "$1")"
      built="$(cached work-old-shop "$(hash_files "${inputs[@]}")" publish_app dotnet "$here/Bookshop" -p:Old=true --output)" || exit ;;
    11) runtime="$(cached_runtime 11)" ;;
    *) return 0 ;;
  esac
  launcher=("$runtime/dotnet" "$built/Bookshop.dll")
}

# visit PATH…: writes the test that the next runs send.
visit() { printf 'GET /%s\n\n###\n' "$@" >"$work/visit.http"; }

# count NAME EXIT-CODE ITERATIONS [OPTION…]: runs it against the latest shop, with four users unless it has a rate.
count() {
  local users=(--users 4 --for 5m)
  [[ " $* " != *" --rate "* ]] || users=()
  begin "$1"
  record "$2" "$orca" run "$work/visit.http" --target "$address" --iterations "$3" "${users[@]}" --count-work "${patience[@]}" "${@:4}"
  forbid "a value of a query is shown" -rl hunter "$reports/$name"
}

# mean PATH KIND: prints the mean of the last run. totals: reads the latest shop's $bytes, $cpu, and $thrown.
mean() { report --arg name "GET /$1" ".work.endpoints[] | select(.name == \$name) | .$2.mean"; }
totals() { read -r bytes cpu thrown <<<"$(curl -fsS "$address/totals")"; }

# holds WHAT CONDITION: checks a condition on numbers.
holds() { [ "$(jq -n "$2")" = true ] || fail "$1: not $2"; }

# open_replicas WATCHED: starts three shops behind nginx, and a watcher for some of them. Sets the $options of a run.
open_replicas() {
  local redis port number upstreams=''
  install_missing redis-server nginx
  read -r redis port <<<"$(free_ports 2)"
  start_redis "$redis"
  options=(--diagnose-redis "127.0.0.1:$redis,connectTimeout=60000,asyncTimeout=60000")
  for number in 1 2 3; do
    open postgres
    upstreams+="server ${address#http://};"
    [ "$number" -gt "$1" ] || launch "$work/watcher-$number.log" waits "$orca" watch --redis "${options[1]}" \
      --process "$server" --name "replica-$number"
  done
  cat >"$work/balancer.conf" <<CONF
daemon off; master_process off; pid balancer.pid;
events { }
http {
  client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp; uwsgi_temp_path temp; scgi_temp_path temp;
  access_log off;
  upstream shops { $upstreams }
  server { listen 127.0.0.1:$port; location / { proxy_pass http://shops; } }
}
CONF
  serve "$work/balancer.log" "$port" nginx -p "$work" -c balancer.conf -e stderr
  address="http://127.0.0.1:$port"
}
