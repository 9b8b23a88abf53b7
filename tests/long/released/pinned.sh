# shellcheck shell=bash
# shellcheck disable=SC2154 # The script 'run' sets the variables.
# Today's tool runs a load.cs that pins 2.8 with each option of its help. Programs mix that release's packages with today's.

# start_recorder: writes all requests to received.txt, and accepts documents, metrics, and requests for tokens. Sets $recorder.
start_recorder() {
  local port
  port="$(free_ports 1)" && recorder="http://127.0.0.1:$port"
  serve recorder.log "$port" node -e "
    const store = { fields: { 'orca.run.id': { keyword: {} } }, hits: { hits: [] }, success: true, status: {} };
    const provider = { issuer: '$recorder', token_endpoint: '$recorder/token', access_token: 'granted' };
    const answer = async (request, response) => {
      const content = request.headers['content-encoding'] == 'gzip' ? request.pipe(zlib.createGunzip()) : request;
      const body = await require('stream/consumers').text(content);
      fs.appendFileSync('received.txt', [request.url, request.headers.authorization, body, ''].join('\n'));
      const items = Array(body.split('\n').length >> 1).fill({ create: { status: 201 } });
      response.writeHead(request.url == '/missing' ? 404 : 200, { 'Content-Type': 'application/json' });
      response.end(JSON.stringify({ items, ...store, ...provider }));
    };
    http.createServer(answer).listen('recorder.sock');
    http.createServer(answer).listen($port, '127.0.0.1')"
}

# received OPTION TEXT: the recorder must have the text.
received() { grep -aqF -- "$2" "$work/received.txt" || { echo "$1 didn't send '$2'." && false; }; }

# pinned COMMAND OPTION[=VALUE]…: runs the program, and notes its options as tried.
pinned() {
  local options=("${@:2}" --out="$work/reports" --set="$limits")
  printf '%s\n' "${options[@]%%=*}" >>tried.txt
  rm -rf "$work/reports" && : >"$work/received.txt"
  PATH="$PWD/browser:$PATH" orca "$1" options/load.cs "${options[@]}"
}

lists_options() {
  local command
  for command in run find leaks; do
    orca "$command" options/load.cs --help | grep -oP '^ {1,4}(-\w, )?\K--[a-z-]+' >"$command.options" || return
  done
  echo --help >tried.txt
  grep -qxF -- --target run.options
}

exports() {
  passes pinned run --target="$target" --drones=2 --rate=5 --for=2s --threshold='p99 < 1m' --scenario=visit --quiet --open --live \
    --feed="$work/tests" --cache="$work/cache" --elastic="$recorder" --kibana="$recorder" --otlp="$recorder" &&
    received --elastic '"ended_at"' && received --kibana /api/saved_objects && received --otlp /v1/metrics &&
    await "the browser" grep -F report.html browser/opened
}

exports_by_configuration() {
  Orca__Elasticsearch__Url="$recorder" pinned run --target="$target" --visits=4 && received --elastic '"ended_at"' &&
    pinned run --target="$target" --param=visits=4 --otlp="$recorder" && received --otlp /v1/metrics
}

# names_missing_package OPTION PACKAGE
names_missing_package() {
  mkdir -p empty && echo '<configuration><packageSources><clear /></packageSources></configuration>' >empty/nuget.config
  Orca__NuGetConfigRoot=empty pinned run --target="$recorder" "$1=$recorder" --cache=empty 2>&1 | tee missing.log
  [ "${PIPESTATUS[0]}" -eq 2 ] && grep -qF "needs $2 $release.0" missing.log && [ ! -s "$work/received.txt" ]
}

writes_plan() {
  pinned run --target="$target" --set=seed=7 --write-plan=plan.json && jq -e '.seed == 7' plan.json || return
  echo '{ "seed": 9, "name": "first" }' >options/orca.first.json
  echo '{ "seed": 8 }' >options/orca.last.json
  pinned run --target="$target" --environment=first --environment=last --write-plan=plan.json &&
    jq -e '.seed == 8 and .name == "first"' plan.json
}

logs_in() {
  pinned run --target="$recorder" --once --verbose --unix-socket="$work/recorder.sock" \
    --auth=basic --account=accounts.csv --account-columns=user,password && received --auth 'Basic YWRhOmV4YW1wbGU=' || return
  pinned run --target="$recorder" --auth=oauth2 --authority="$recorder" --client=load:example --scope=books &&
    received --scope scope=books &&
    Orca__Secrets__client=example pinned run --target="$recorder" --auth=oauth2 --token-url="$recorder/token" --client=load \
      --client-secret-name=client && received --auth 'Bearer granted'
}

watches() {
  local port="${target##*:}"
  pinned run --target="$target" --users=2 --iterations=6 --for=3s --json --resolve="shop.example:${port%/}:127.0.0.1" --count-work \
    --diagnose --diagnose-process="$target_process" --diagnose-redis="$redis" --diagnose-otlp="127.0.0.1:$(free_ports 1)" >run.json &&
    jq -e '.verdict == "passed" and (.diagnosis.watched | length) > 0' run.json
}

# answers FILE COMMAND OPTION…: a series must write its result. Its verdict depends on the machine, and on the log that the target keeps.
answers() { { pinned "${@:2}" --set='http.expect=[404]' || [[ $? == [14] ]]; } && jq -e .sentence "$work"/reports/*/"$1"; }

leads() {
  local swarm=(--target="$target" --redis="$redis" --quorum=2 --swarm=options --tenant=team --location=eu --elastic="$recorder") drones
  start_drones "$release.0" options --tenant team --location eu --accept-from-leader && drones=$!
  passes pinned run "${swarm[@]}" --no-push && received --elastic '"ended_at"' &&
    passes pinned run "${swarm[@]}" --push="$work/tests" && kill "$drones"
}

starts_service() {
  git init -q service && git -C "$root" show "$commit:samples/Tutorial/shop.cs" |
    sed -E '/Run(Async)?\(/c app.MapGet("/", () => "Hello"); app.Run();' >service/shop.cs
  git -C service add . && git -C service -c user.name=Test -c user.email=test@example.test commit -qm Shop &&
    answers comparison.json run --service=service/shop.cs --against=HEAD --rounds=1 --baseline-cache=baselines --service-ready=/ \
      --service-timeout=5m --service-env=STEP=seeded --prepare="printenv STEP >>'$PWD/prepared'" && [ "$(grep -c seeded prepared)" = 2 ]
}

# The baseline is that of starts_service.
seeds_service() {
  answers comparison.json run --service=service/shop.cs --against=HEAD --rounds=1 --baseline-cache=baselines --service-timeout=5m \
    --count-work --accept --allow-unknown-queries --baseline-settings=keep --seed="printenv ORCA_SERVICE_URL >>'$PWD/seeded'" &&
    [ "$(grep -c ^http seeded)" = 2 ]
}

tried_all() { grep -vxFf tried.txt ./*.options; [ $? -eq 1 ]; }

# mixes ERROR DIRECTIVE…: with these lines, load.cs must fail to build with that one error or, for 'none', store its run.
mixes() {
  local file
  file="$(mktemp -d mixed.XXXXXX)/load.cs"
  { printf '#:%s\n' "${@:2}" 'property PublishAot=false' && echo 'using Orca;' && sed 1d options/load.cs; } >"$file"

  # The changelog's step for an intended status.
  sed -i '/using var missing =/i user.Expect(404);' "$file"
  if [ "$1" = none ]; then
    : >"$work/received.txt"
    passes orca run "$file" --target "$target" --drones 2 --elastic "$recorder" --otlp "$recorder" &&
      grep -aqF '"ended_at"' "$work/received.txt" && grep -aqF /v1/metrics "$work/received.txt"
  else
    ! dotnet build "$file" | tee mixed.log && [ "$(grep -oP 'error \K[A-Z]+\d+' mixed.log | sort -u)" = "$1" ]
  fi
}

check_mixed_packages() {
  local name others=() old="$release.0"
  for name in Diagnostics OpenTelemetry Pages SignalR; do others+=("package Orca.$name@$old"); done
  check "today's SDK rejects its Orca.Elasticsearch" mixes ORCA103 "sdk Orca.Sdk@$today" "package Orca.Elasticsearch@$old"
  check "today's SDK works with its optional packages" mixes none "sdk Orca.Sdk@$today" "${others[@]}"
  check "its SDK rejects today's Orca.Elasticsearch" mixes NU1605 "sdk Orca.Sdk@$old" "package Orca.Elasticsearch@$today"
  check "today's runtime rejects its Orca.Hosting" mixes ORCA103 "package Orca.Runtime@$today" "package Orca.Hosting@$old"
}

check_pinned() {
  mkdir -p options/data browser
  cp "$root/tests/Released/$release/load.cs" options
  cp "$packages"/Orca.{Diagnostics,Elasticsearch,OpenTelemetry}.*.nupkg "$work/tests"
  printf '#!/bin/sh\necho "$*" >>"%s"\n' "$PWD/browser/opened" >browser/xdg-open && chmod +x browser/xdg-open
  echo ada,example >options/data/accounts.csv
  check "pinned: --help" lists_options
  check "pinned: --elastic, --otlp, and --live" exports
  check "pinned: a store in the configuration, and --otlp alone" exports_by_configuration
  check "pinned: --once and --auth" logs_in
  check "pinned: a feed without its Orca.Elasticsearch is named" names_missing_package --elastic Orca.Elasticsearch
  check "pinned: a feed without its Orca.OpenTelemetry is named" names_missing_package --otlp Orca.OpenTelemetry
  check "pinned: --redis" leads
  check "pinned: --json and --diagnose" watches
  check "pinned: --against" answers comparison.json run --target="$target" --against="$recorder" --rounds=1 --within=50%
  check "pinned: find" answers capacity.json find --target="$target" --until='p99 < 1m' --from=5 --max=10 --for=1s \
    --scenario=visit --elastic="$recorder"
  check "pinned: leaks" answers leaks.json leaks --target="$target" --iterations=100 --users=2
  check "pinned: --service" starts_service
  check "pinned: --seed and --accept" seeds_service
  check "pinned: --write-plan and --environment" writes_plan
  check "pinned: no option is left" tried_all
  check_mixed_packages
}
