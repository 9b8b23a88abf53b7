# shellcheck shell=bash
# What the scripts of this folder share: a temporary folder, databases, and builds.
# shellcheck source=/dev/null
source "$(dirname "${BASH_SOURCE[0]}")/../../../.ci/prerequisites.sh"
install_missing jq curl
work="$(mktemp -d)" postgres="" as_owner=() started=()

clean_up() {
  kill "${started[@]}" 2>/dev/null || true
  wait
  [ -z "$postgres" ] || (cd "$work" && "${as_owner[@]}" "$postgres/pg_ctl" -D database -m immediate stop) >/dev/null 2>&1 || true
  rm -rf "$work"
}
trap clean_up EXIT

free_port() {
  local port
  while port=$((20000 + SRANDOM % 12000)); (: <"/dev/tcp/127.0.0.1/$port") 2>/dev/null; do :; done
  echo "$port"
}

build() {
  dotnet build "$1" -c Release -v q >&2
  dotnet msbuild "$1" -p:Configuration=Release -getProperty:RunCommand | tr -d '\r'
}

# keep FOLDER NAME KINDS TEXT: with --record, stores the run that Orca wrote into a folder, and the patterns of its right answer.
keep() {
  [ -n "${record:-}" ] || return 0
  local name number=1
  mkdir -p "$record"
  while name="$2.$number"; [ -e "$record/$name.json.br" ]; do number=$((number + 1)); done
  mv "$1"/*.json.br "$record/$name.json.br" || return 0
  printf '%s\t%s\t%s\n' "$name" "$3" "$4" >>"$record/answers.tsv"
}

# serve PORT COMMAND…: starts a server, and waits until it listens.
serve() {
  "${@:2}" >"$work/$1.log" 2>&1 &
  started+=($!)
  until (: <"/dev/tcp/127.0.0.1/$1") 2>/dev/null; do
    kill -0 $! 2>/dev/null || { echo "$2 didn't start: $(cat "$work/$1.log")" >&2; exit 1; }
    sleep 0.2
  done
}

# Each of the following starts a database, and puts its connection string into $database.
# start_partner DEPOT: the depot's TDS server, and its partner on the port $partner.
start_partner() {
  local port
  port="$(free_port)" partner="$(free_port)"
  database="Server=127.0.0.1,$port;User ID=depot;Password=hunter4;Encrypt=false"
  serve "$partner" "$1" --tds "$port" --partner "$partner"
}

start_mariadb() {
  local port
  install_missing mariadbd=mariadb-server-core
  port="$(free_port)"
  database="Server=127.0.0.1;Port=$port;User ID=root;SslMode=None"
  mkdir "$work/mariadb"
  serve "$port" mariadbd --no-defaults --user="$(id -un)" --datadir="$work/mariadb" --socket="$work/mariadb/socket" \
    --bind-address=127.0.0.1 --port="$port" --skip-grant-tables
}

# Transactions need a replica set.
start_mongodb() {
  local port
  PATH="$PATH:${root:?}/artifacts/mongodb/bin"
  command -v mongod >/dev/null || micromamba create --yes --quiet --prefix "$root/artifacts/mongodb" --channel conda-forge mongodb
  port="$(free_port)"
  database="mongodb://127.0.0.1:$port/?directConnection=true"
  mkdir "$work/mongodb"
  serve "$port" mongod --dbpath "$work/mongodb" --bind_ip 127.0.0.1 --port "$port" --nounixsocket --replSet depot
  "${program:?}" --initiate "$database"
}

start_postgres() {
  local port
  install_missing '/usr/lib/postgresql/*/bin/initdb=postgresql'
  postgres="$(dirname "$(compgen -G '/usr/lib/postgresql/*/bin/initdb' | tail -1)")"
  mkdir "$work/database"

  # PostgreSQL refuses to run as root.
  if [ "$(id -u)" -eq 0 ]; then
    as_owner=(runuser -u postgres --)
    chmod 755 "$work"
    chown postgres "$work/database"
  fi
  port="$(free_port)"
  # shellcheck disable=SC2034
  database="Host=127.0.0.1;Port=$port;Username=postgres;Database=postgres"
  (
    cd "$work" || exit
    "${as_owner[@]}" "$postgres/initdb" -D database -U postgres -A trust --no-sync
    "${as_owner[@]}" "$postgres/pg_ctl" -D database -l database/log \
      -o "-p $port -k $work/database -c fsync=off -c max_connections=400" start
  ) >/dev/null
}
