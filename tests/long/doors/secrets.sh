# shellcheck shell=bash
# shellcheck disable=SC2154 # The script 'run' sets the variables.
# The case 'secrets': plants a marker in each kind of secret, runs through each door, and searches all that the runs leave.

marker=Tu1ip hook=Tu1ipHookZx9Qm2Lp7Vt4

# The marker as it is, and in Base64 at each offset.
marks=(-e "$marker" -e VHUxaX -e R1MWlw -e UdTFpc)

case_secrets() {
  local ports store=() target second
  read -ra ports <<<"$(free_ports 3)"
  target="http://127.0.0.1:${ports[0]}" second="http://127.0.0.1:${ports[1]}"
  install_missing node=nodejs git
  serve echo.log "${ports[0]}" node "$here/echo.cjs" "${ports[@]}"
  if [ -n "${ORCA_TEST_SERVERS:-}" ]; then
    launch store.log ready "$ORCA_TEST_SERVERS/opensearch/start" "${ports[2]}"
    store=(--elastic "http://127.0.0.1:${ports[2]}")
  fi

  plant
  Orca__Secrets__shopPin="${marker}OfDrone" each_isolation leak_everywhere
  forbid "the second host got a secret" "${marks[@]}" second.requests
  expect "the second host's requests" "$(cut -d ' ' -f 1 second.requests | sort -u | xargs)" "/ /named /redirected"
  forbid "a secret is in a log" "${marks[@]}" ./*.log
  expect "the feed for pushes" "$(ls pushed)" ""
  expect "the package's data" "$(unzip -Z1 feed/Acme.Leak.1.0.0.nupkg '*/data/*')" lib/net10.0/data/accounts.csv
  search_redis
  [ ${#store[@]} -eq 0 ] || search_store "${store[1]}"
  search_git
  refuse_unconfined
}

plant() {
  mkdir -p leak/data pushed
  printf 'password,hook\n%s,%s\n' "${marker}OfData" "$hook" >leak/data/accounts.csv
  echo "KEY=${marker}OfEnv" >leak/data/.env
  cp "$here/LeakLoadTest.cs" leak
  sed "s|TARGET|$target|; s|SECOND|$second|; /^#:sdk/s/@.*/@$version/" "$here/leak.cs" >leak/leak.cs
  printf '%s\n' "GET $target/away" '###' "GET $second/named" '###' "POST $target/hooks/$hook/send" '' \
    '{ "password": "{{password}}" }' >leak/leak.http
  edit nuget.config 's|</configuration>|<config><add key="defaultPushSource" value="pushed" /></config>&|'
  quietly dotnet pack leak/leak.cs --output feed
}

# leak NAME KINDS COMMAND…: the target must get these kinds of secret, and the results must quote its response without them.
leak() {
  begin "secrets-$1-$isolation"
  : >target.requests
  "${@:3}" --out "$reports/$name" >"$reports/$name/output.txt" 2>&1 || :
  expect "the secrets at the target" "$(grep -oE "$marker(Of[A-Z][a-z]+|Hook|Shared)" target.requests | sort -u | xargs)" "$2"
  grep -rqF 'Rejected /hooks/***' "$reports/$name" || fail "the results don't quote the response"
  forbid "a secret is in the results" -r "${marks[@]}" "$reports/$name"
  echo "$name, after $SECONDS s"
}

leak_everywhere() {
  local swarm=(--redis "$redis" "${store[@]}") header=(--set "http.headers.X-Api-Key=${marker}OfOption")
  local few=(--iterations 2 -H "X-Api-Key: ${marker}OfOption")
  local of_test="${marker}Hook ${marker}OfData ${marker}OfDrone" of_file="${marker}Hook ${marker}OfData ${marker}OfOption"
  local plain="$of_test ${marker}Shared" all="$of_test ${marker}OfOption ${marker}Shared"
  if [ "$isolation" = process ]; then
    leak dotnet "$all" dotnet run leak/leak.cs -- "${header[@]}"
    leak once "$all" orca run leak/leak.cs --once --verbose "${header[@]}"
    leak url "${marker}Hook ${marker}OfOption" orca run "$target/hooks/$hook/send" "${few[@]}" "${store[@]}"
    leak http "$of_file" orca run leak/leak.http --data leak/data/accounts.csv "${few[@]}" "${store[@]}"
  fi
  leak url-drones "$of_file" orca run "$target/hooks/$hook/send" --body "password=${marker}OfData" "${few[@]}" "${swarm[@]}"
  leak http-drones "$of_file" orca run leak/leak.http --data leak/data/accounts.csv "${few[@]}" "${swarm[@]}"
  leak file-drones "$all" orca run leak/leak.cs "${header[@]}" "${swarm[@]}"
  leak package "$all" orca run Acme.Leak "${header[@]}" "${store[@]}"
  leak package-drones "$all" orca run Acme.Leak "${header[@]}" "${swarm[@]}"
  leak resume "$plain" resume Acme.Leak --redis "$redis"
  leak host "$plain" host leader Acme.Leak --redis "$redis"
  leak runner "$plain" host runner Acme.Leak
  leak server "$all" on_server Acme.Leak "${header[@]}"
  leak dashboard "$plain" dashboard '{ "package": "Acme.Leak" }' "${swarm[@]}"
}

# A register can be compressed, and the requests of a .http file are in Base64.
search_redis() {
  local key field
  redis-cli -p "$port" --scan | while read -r key; do
    [ "$(redis-cli -p "$port" type "$key")" = hash ] || { fail "Redis still has $key"; continue; }
    redis-cli -p "$port" hkeys "$key" | sed '/#$/d' | while read -r field; do
      redis-cli -p "$port" hget "$key" "$field" | head -c -1 | tee -a redis.values >value
      brotli --decompress <value >>redis.values 2>/dev/null || :
    done
  done
  grep -qaF 'Rejected /hooks/***' redis.values || fail "the search of Redis finds no response"
  forbid "a secret is in Redis" -ac "${marks[@]}" redis.values >/dev/null
}

search_store() {
  curl -fsS -X POST "$1/orca-*/_refresh" >/dev/null
  curl -fsS "$1/orca-*/_search?size=10000" >documents.json
  grep -qF '/hooks/' documents.json || fail "the store has no runs"
  forbid "a secret is in the store" -o "${marks[@]}" documents.json
}

search_git() {
  git init --quiet recorded
  jq -n --arg url "$target/login" --arg password "${marker}OfRecording" '
    def entry(request; status; html): { startedDateTime: "2026-01-01T00:00:00Z", time: 1, request: (request + { url: $url }),
      response: { status: status, headers: [], content: { mimeType: "text/html", text: html } } };
    { log: { entries: [
      entry({ method: "GET", headers: [] }; 200;
        "<form method=post><input name=user><input name=password type=password><button>Sign in</button></form>"),
      entry({ method: "POST", headers: [],
        postData: { mimeType: "application/x-www-form-urlencoded", text: "user=ann&password=\($password)" } }; 200; "<h1>Hello</h1>")
    ] } }' >visit.har
  (cd recorded && quietly orca new load.cs --from ../visit.har && git add --all)
  grep -q "$marker" recorded/data/users.csv || fail "the recording has no account"
  git -C recorded grep --cached "${marks[@]}" && fail "a secret is in git's index"
  return 0
}

refuse_unconfined() {
  local drone
  launch unconfined.log unconfined-2 orca drone --redis "$redis" --name unconfined --swarm unconfined --allow 'Acme.*'
  drone=$!
  begin secrets-unconfined
  : >second.requests
  record 3 orca run Acme.Leak --redis "$redis" --swarm unconfined --target "$second" --set joinTimeout=20s
  shows "gives out secrets only if it has AllowedTargets"
  expect "the requests" "$(cat second.requests)" ""
  kill "$drone"
}
