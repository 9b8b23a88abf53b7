# shellcheck shell=bash
# Hosts, links, and checks for cases.sh. This shell is the first process of a case, and its network namespace has the bridge:
#
#   laptop (the leader)   30 ms, 2 Mbit/s up ──┐     ┌── redis   TLS and a password
#   near                          under 1 ms ──┤ lan ├── shop    nginx, which logs each request with its source, and Django's admin
#   eu                                 80 ms ──┤     │
#   asia           250 ms, 1% loss, 5 Mbit/s ──┘
set -euo pipefail
source "$(dirname "$0")/../../../.ci/lib.sh"
: "${work:?}" "${reports:?}" "${faketime:?}"
declare -A address=([redis]=10.0.0.1 [shop]=10.0.0.2 [laptop]=10.0.0.3 [near]=10.0.0.4 [eu]=10.0.0.5 [asia]=10.0.0.6)
declare -A holder=() wire=() environment=() options=()
server="$work/server" name='' keep_going=yes drones=(near eu asia) running=()
export Orca__Redis__Password=swarm-password Orca__Redis__TlsAuthority="$server/authority.pem"

# --- Hosts

# on HOST [VARIABLE=VALUE…] COMMAND…: runs the command with the host's network, name, and home.
on() { nsenter --target "${holder[$1]}" --net --uts --mount --wd="$PWD" env HOME="$work/homes/$1" "${@:2}"; }

# favor HOST COMMAND…: real hosts have their own processors, so this command gets them before other programs.
favor() { on "$1" nice -n -15 setsid --wait sh -c 'echo -15 >/proc/self/autogroup; exec env "$@"' - "${@:2}"; }

# start HOST LOG COMMAND…: runs it in the background.
start() { favor "$1" "${@:3}" >>"$logs/$2.log" 2>&1 & }

# signal HOST SIGNAL: sends it to all programs of the host.
signal() { pgrep --ns "${holder[$1]}" --nslist net | grep -vx "${holder[$1]}" | xargs --no-run-if-empty kill "-$2"; }

mac() { echo "02:00:00:00:00:0${address[$1]##*.}"; }

# add_host HOST: a process holds its namespaces. It finds names only in its own /etc/hosts.
add_host() {
  local other home="$work/homes/$1"
  mkdir -p "$home"
  printf '%s\n' "127.0.0.1 localhost $1" "${address[shop]} shop.test" "${address[redis]} redis.test" >"$home/hosts"
  echo 'hosts: files' >"$home/nsswitch.conf"
  unshare --net --uts --mount sleep infinity & holder[$1]=$!
  await "the host $1" grep -qx sleep "/proc/${holder[$1]}/comm"
  ip link add name "$1" master lan up type veth peer name eth0 address "$(mac "$1")" netns "${holder[$1]}"
  on "$1" hostname "$1"
  for other in hosts nsswitch.conf; do on "$1" mount --no-mtab --bind "$home/$other" "/etc/$other"; done
  {
    printf '%s\n' "address add ${address[$1]}/24 dev eth0" "link set lo up" "link set eth0 up gso_max_segs 1"
    for other in "${!address[@]}"; do echo "neighbor add ${address[$other]} lladdr $(mac "$other") dev eth0"; done
  } | on "$1" ip -batch -
  on "$1" nft 'add table ip lab; add chain ip lab input { type filter hook input priority 0; }'
}

# clock HOST OFFSET: makes the clock of the host's drones wrong, as in +7m.
clock() {
  environment[$1]+=" LD_PRELOAD=$faketime FAKETIME=$2 FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0"
  environment[$1]+=" Orca__PassedVariables__0=LD_PRELOAD Orca__PassedVariables__1=FAKETIME*"
}

# --- Links

# delay HOST MILLISECONDS: gives the host's link this round trip, once for each host. Not every kernel has netem, so a program delays it.
delay() {
  local socket
  socket="$(mktemp -d "$work/wire.XXXXXX")"
  ip -batch - <<BATCH
link add name $1-wire up type bridge
link set $1 master $1-wire
tuntap add $1-a mode tap
tuntap add $1-b mode tap
link set $1-a master $1-wire up
link set $1-b master lan up
BATCH
  holder[switch]=$$ wire[$1]="$1-wire"
  start switch wires vde_switch --daemon --hub --tap "$1-a" --sock "$socket"
  await "the hub of $1" test -S "$socket/ctl"
  start switch wires sh -c "sleep infinity | wirefilter -v $socket:tap://$1-b -d $(($2 / 2))"
  await "the link of $1" bash -c "bridge link show dev $1-b | grep 'state forwarding'"
}

# narrow HOST up|down RATE: limits what the host sends or receives, as in 512kbit.
narrow() {
  local limit=(root tbf rate "$3" burst 4k latency 200ms)
  if [ "$2" = up ]; then on "$1" tc qdisc replace dev eth0 "${limit[@]}"; else tc qdisc replace dev "$1" "${limit[@]}"; fi
}

# narrow_shop HOST RATE: limits only what the host receives from the shop. Other packets pass that queue.
narrow_shop() {
  tc -batch - <<BATCH
qdisc replace dev $1 root handle 1: htb
class add dev $1 parent 1: classid 1:1 htb rate 1gbit quantum 1514
qdisc add dev $1 parent 1:1 tbf rate $2 burst 4k latency 200ms
filter add dev $1 parent 1: protocol ip u32 match ip src ${address[shop]} flowid 1:1
BATCH
}

# firewall HOST RULE…: adds a rule of nftables for what the host receives. lossy HOST PERCENT: drops that share of it, evenly.
firewall() { on "$1" nft add rule ip lab input "${@:2}"; }
lossy() { firewall "$1" iifname eth0 numgen inc mod $((100 / $2)) == $((100 / $2 - 1)) drop; }

# disconnect HOST [SECONDS]: loses all packets of the host, without a sign to it.
disconnect() {
  ip link set "$1" nomaster
  [ $# -eq 1 ] || { sleep "$2"; ip link set "$1" master "${wire[$1]:-lan}"; }
}

# --- Servers

listens() { [ -n "$(on "$1" ss --no-header --listening --tcp sport "$2")" ]; }

# route HOST healthy|failing|hanging: the replica to which the balancer sends the host's requests.
route() { ln -sfn "$2.sock" "$server/${address[$1]}"; }

start_servers() {
  local each
  rm -f "$server"/*.sock "$server/access.log"
  for each in "${!address[@]}"; do route "$each" healthy; done
  start redis redis redis-server --port 0 --tls-port 6379 --tls-cert-file "$server/redis.pem" --tls-key-file "$server/redis.key" \
    --tls-auth-clients no --requirepass "$Orca__Redis__Password" --save ''
  start shop django gunicorn --chdir "$server" --preload --bind "unix:$server/healthy.sock" backoffice:application
  start shop nginx nginx -p "$server" -c nginx.conf
  start shop hanging /usr/bin/python3 -c "import socket, signal
replica = socket.socket(socket.AF_UNIX); replica.bind('$server/hanging.sock'); replica.listen(1000); signal.pause()"
  await Redis listens redis 6379
  await nginx listens shop 443
  await Django on shop curl --fail --unix-socket "$server/healthy.sock" http://127.0.0.1/admin/login/
}

# start_drone HOST: with ${environment[HOST]} and ${options[HOST]}. By default, the drone has the name of its host.
start_drone() {
  # shellcheck disable=SC2086 # These are lists of words.
  start "$1" "drone-$1" SSL_CERT_FILE="$server/authority.pem" Orca__Secrets__password=right-password ${environment[$1]:-} \
    ${launcher:-} orca drone --redis rediss://redis.test --accept-from-leader --allow-target '*' ${options[$1]---name $1}
  running+=("$1")
}

run_case() {
  local each
  begin "$1"
  logs="$reports/$name" failures="$work/failures-$name"
  cd "$work/test"
  ip link add name lan up type bridge
  for each in "${!address[@]}"; do add_host "$each"; done
  start_servers

  delay laptop 30; narrow laptop up 2mbit
  delay eu 80; clock eu +7m; environment[eu]+=" LANG=de_DE.UTF-8"
  delay asia 250; clock asia -3h; environment[asia]+=" LANG=th_TH.UTF-8"
  lossy asia 1; narrow asia up 5mbit; narrow asia down 5mbit

  "case_$1"
  [ ! -s "$failures" ]
}

# --- Runs

# run VERDICT ARGUMENT…: starts the drones of the hosts in $drones, and leads a run from the laptop. $quorum overrides their number,
# and $test the file.
run() {
  local each wanted="${quorum-${#drones[@]}}"
  local -A exit_code=([passed]=0 [failed]=1 [aborted]=3 [invalid]=4)
  for each in "${drones[@]}"; do [[ " ${running[*]} " == *" $each "* ]] || start_drone "$each"; done
  : >"$server/access.log"
  record "${exit_code[$1]}" favor laptop timeout --signal KILL 600 \
    orca run "${test:-load.cs}" --redis rediss://redis.test ${wanted:+--quorum "$wanted"} "${@:2}"
  cp "$server/access.log" "$reports/$name"
  compgen -G "$reports/$name/*/report.json" >/dev/null || { fail "it wrote no report"; exit 1; }
  printf '%-22s %3d s  %-7s %s\n' "$name" "$SECONDS" "$(report .verdict)" "$(report .sentence.text)"
  has .verdict "$1"
}

# during SECONDS COMMAND…: runs the command that long after the load of the next run has begun.
during() { (await "the load" grep /admin/auth/group/ "$server/access.log"; sleep "$1"; "${@:2}") & }

# freeze HOST SECONDS: as if it slept.
freeze() { signal "$1" STOP; sleep "$2"; signal "$1" CONT; }

# --- Checks of the last run

# finds CODE PATTERN…: a finding with this code matches each.
finds() {
  local text
  text="$(findings | jq -r --arg code "$1" 'select(.code == $code) | "\(.text) \(.advice // "")"')"
  [ -n "$text" ] || { fail "no finding has the code $1"; return; }
  matches "the finding $1" "$text" "${@:2}"
}
findings() { report '.sentence, .reasons[]?, .remarks[]?, .notes[]? | objects'; }

# never PATTERN: neither the console nor a finding has it.
never() { forbid "it says \"$1\"" -E -- "$1" "$reports/$name/output.txt" <(findings); }

# blames HOST: of the drones, the first sentence names only this one. Nothing advises a faster target.
blames() {
  expect "the drone in the first sentence" "$(report .sentence.text | grep -owE 'near|eu|asia' | sort -u | xargs)" "$1"
  never 'Make the target faster'
}

blames_nobody() {
  expect "the blame" "$(findings | jq -r '.code | select(startswith("drone-") and . != "drone-far")' | xargs)" ''
  blames ''
}

# logged HOST [PATTERN]: counts the host's requests in the server's log. A line has source, end, method, path, and status.
logged() { grep -cE "^${address[$1]} .*${2:-}" "$server/access.log" || :; }

# counted HOST FIGURE: adds up a figure of the host's drones.
counted() { report --arg host "$1" "[.drones[] | select(.host == \$host) | .$2] | add // 0"; }

# agrees [HOST…]: the server has logged the requests of each host, and a last page for each iteration that passed. Default: all hosts.
agrees() {
  local host last_page=' /(admin/auth/group/|export.bin|health) 200$'
  [ $# -gt 0 ] || set -- "${drones[@]}"
  for host in "$@"; do
    expect "the number of requests of $host" "$(counted "$host" requests)" "$(logged "$host")"
    expect "the number of passed iterations of $host" "$(counted "$host" ok)" "$(logged "$host" "$last_page")"
  done
}
